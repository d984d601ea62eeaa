package io.quorate.testing.junit;

import io.quorate.Incubating;
import io.quorate.embedded.internal.member.Member;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble and its clients in virtual time. The members, sessions and recipes are the real ones. The test's thread
 * executes them step by step.
 *
 * <pre>{@code
 * try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
 *     VirtualClient first = ensemble.client("first");
 *     VirtualClient second = ensemble.client("second");
 *     LockLease lease = first.quorate().lock("report").acquire();
 *     first.pause();
 *     LockLease next = second.quorate().lock("report").acquire(); // waits for 15 s of virtual time, the session timeout
 *     assertThat(lease.isHeld()).isFalse();
 * }
 * }</pre>
 *
 * <p>Only one thread runs at a time. Time passes only while the test waits: in {@link VirtualClock#advance}, in
 * {@link #runUntil}, in a blocking call of a client, or until the clients see the direct consequences of a fault. The
 * calls of the test and the seed determine everything, so the same test always has the same {@link #trace()}. Messages
 * between members take 0.2 to 1 ms, depending on the seed. A client reacts within 1.5 ms, so the seed also orders
 * simultaneous requests of different clients. Disks take no time.
 *
 * <p>The code under test must run in callbacks of the client, in tasks of its recipes, in actions of the
 * {@link VirtualClock}, or in the test. A blocking call from another thread fails.
 */
@Incubating
public final class VirtualEnsemble implements AutoCloseable {

    static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(5);

    /** The virtual time after which a wait without a time limit fails. */
    private static final Duration WAIT_LIMIT = Duration.ofHours(1);

    /** Enough for a client to process the events that it has received. */
    private static final Duration REACTION = Duration.ofMillis(5);

    /** Enough for ten requests in a row. */
    private static final Duration CATCHING_UP = Duration.ofMillis(100);

    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(10);
    private static final long TICK_NANOS = 100_000_000;
    private static final int TRACE_LINES_IN_A_FAILURE = 40;

    private final long seed;
    private final SplittableRandom random;
    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network;
    private final List<VirtualMember> members = new ArrayList<>();
    private final Map<String, VirtualClient> clients = new LinkedHashMap<>();
    private final List<Throwable> uncaught = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();

    /** The started members, including paused ones, as of the last {@link #membersChanged}. */
    private List<Member> running = List.of();

    /** The leader that the trace has last named; 0 for none. */
    private int leader;

    private VirtualEnsemble(int count, long seed) {
        if (count < 1 || count > 7) {
            throw new IllegalArgumentException("an ensemble needs 1 to 7 members, not " + count);
        }
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.network = new VirtualNetwork(clock, count, () -> random.nextLong(200_000, 1_000_001));
        for (int id = 1; id <= count; id++) {
            members.add(new VirtualMember(this, clock, network, id, count, TICK_NANOS));
        }
    }

    /** Starts an ensemble in virtual time with seed 1, and returns when it has a leader. */
    public static VirtualEnsemble start(int members) {
        return start(members, 1);
    }

    /**
     * Starts an ensemble in virtual time, and returns when it has a leader.
     *
     * @param members the number of members, 1 to 7
     * @param seed determines everything random
     */
    public static VirtualEnsemble start(int members, long seed) {
        VirtualEnsemble ensemble = new VirtualEnsemble(members, seed);
        ensemble.members.forEach(VirtualMember::start);
        ensemble.membersChanged();
        ensemble.runUntil(() -> ensemble.leader().isPresent());
        return ensemble;
    }

    /** Returns the clock, which lets time pass. */
    public VirtualClock clock() {
        return clock;
    }

    // ---- clients

    /** Returns the process with the given name. The first call creates it. */
    public VirtualClient client(String name) {
        return clients.computeIfAbsent(name, made -> new VirtualClient(this, clock, made, random.split()));
    }

    /** Returns the backend of a new process. Clients on it need its {@link VirtualClient#builder()}. */
    public Backend backend() {
        return client("client-" + (clients.size() + 1)).backend();
    }

    // ---- waiting

    /**
     * Lets time pass until a condition holds, and checks it after every event.
     *
     * @throws AssertionError if it does not hold within an hour of virtual time
     */
    public void runUntil(BooleanSupplier condition) {
        if (!runUntil(condition, WAIT_LIMIT)) {
            throw failure("the condition did not become true");
        }
    }

    /** Lets time pass until a condition holds, at most for the given time. Returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, Duration atMost) {
        return clock.runUntil(condition, TimeUnit.NANOSECONDS.convert(atMost));
    }

    /**
     * Lets time pass until a future is complete, and returns its result. Use it instead of
     * {@link CompletableFuture#join()}, which would block the only thread that can complete the future.
     *
     * @throws CompletionException if the future failed with a checked exception; unchecked ones are thrown directly
     * @throws AssertionError if the future is not complete within an hour of virtual time
     */
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        runUntil(future::isDone);
        try {
            return Blocking.join(future);
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Lets time pass until a future is complete, at most for the given time. */
    void await(CompletableFuture<?> future, Duration atMost) {
        if (clock.turns().isInTask()) {
            // A task may wait as long as the test lets time pass.
            BooleanSupplier interrupted = clock.turns().nextInterrupt();
            runUntil(() -> future.isDone() || interrupted.getAsBoolean(), atMost);
            return;
        }
        boolean endless = atMost.compareTo(WAIT_LIMIT) > 0;
        boolean done = runUntil(future::isDone, endless ? WAIT_LIMIT : atMost);
        if (!done && endless) {
            throw failure("a blocking call did not return");
        }
    }

    /** Lets the clients process what a fault has sent them, such as the loss of a connection. */
    void awaitNoticed() {
        clock.advance(REACTION);
    }

    /** Lets the members serve and the clients catch up, unless the remaining faults may prevent that. */
    void awaitRecovered() {
        awaitNoticed();
        runUntil(() -> !network.isOpen() || unpaused().size() <= members.size() / 2 || serves(), RECOVERY_LIMIT);
        clock.advance(CATCHING_UP);
    }

    private boolean serves() {
        return leader().isPresent()
                && unpaused().stream().allMatch(Member::isServing)
                && clients.values().stream().noneMatch(VirtualClient::isReconnecting);
    }

    private List<Member> unpaused() {
        return members.stream()
                .filter(member -> !member.isPaused())
                .flatMap(member -> member.member().stream())
                .toList();
    }

    private AssertionError failure(String what) {
        List<String> tail = trace.subList(Math.max(0, trace.size() - TRACE_LINES_IN_A_FAILURE), trace.size());
        return new AssertionError(what + " by " + BackendText.format(clock.elapsed()) + " (seed " + seed + "); members "
                + describe().members() + ", clients " + clients.values() + ". The trace ends with\n"
                + String.join("\n", tail));
    }

    // ---- members

    /** Returns the id of the leader that accepts writes, or empty. */
    public OptionalInt leader() {
        for (VirtualMember member : members) {
            if (!member.isPaused()
                    && member.member().filter(Member::takesWrites).isPresent()) {
                return OptionalInt.of(member.id());
            }
        }
        return OptionalInt.empty();
    }

    /** Returns the states of the members, ordered by id. */
    @Incubating
    public BackendView describe() {
        return new BackendView(
                "virtual",
                leader().isPresent(),
                members.stream().map(VirtualMember::view).toList());
    }

    /**
     * Stops a member like a crash of its process. Its stored data remains. Returns when its clients have noticed the
     * loss of their connections, without waiting for an election.
     */
    public void kill(int id) {
        note("member " + id + " dies");
        member(id).kill();
        awaitNoticed();
    }

    /**
     * {@linkplain #kill Kills} the leader, and returns its id.
     *
     * @throws IllegalStateException if there is no leader
     */
    public int killLeader() {
        int id = leader().orElseThrow(() -> new IllegalStateException("there is no leader now: call runUntil first"));
        kill(id);
        return id;
    }

    /** Stops a member normally. Returns when it has stopped, and its clients have noticed that. */
    public void stop(int id) {
        note("member " + id + " is stopped");
        member(id).stop();
        runUntil(() -> member(id).member().isEmpty(), RECOVERY_LIMIT);
        awaitNoticed();
    }

    /**
     * Starts a stopped or killed member with its stored data. Returns as {@link #heal} does.
     *
     * @throws IllegalStateException if it is running
     */
    public void restart(int id) {
        note("member " + id + " is started");
        member(id).start();
        membersChanged();
        awaitRecovered();
    }

    /**
     * Suspends a member until {@link #resume}, as if its process got no CPU time. Others notice that after a timeout.
     */
    public void pause(int id) {
        note("member " + id + " pauses");
        member(id).pause();
        membersChanged();
    }

    /** Continues a suspended member. Returns as {@link #heal} does. */
    public void resume(int id) {
        note("member " + id + " resumes");
        member(id).resume();
        membersChanged();
        awaitRecovered();
    }

    /**
     * Divides the members into two groups that cannot communicate, until the next call or {@link #heal}. Clients reach
     * both groups, unless {@link VirtualClient#cut} disconnects them. Members and clients notice it after a timeout.
     *
     * @param side the ids of the members in one group
     */
    public void partition(int... side) {
        note("partition " + Arrays.toString(side));
        Set<Integer> here = Arrays.stream(side).boxed().collect(Collectors.toSet());
        for (VirtualMember one : members) {
            for (VirtualMember other : members) {
                if (one != other) {
                    network.block(one.id(), other.id(), here.contains(one.id()) != here.contains(other.id()));
                }
            }
        }
    }

    /** Loses all messages from one member to another until {@link #heal}. */
    public void block(int from, int to) {
        note("what " + from + " sends does not reach " + to);
        network.block(member(from).id(), member(to).id(), true);
    }

    /**
     * Removes all partitions and blocks between members. Returns when the running members serve and the clients have
     * caught up, as far as other faults allow.
     */
    public void heal() {
        note("the network is healed");
        for (VirtualMember one : members) {
            for (VirtualMember other : members) {
                network.block(one.id(), other.id(), false);
            }
        }
        awaitRecovered();
    }

    private VirtualMember member(int id) {
        if (id < 1 || id > members.size()) {
            throw new IllegalArgumentException("there is no member " + id + "; the ids are 1 to " + members.size());
        }
        return members.get(id - 1);
    }

    // ---- results

    List<Member> running() {
        return running;
    }

    /** Must follow each change of a member's state. Notes a new leader, and lets the clients react. */
    void membersChanged() {
        List<Member> present = new ArrayList<>();
        members.forEach(member -> member.member().ifPresent(present::add));
        running = List.copyOf(present);
        int now = leader().orElse(0);
        if (now != leader) {
            leader = now;
            note(now == 0 ? "no member leads" : "member " + now + " leads");
        }
        clients.values().forEach(VirtualClient::planRun);
    }

    /** Lets the leader expire a session, and waits until it is gone and the clients have caught up. */
    void expire(long session) {
        // A rival that has asked for the lock must be in the queue before the holder can join it again.
        runUntil(() -> leader().isPresent());
        awaitRecovered();
        long[] askedIn = {-1};
        runUntil(() -> unpaused().stream()
                .filter(Member::takesWrites)
                .max(Comparator.comparingLong(Member::epoch))
                .filter(member -> {
                    // Repeat the request to each new leader.
                    if (member.epoch() != askedIn[0]) {
                        askedIn[0] = member.epoch();
                        member.sessionService().expire(session);
                    }
                    return member.state().session(session).isEmpty();
                })
                .isPresent());
        awaitRecovered();
    }

    void uncaught(Throwable thrown) {
        uncaught.add(thrown);
        note("a task threw " + thrown);
    }

    void note(String line) {
        trace.add(String.format(Locale.ROOT, "%12.6f %s", clock.nanos() / 1e9, line));
    }

    /** Adds a line to the trace. */
    public void trace(String line) {
        note("test: " + line);
    }

    /** Returns all events so far, one line each, with the time in seconds. */
    public List<String> trace() {
        return List.copyOf(trace);
    }

    /**
     * Returns the exceptions that callbacks have thrown. The clients survive them, but a test may require that there
     * are none.
     */
    public List<Throwable> uncaught() {
        return List.copyOf(uncaught);
    }

    /** Returns the seed. */
    public long seed() {
        return seed;
    }

    /** Closes the running clients, and stops the members. */
    @Override
    public void close() {
        try {
            clients.values().forEach(VirtualClient::close);
        } finally {
            clock.turns().close();
        }
        members.forEach(VirtualMember::kill);
    }

    /** Returns the members and the time. */
    @Override
    public String toString() {
        return "VirtualEnsemble" + describe().members() + " at " + BackendText.format(clock.elapsed());
    }
}
