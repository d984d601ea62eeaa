package io.quorate.embedded;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.EnsembleDisks;
import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.spi.Backend;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** An ensemble on disks that tests can spoil, with small segments, and one client of it. */
final class DurableEnsemble implements AutoCloseable {

    static final LogLimits SMALL = new LogLimits(16 << 10, 4 << 10, 1 << 20, 3, 1 << 20);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration QUICK = Duration.ofMillis(600);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Path directory;
    private final int members;
    private final Map<Integer, FaultyDisk> disks = new TreeMap<>();
    private final EmbeddedEnsemble ensemble;
    private @Nullable Session session;

    private DurableEnsemble(
            Path directory, int members, LogLimits limits, int snapshotRecords, Duration electionTimeout) {
        this.directory = directory;
        this.members = members;
        for (int id = 1; id <= members; id++) {
            disks.put(id, new FaultyDisk());
        }
        EnsembleOptions config = EnsembleOptions.builder(members)
                .directory(directory)
                .electionTimeout(electionTimeout)
                .snapshotRecords(snapshotRecords)
                .build();
        this.ensemble = new EmbeddedEnsemble(config, new Disks(limits), (plain, controls) -> plain);
    }

    /** An ensemble that is not started. */
    static DurableEnsemble in(Path directory, int members) {
        return new DurableEnsemble(directory, members, SMALL, 1_000_000, QUICK);
    }

    /** An ensemble that takes a snapshot every so many records, and is not started. */
    static DurableEnsemble withSnapshots(Path directory, int members, int records) {
        return new DurableEnsemble(directory, members, SMALL, records, QUICK);
    }

    /** An ensemble with long timeouts for its members and their disks. It is not started. */
    static DurableEnsemble patient(Path directory, int members) {
        return new DurableEnsemble(directory, members, LogLimits.DEFAULT, 1_000_000, Duration.ofSeconds(20));
    }

    private final class Disks implements EnsembleDisks {
        private final DirectoryDisks real = new DirectoryDisks(directory);
        private final LogLimits limits;

        Disks(LogLimits limits) {
            this.limits = limits;
        }

        @Override
        public Disk ensemble() throws IOException {
            return real.ensemble();
        }

        @Override
        public Disk member(int id) throws IOException {
            return disk(id).over(real.member(id));
        }

        @Override
        public LogLimits limits() {
            return limits;
        }
    }

    FaultyDisk disk(int id) {
        FaultyDisk disk = disks.get(id);
        if (disk == null) {
            throw new AssertionError("no member " + id);
        }
        return disk;
    }

    DurableEnsemble start() {
        ensemble.start();
        return this;
    }

    /** Waits for each member. {@link #start()} waits only for a quorum, so a fault could hit a member that joins. */
    DurableEnsemble startAndAwaitAll() {
        start();
        eventually(
                () -> ensemble.host()
                        .onLoop(() -> ensemble.host().members().stream()
                                .allMatch(member -> member.isServing() && member.mayVote())),
                "all members serve and vote");
        return this;
    }

    EmbeddedEnsemble ensemble() {
        return ensemble;
    }

    void stop(int id) {
        ensemble.kill(id);
    }

    void start(int id) {
        ensemble.start(id);
    }

    /** Returns the status at this moment; what the ensemble publishes is that of a moment ago. */
    MemberStatus status(int id) {
        return ensemble.host()
                .onLoop(() -> ensemble.host().members().stream()
                        .filter(member -> member.id() == id)
                        .findFirst()
                        .map(MemberStatus::of)
                        .orElseGet(() -> MemberStatus.stopped(id)));
    }

    List<String> alerts(int id) {
        return ensemble.host()
                .onLoop(() -> ensemble.host().members().stream()
                        .filter(member -> member.id() == id)
                        .findFirst()
                        .map(member -> member.alerts().all())
                        .orElseGet(List::of));
    }

    /** Returns the alerts without the one about a slow disk, which other programs on this machine can cause. */
    List<String> certainAlerts(int id) {
        return alerts(id).stream()
                .filter(alert -> !alert.contains("the disk is slow"))
                .toList();
    }

    int leader() {
        eventually(() -> ensemble.leader().isPresent(), "there is a leader");
        return ensemble.leader().orElseGet(this::leader);
    }

    int follower() {
        int leader = leader();
        return leader == 1 ? 2 : 1;
    }

    /** Returns a follower that serves no session. */
    int idleFollower() {
        int leader = leader();
        for (int id = 1; id <= members; id++) {
            if (id != leader && status(id).sessions() == 0) {
                return id;
            }
        }
        throw new AssertionError("all followers serve sessions");
    }

    /** Returns whether a member counts in quorums. */
    boolean isVoter(int id) {
        return ensemble.host()
                .onLoop(() -> ensemble.host().members().stream()
                        .filter(member -> member.id() == id)
                        .anyMatch(Member::mayVote));
    }

    // ---- the client

    Session open(Duration timeout) {
        Backend backend = ensemble.backend();
        return await(backend.open(SessionOptions.builder("durable")
                .timeout(timeout)
                .namespace(Key.of("/durable"))
                .build()));
    }

    Session session() {
        Session present = session;
        if (present == null) {
            present = open(TIMEOUT);
            session = present;
        }
        return present;
    }

    void write(String key, String value) {
        await(session().commit(write(session(), key, value)));
    }

    private Commit write(Session over, String key, String value) {
        Key at = Key.of("/" + key);
        boolean exists = await(over.get(at, Read.LATEST)).isPresent();
        Commit.Builder commit = Commit.builder();
        Bytes bytes = Bytes.of(value.getBytes(StandardCharsets.UTF_8));
        return (exists ? commit.update(at, bytes) : commit.create(at, bytes)).build();
    }

    Optional<String> read(String key) {
        return await(session().get(Key.of("/" + key), Read.LATEST))
                .map(Entry::value)
                .map(bytes -> new String(bytes.toByteArray(), StandardCharsets.UTF_8));
    }

    void writeMany(int count, int length) {
        for (int i = 0; i < count; i++) {
            write("many", "x".repeat(length) + i);
        }
    }

    /** Writes as often, to keys that are new, and waits when all is on its way. */
    void writeAtOnce(String key, int count, int length) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Bytes value = Bytes.of(new byte[length]);
            writes.add(session()
                    .commit(Commit.builder()
                            .create(Key.of("/" + key + i), value)
                            .build()));
        }
        writes.forEach(DurableEnsemble::await);
    }

    static <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        try {
            return future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("no result within " + LIMIT, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    void eventually(BooleanSupplier condition, String what) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(LIMIT)
                .until(condition::getAsBoolean);
    }

    /** Waits until all members have applied the same, and returns the digest of that. */
    long commonDigest() {
        long[] digest = new long[1];
        eventually(
                () -> ensemble.host().onLoop(() -> {
                    List<Member> running = ensemble.host().members();
                    digest[0] = running.get(0).state().digest();
                    // Before there is a leader, members have the same state because none has applied anything.
                    return running.size() == members
                            && running.stream().anyMatch(Member::takesWrites)
                            && running.stream().allMatch(member -> member.lifecycle() == Lifecycle.RUNNING)
                            && running.stream().map(Member::applied).distinct().count() == 1
                            && running.stream()
                                            .map(member -> member.state().digest())
                                            .distinct()
                                            .count()
                                    == 1;
                }),
                "all members have the same state");
        return digest[0];
    }

    /**
     * Waits until all members have the same state, and returns what it holds: without the index, which a new leader
     * raises.
     */
    String commonState() {
        commonDigest();
        return ensemble.host().onLoop(() -> {
            StateMachine state = ensemble.host().members().get(0).state();
            return state.snapshot(Key.ROOT).entries() + "\n"
                    + state.sessions().stream()
                            .map(view -> view.id() + " " + view.ownerName() + " " + view.timeoutMillis())
                            .toList();
        });
    }

    // ---- files

    /** Waits until no snapshot is being written, so that the files stand still. */
    void settleDisks() {
        eventually(
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("quorate-snapshot-")),
                "no snapshot is being written");
    }

    /** Copies the files as a power cut would leave them now if all writes were forced. */
    Path image(Path target) throws IOException {
        boolean whole = false;
        while (!whole) {
            try {
                copy(directory, target);
                whole = true;
            } catch (NoSuchFileException e) {
                // A file that is not needed any more was deleted meanwhile.
                delete(target);
            }
        }
        return target;
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                    if (FileModes.areSupported(copy)) {
                        Files.setPosixFilePermissions(copy, Files.getPosixFilePermissions(file));
                    }
                } else if (!file.getFileName().toString().startsWith("lock")) {
                    // Opening and closing a lock file would give the lock up.
                    Files.copy(file, copy);
                }
            }
        }
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    /** The files of a member with a prefix, in order. */
    static List<Path> files(Path directory, int member, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("member-" + member))) {
            // A closing member may leave a snapshot that it had not finished.
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .filter(file -> !file.getFileName().toString().endsWith(".tmp"))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        disks.values().forEach(FaultyDisk::healAll);
        ensemble.close();
    }
}
