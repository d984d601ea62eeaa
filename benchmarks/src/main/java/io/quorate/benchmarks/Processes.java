package io.quorate.benchmarks;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The processes of a measurement: the one that measures, and its children with the members. */
final class Processes {

    /** The system property that gives a worker and its members a directory of their own. */
    static final String DIRECTORY = "bench.directory";

    /** The directory of durable members, on the disk of the clone. */
    static final Path DISK =
            Path.of("target", "bench", System.getProperty(DIRECTORY, "")).toAbsolutePath();

    /** The directory of members without a disk. */
    static final Path MEMORY = Path.of("/dev/shm/quorate-bench", System.getProperty(DIRECTORY, ""));

    private static final Duration LOOK = Duration.ofMillis(200);
    private static final Duration IDLE_CPU_PER_LOOK = Duration.ofMillis(30);
    private static final int MOST_LOOKS = 25;

    /** Work that ends with its connection. */
    @FunctionalInterface
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    private Processes() {}

    /** Runs work on a thread that does not keep the process alive. */
    static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException e) {
                // The connection has ended.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns another JVM, not started, with the options and the class path of this one. */
    static ProcessBuilder java(Class<?> main, List<?> arguments) {
        return java(List.of(), main, arguments);
    }

    /** Returns another JVM with more options, which its own children inherit. */
    static ProcessBuilder java(List<String> options, Class<?> main, List<?> arguments) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        arguments.forEach(argument -> command.add(argument.toString()));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Keeps a member's process alive until the process that started it has ended. */
    static void awaitParent() throws IOException {
        System.out.println("started");
        while (System.in.read() >= 0) {
            // The parent writes nothing.
        }
        System.exit(0);
    }

    /** Returns the CPU time of this process and its descendants. */
    static long cpuNanos() {
        return sumOfCpuNanos(Stream.of(ProcessHandle.current())) + serverCpuNanos();
    }

    /** Returns the CPU time of the descendants that still run. The descendants of a worker are its servers. */
    static long serverCpuNanos() {
        return sumOfCpuNanos(ProcessHandle.current().descendants());
    }

    private static long sumOfCpuNanos(Stream<ProcessHandle> processes) {
        return processes
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    /** Waits until the systems have finished their background work, such as snapshots, but for five seconds at most. */
    static void awaitIdle() throws InterruptedException {
        for (int look = 0; look < MOST_LOOKS; look++) {
            long before = cpuNanos();
            TimeUnit.NANOSECONDS.sleep(LOOK.toNanos());
            if (cpuNanos() - before <= IDLE_CPU_PER_LOOK.toNanos()) {
                return;
            }
        }
    }

    /** Kills a process and waits for its end. */
    static void kill(ProcessHandle process) {
        process.destroyForcibly();
        process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }

    /** Deletes what the members of a measurement have written. */
    static void deleteFiles() throws IOException {
        for (Path directory : List.of(DISK, MEMORY)) {
            if (Files.exists(directory)) {
                List<Path> files;
                try (Stream<Path> walk = Files.walk(directory)) {
                    files = walk.sorted(Comparator.reverseOrder()).toList();
                }
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
    }
}
