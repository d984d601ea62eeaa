package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds each class of the product that reads a file or the standard input, and checks that it uses PlainText. */
final class TextReadersTest {

    private static final Path ROOT = Path.of("../..");
    private static final Pattern PRODUCT = Pattern.compile("backend-.*|recipes.*|integrations|tools");

    private static final Pattern READS = Pattern.compile("Files(\\.|::)(readString|readAllLines|readAllBytes|lines"
            + "|newBufferedReader|newInputStream)\\b|new (FileReader|FileInputStream|Scanner)\\(|System\\.in\\b");

    /** A call of PlainText, or of a class that passes its bytes to it. */
    private static final Pattern DECODES = Pattern.compile(
            "(PlainText|PropertiesFile|PemKeys|PemCertificates)(\\.|::)[a-z]|ConfigFormat\\.of|BackendText\\.decode");

    /** The classes that read only what the kernel or Quorate has written. */
    private static final Set<String> OF_MACHINES = Set.of(
            "FileAccess.java",
            "LastGoodFile.java",
            "OperatorFile.java",
            "ProcessTree.java",
            "RestoreNote.java",
            "SocketTable.java");

    @Test
    void filesOfUsersAreDecodedByPlainText() throws IOException {
        Set<String> bypassing = new TreeSet<>();
        for (Path file : sources()) {
            String source = Files.readString(file);
            if (READS.matcher(source).find() && !DECODES.matcher(source).find()) {
                bypassing.add(file.getFileName().toString());
            }
        }
        assertThat(bypassing)
                .as("readers without PlainText: pass it the bytes, or list the class here if no person writes its file")
                .containsExactlyInAnyOrderElementsOf(OF_MACHINES);
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> folders = Files.list(ROOT)) {
            for (Path folder : folders.toList()) {
                if (PRODUCT.matcher(folder.getFileName().toString()).matches()) {
                    collect(folder, sources);
                }
            }
        }
        return sources;
    }

    /** Enters no build directory, in which other tests may be deleting files. */
    private static void collect(Path folder, List<Path> sources) throws IOException {
        Path main = folder.resolve("src/main/java");
        boolean isModule = Files.exists(folder.resolve("pom.xml"));
        if (Files.isDirectory(main)) {
            try (Stream<Path> files = Files.walk(main)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        } else if (!isModule && Files.isDirectory(folder)) {
            try (Stream<Path> children = Files.list(folder)) {
                for (Path child : children.toList()) {
                    collect(child, sources);
                }
            }
        }
    }
}
