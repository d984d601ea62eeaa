package io.quorate.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The scripts with which users have installed the schema. A file is named after its version. Version 1 stands for
 * several scripts, so its files also name their commits.
 */
final class FrozenScripts {

    private static final Path FOLDER = Path.of("src/test/resources/schemas");

    private FrozenScripts() {}

    static Path of(int version) {
        return FOLDER.resolve(version + ".sql.gz");
    }

    /** Returns the script of version 1 as a commit had it. */
    static String version1(String commit) throws IOException {
        return read(FOLDER.resolve("1-" + commit + ".sql.gz"));
    }

    /** Returns the scripts whose schemas the present script must upgrade. */
    static List<Path> earlier() throws IOException {
        Path present = of(Schema.versionOf(Schema.script()));
        return list(FOLDER).stream().filter(file -> !file.equals(present)).toList();
    }

    /** Returns the scripts whose schemas the present script must refuse. */
    static List<Path> tooOld() throws IOException {
        return list(FOLDER.resolve("too-old"));
    }

    static String read(Path file) throws IOException {
        try (InputStream script = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".sql.gz"))
                    .sorted()
                    .toList();
        }
    }
}
