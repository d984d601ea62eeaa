package io.quorate.embedded.process;

import io.quorate.support.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble whose members run in their own processes on this machine and connect through proxies. One thread injects
 * the faults.
 */
final class ProcessEnsemble implements AutoCloseable {

    private static final long START_SECONDS = 120;
    private static final int HEAP_MEGABYTES = 192;

    private final Path directory;
    private final int size;
    private final ProxyNetwork network;
    private final List<Integer> zooKeeperPorts;
    private final AtomicReferenceArray<@Nullable RunningMember> members;
    private final List<RunningMember> lives = new ArrayList<>();
    private final Map<Integer, Integer> heaps = new HashMap<>();

    /** The class paths of members that do not run the present classes. */
    private final Map<Integer, String> releases = new HashMap<>();

    ProcessEnsemble(Path directory, int size, String electionTimeout) throws IOException {
        this.directory = directory;
        this.size = size;
        this.members = new AtomicReferenceArray<>(size + 1);
        List<Integer> free = FreePorts.find(2 * size);
        List<Integer> ports = free.subList(0, size);
        this.zooKeeperPorts = free.subList(size, 2 * size);
        this.network = new ProxyNetwork(ports);
        Files.createDirectories(directory);
        Path key = Files.writeString(directory.resolve("cluster.key"), "5a".repeat(32));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        for (int id = 1; id <= size; id++) {
            List<String> lines = new ArrayList<>();
            for (int other = 1; other <= size; other++) {
                int port = other == id ? ports.get(id - 1) : network.port(id, other);
                lines.add("member." + other + "=127.0.0.1:" + port);
            }
            lines.add("cluster=processes");
            lines.add("member=" + id);
            lines.add("directory=m" + id);
            lines.add("bootstrap=true");
            lines.add("zookeeper.port=" + zooKeeperPorts.get(id - 1));
            lines.add("key.file=cluster.key");
            lines.add("election.timeout=" + electionTimeout);
            // A small number, so that returning members receive snapshots too.
            lines.add("snapshot.records=2000");
            Files.write(config(id), lines);
        }
    }

    private Path config(int id) {
        return directory.resolve("member-" + id + ".properties");
    }

    Path log(int id) {
        return directory.resolve("member-" + id + ".log");
    }

    /** Returns the data directory of a member. */
    Path data(int id) {
        return directory.resolve("m" + id);
    }

    /** Returns the directory of a member's log and snapshots. */
    Path segments(int id) {
        return data(id).resolve("member-" + id);
    }

    int size() {
        return size;
    }

    List<Integer> ids() {
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    /** Returns the connect string for ZooKeeper clients. */
    String zooKeeperAddresses() {
        return zooKeeperPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    ProxyNetwork network() {
        return network;
    }

    /** Returns all processes ever started, in the order of their starts. */
    List<RunningMember> lives() {
        return List.copyOf(lives);
    }

    /** Sets the heap size of a member. Must be called before the member starts. */
    void heap(int id, int megabytes) {
        heaps.put(id, megabytes);
    }

    /**
     * Has a member run another release from its next start on.
     *
     * @param jars the class path of its jars and its {@link MemberProcess}, or an empty text for the present classes
     */
    void release(int id, String jars) {
        if (jars.isEmpty()) {
            releases.remove(id);
            return;
        }
        // The libraries stay. The jars come first, so that their program replaces the present one.
        String others = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry ->
                        !entry.matches(".*(recipes|incubating|backup|backend-embedded)/target/(classes|quorate-[^/]*)"))
                .collect(Collectors.joining(File.pathSeparator));
        releases.put(id, jars + File.pathSeparator + others);
    }

    void startAll() throws Exception {
        for (int id = 1; id <= size; id++) {
            launch(id);
        }
        for (int id = 1; id <= size; id++) {
            awaitStarted(id);
        }
    }

    private void launch(int id) throws IOException {
        String name = "process-" + id + "-" + lives.size() + "-";
        int heap = heaps.getOrDefault(id, HEAP_MEGABYTES);
        String classPath = releases.getOrDefault(id, System.getProperty("java.class.path"));
        RunningMember started = RunningMember.start(id, name, heap, classPath, config(id), log(id));
        lives.add(started);
        members.set(id, started);
    }

    private void awaitStarted(int id) throws InterruptedException, ExecutionException, TimeoutException {
        String answer = member(id).orElseThrow().started().get(START_SECONDS, TimeUnit.SECONDS);
        if (!answer.startsWith("started")) {
            throw new IllegalStateException("member " + id + " has not started: " + answer + "; see " + log(id));
        }
    }

    void start(int id) throws Exception {
        launch(id);
        awaitStarted(id);
    }

    /** Returns a member, unless it is down. */
    Optional<RunningMember> member(int id) {
        return Optional.ofNullable(members.get(id));
    }

    void kill(int id) throws InterruptedException {
        RunningMember member = members.getAndSet(id, null);
        if (member != null) {
            member.kill();
        }
    }

    /** Shuts a member down. */
    void stop(int id) throws InterruptedException {
        RunningMember member = members.getAndSet(id, null);
        if (member != null) {
            int exit = member.stop();
            if (exit != 0) {
                throw new IllegalStateException("member " + id + " was stopped and ended with " + exit);
            }
        }
    }

    /** Deletes all data of a member that is down, as if its machine was replaced. */
    void wipe(int id) throws IOException {
        try (Stream<Path> paths = Files.walk(data(id))) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(data(id))) {
                    Files.delete(path);
                }
            }
        }
    }

    /** Returns the status of a member, or empty if it does not answer within two seconds. */
    Optional<Status> status(int id) throws InterruptedException {
        Optional<RunningMember> member = member(id);
        if (member.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Status.parse(member.get().ask("status").get(2, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** The status that a member reports. */
    record Status(String role, long epoch, long applied, long digest, String alert) {

        private static Optional<Status> parse(String line) {
            String[] words = line.split(" ", -1);
            return words[0].equals("status")
                    ? Optional.of(new Status(
                            words[1],
                            Long.parseLong(words[2]),
                            Long.parseLong(words[3]),
                            Long.parseLong(words[4]),
                            words[5]))
                    : Optional.empty();
        }

        boolean leads() {
            return role.equals("LEADER");
        }

        boolean serves() {
            return leads() || role.equals("FOLLOWER");
        }
    }

    /** Returns the leader of the newest epoch. */
    OptionalInt leader() throws InterruptedException {
        int leader = 0;
        long newest = -1;
        for (int id = 1; id <= size; id++) {
            Optional<Status> status = status(id);
            if (status.isPresent() && status.get().leads() && status.get().epoch() > newest) {
                leader = id;
                newest = status.get().epoch();
            }
        }
        return leader == 0 ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    @Override
    public void close() throws IOException {
        network.heal();
        for (int id = 1; id <= size; id++) {
            RunningMember member = members.getAndSet(id, null);
            if (member != null) {
                end(member);
            }
        }
        network.close();
    }

    private static void end(RunningMember member) {
        try {
            member.stop();
        } catch (InterruptedException e) {
            // Does not wait, but leaves no process behind.
            member.abandon();
            Thread.currentThread().interrupt();
        }
    }

    /** Starts some members together, and checks that each of them fails with a reason. */
    void startAndExpectRefusal(Set<Integer> ids, String reason) throws Exception {
        for (int id : ids) {
            launch(id);
        }
        for (int id : ids) {
            String answer = member(id).orElseThrow().started().get(START_SECONDS, TimeUnit.SECONDS);
            kill(id);
            if (answer.startsWith("started") || !Files.readString(log(id)).contains(reason)) {
                throw new IllegalStateException("member " + id + " was not refused: " + answer + "; see " + log(id));
            }
        }
    }
}
