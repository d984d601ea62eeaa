package io.quorate.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@Gate
class FreePortsTest {

    private static final int PROCESSES = 4;

    /** So many that processes that do not know of each other have some in common. */
    private static final int PORTS = 150;

    /** Prints ports and keeps them until its input ends. */
    static final class PortHolder {
        public static void main(String[] args) throws IOException {
            FreePorts.find(Integer.parseInt(args[0])).forEach(System.out::println);
            System.out.println("done");
            System.in.read();
        }
    }

    private static Process start() {
        try {
            return new ProcessBuilder(
                            ProcessHandle.current().info().command().orElse("java"),
                            "-Xshare:auto",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            PortHolder.class.getName(),
                            Integer.toString(PORTS))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void processesNeverGetTheSamePort() throws IOException {
        List<Process> processes = new ArrayList<>();
        try {
            for (int i = 0; i < PROCESSES; i++) {
                processes.add(start());
            }
            List<String> ports = new ArrayList<>();
            FreePorts.find(PORTS).forEach(port -> ports.add(port.toString()));
            for (Process process : processes) {
                String line = process.inputReader(StandardCharsets.US_ASCII).readLine();
                while (line != null && !line.equals("done")) {
                    ports.add(line);
                    line = process.inputReader(StandardCharsets.US_ASCII).readLine();
                }
            }
            assertThat(ports).hasSize((PROCESSES + 1) * PORTS).doesNotHaveDuplicates();
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }
}
