package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs scripts in the directory of a test, with the programs of Kubernetes and the unpacked command line. */
record Shell(Path directory) {

    /** Creates a shell, and unpacks the archive of the command line into the folder {@code archive}. */
    static Shell in(Path directory) {
        Shell shell = new Shell(directory);
        shell.run("mkdir archive logs; tar -xzf \"$QUORATE_TEST_ARCHIVE\" -C archive --strip-components=1");
        return shell;
    }

    /** Returns the output of a script, which must succeed. */
    String run(String script, Object... arguments) {
        try {
            Path file = Files.createTempFile(directory, "output", "");
            Process process = start(file, script, arguments);
            process.getOutputStream().close();
            int status = process.waitFor();
            String output = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.delete(file);
            assertThat(status).as("%s%n%s", script, output).isZero();
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: " + script, e);
        }
    }

    /** Starts a script that appends its output to a file. */
    Process start(Path log, String script, Object... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", "-euc", script, "bash"));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(directory.resolve(log).toFile()));
        String path = String.join(
                ":",
                Path.of("src/test/cluster").toAbsolutePath().toString(),
                directory + "/archive/bin",
                System.getenv("QUORATE_TEST_KUBERNETES"),
                System.getenv("PATH"));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> !name.startsWith("QUORATE_TEST_"));
        environment.put("PATH", path);
        environment.put("HOME", directory.toString());
        environment.put("KUBECONFIG", directory + "/kubeconfig");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        return builder.start();
    }

    /** Kills a process and its descendants, and waits for them. */
    static void kill(Process process) {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(handle -> handle.onExit().join());
    }
}
