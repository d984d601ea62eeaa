package io.quorate.samples.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes a class archive by the commands of {@code docs/testing.md}, and runs a test class of this sample with it. */
@Gate
class ClassArchiveTest {

    private static final String MAKE = "-XX:AOTCacheOutput=";
    private static final String USE = "-XX:AOTCache=";
    private static final String TRAINING = "io.quorate.testing.junit.FirstStart";
    private static final String CONSOLE = "org.junit.platform.console.ConsoleLauncher";

    @TempDir
    private Path directory;

    private final List<String> jars = new ArrayList<>();
    private final List<String> folders = new ArrayList<>();

    @Test
    void firstStartLoadsTheEngineAndTestsRunWithItsArchive() throws Exception {
        splitClassPath();
        Path archive = directory.resolve("quorate.archive");

        String loaded = run(MAKE + archive, "-Xlog:class+load", "-cp", String.join(File.pathSeparator, jars), TRAINING);
        // The JDK decides which of these classes it archives.
        assertThat(loaded).contains(" io.quorate.embedded.internal.tree.StateMachine source: ");
        assertThat(archive).isNotEmptyFile();
        folders.addAll(0, jars);
        String output = run(
                USE + archive,
                "-cp",
                String.join(File.pathSeparator, folders),
                CONSOLE,
                "execute",
                "--disable-banner",
                "--select-class=" + ReminderJobTest.class.getName());

        assertThat(output).contains("0 tests failed").doesNotContain("0 tests successful");
        assertThat(Files.readString(Path.of("../../docs/testing.md"))).contains(MAKE, USE, TRAINING, CONSOLE);
    }

    /** An archive holds classes from jars only. Where Maven has not packed the other modules yet, this test does. */
    private void splitClassPath() throws IOException {
        String own = Path.of("target").toAbsolutePath().toString();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry).toAbsolutePath();
            if (path.toString().startsWith(own)) {
                folders.add(path.toString());
            } else if (Files.isDirectory(path)) {
                jars.add(pack(path));
            } else if (Files.exists(path)) {
                jars.add(path.toString());
            }
        }
    }

    private String pack(Path folder) throws IOException {
        Path jar = directory.resolve(jars.size() + ".jar");
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream packed = new JarOutputStream(file);
                Stream<Path> content = Files.walk(folder)) {
            for (Path each : content.filter(Files::isRegularFile).toList()) {
                packed.putNextEntry(
                        new ZipEntry(folder.relativize(each).toString().replace(File.separatorChar, '/')));
                Files.copy(each, packed);
            }
        }
        return jar.toString();
    }

    private static String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(ProcessHandle.current().info().command().orElse("java"), "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
