package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.backup.Doubt;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberSecurity;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.support.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures the commands {@code backup} and {@code restore} on three members that have 500,000 entries. */
final class BackupTimes {

    private static final int ENTRIES = 500_000;
    private static final int MEMBERS = 3;

    private static final String MEMBER_HEAP = "-Xmx2g";

    private BackupTimes() {}

    /** Runs the benchmark with the jar of the command, and writes its part of the page. */
    public static void main(String[] args) throws Exception {
        Processes.deleteFiles();
        Path file = Files.createDirectories(Processes.DISK).resolve("entries.backup");
        List<String> rows = new ArrayList<>();
        try (Ensemble source = new Ensemble("source")) {
            try (Backend backend = Backends.create(source.uri)) {
                new Growth(backend, 1, ENTRIES);
            }
            rows.add(source.measure(args[0], "backup", file.toString()));
            rows.add(source.measureInMember("backup", file));
        }
        try (Ensemble target = new Ensemble("target-of-command")) {
            rows.add(target.measure(args[0], "restore", file.toString(), "--clients-stopped", "--allow=live-target"));
        }
        try (Ensemble target = new Ensemble("target-of-admin")) {
            rows.add(target.measureInMember("restore", file));
        }
        List<String> lines = new ArrayList<>(List.of(
                String.format(
                        Locale.ROOT,
                        "On %s with %d processors: %,d entries with values of %d bytes, a file of %d MiB.",
                        LocalDate.now(ZoneOffset.UTC),
                        Runtime.getRuntime().availableProcessors(),
                        Backups.check(file).entries(),
                        Client.VALUE_SIZE,
                        Files.size(file) >> 20),
                "",
                "| command | seconds | elections meanwhile |",
                "| --- | --- | --- |"));
        lines.addAll(rows);
        lines.forEach(System.out::println);
        new Page(Path.of("docs", "maintainers", "benchmarks.md")).replace("backup", lines);
        Processes.deleteFiles();
    }

    /** Three members in processes of their own. */
    private static final class Ensemble implements AutoCloseable {

        private final List<Process> members = new ArrayList<>();
        private final String uri;

        Ensemble(String name) throws IOException {
            List<Integer> ports = FreePorts.find(2 * MEMBERS);
            for (int id = 1; id <= MEMBERS; id++) {
                List<Object> arguments = new ArrayList<>(List.of(Processes.DISK.resolve(name), id));
                arguments.addAll(ports);
                members.add(Processes.java(List.of(MEMBER_HEAP), Member.class, arguments)
                        .start());
            }
            epoch();
            uri = ports.subList(MEMBERS, ports.size()).stream()
                    .map(port -> "127.0.0.1:" + port)
                    .collect(Collectors.joining(",", "zookeeper://", ""));
        }

        /** Returns the newest epoch, as soon as all members serve. */
        private long epoch() throws IOException {
            long epoch = 0;
            for (Process member : members) {
                member.getOutputStream().write('\n');
                member.getOutputStream().flush();
                epoch = Math.max(
                        epoch,
                        Long.parseLong(
                                member.inputReader(StandardCharsets.UTF_8).readLine()));
            }
            return epoch;
        }

        String measure(String jar, String... arguments) throws IOException, InterruptedException {
            String java = ProcessHandle.current().info().command().orElse("java");
            // The first two options are those of the launcher in the guide.
            List<String> command = new ArrayList<>(List.of(
                    java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-jar", jar, "--uri", uri));
            command.addAll(List.of(arguments));
            Processes.awaitIdle();
            long before = epoch();
            long begun = System.nanoTime();
            int status = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start()
                    .waitFor();
            double seconds = Goal.millisSince(begun) / 1000;
            if (status != 0) {
                throw new IOException(command + " ended with " + status);
            }
            return String.format(Locale.ROOT, "| `quorate %s` | %.1f | %d |", arguments[0], seconds, epoch() - before);
        }

        String measureInMember(String method, Path file) throws IOException, InterruptedException {
            Processes.awaitIdle();
            long before = epoch();
            long begun = System.nanoTime();
            // The question for the epoch ends this line.
            members.get(0).getOutputStream().write((method + " " + file).getBytes(StandardCharsets.UTF_8));
            long elections = epoch() - before;
            return String.format(
                    Locale.ROOT,
                    "| `Admin.%s` in a member | %.1f | %d |",
                    method,
                    Goal.millisSince(begun) / 1000,
                    elections);
        }

        @Override
        public void close() {
            members.forEach(member -> Processes.kill(member.toHandle()));
        }
    }

    /** A member that carries out each line of its input, and answers with its epoch. */
    static final class Member {

        private Member() {}

        private static void transfer(EnsembleMember member, String[] methodAndFile) throws Exception {
            BackupOptions options = BackupOptions.builder()
                    .confirmation(loss -> true)
                    .allow(Doubt.LIVE_TARGET)
                    .clientsStopped(true)
                    .build();
            try (Quorate client = Quorate.builder().openLazily(member.backend())) {
                if (methodAndFile[0].equals("backup")) {
                    Backups.of(client.admin()).backup(Path.of(methodAndFile[1]), options);
                } else {
                    Backups.of(client.admin()).restore(Path.of(methodAndFile[1]), options);
                }
            }
        }

        /** Takes the directory, the id, the ports of the members, and their ZooKeeper ports. */
        public static void main(String[] args) throws Exception {
            int id = Integer.parseInt(args[1]);
            Map<Integer, String> addresses = new TreeMap<>();
            IntStream.rangeClosed(1, MEMBERS).forEach(each -> addresses.put(each, "127.0.0.1:" + args[1 + each]));
            MemberSecurity key = new MemberSecurity.SharedKey(Bytes.of(new byte[32]));
            MemberOptions options = MemberOptions.builder("bench", id, addresses, Path.of(args[0], "member-" + id), key)
                    .bootstrap(true)
                    .zooKeeperPort(Integer.parseInt(args[1 + MEMBERS + id]))
                    .build();
            try (EnsembleMember member = EnsembleMember.of(options).start()) {
                BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
                for (String line = questions.readLine();
                        line != null && member.awaitServing(Duration.ofMinutes(1));
                        line = questions.readLine()) {
                    if (!line.isEmpty()) {
                        transfer(member, line.split(" ", 2));
                    }
                    System.out.println(member.status().epoch());
                }
            }
        }
    }
}
