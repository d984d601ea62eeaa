package io.quorate.testing.junit;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.spi.Session;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects failures into a test, such as a lost connection or an expired session. To get an instance, declare a
 * parameter of this type in a {@link QuorateTest} class.
 *
 * <pre>{@code
 * try (LockLease lease = client.lock("report").acquire()) {
 *     faults.expire(client);
 *     assertFalse(lease.isHeld());
 * }
 * }</pre>
 *
 * <p>Most methods return a {@link Fault}, which you can {@linkplain Fault#heal() heal} to end the failure. The
 * remaining faults are healed at the end of the test. Several faults may exist at the same time, and their effects add
 * up. The report of a failed test lists all faults with their times.
 *
 * <p>The test's backend is an <i>ensemble</i> of <i>members</i>, which each store a copy of the state. Member ids begin
 * with 1. A <i>client</i> is a {@link Quorate} parameter of the test, or a {@code Quorate} that the test has opened on
 * a {@linkplain EmbeddedEnsemble#backend() backend} of the ensemble. All clients run in the test's process and can
 * reach all members. Only {@link #cut}, {@link #pause(Quorate)} and {@link #loseReplyAfterCommit(Quorate)} affect their
 * connections. To inject a fault into a ZooKeeper client that uses the {@link io.quorate.embedded.ZooKeeperPort}, pass
 * that client's session id, such as {@code zooKeeper.getSessionId()}.
 *
 * <p>Each method waits for the direct effects that its documentation names, so you can assert them at once. It does not
 * wait for effects that follow only after a timeout. The method also waits until the clients have run the callbacks
 * that the fault triggers. If you have opened a client yourself, the methods wait for its callbacks only once you have
 * passed that client to one of them. A callback may itself inject a fault.
 *
 * <p>No method waits for a paused client, for your application's tasks and threads, or for ZooKeeper clients. If a
 * callback blocks for 1 second, or a session does not answer for 5 seconds, the method logs a warning and stops
 * waiting.
 *
 * <p>If the test runs on PostgreSQL, you can inject faults only with the methods that have a {@link Quorate} parameter.
 * The methods for other faults throw {@link UnsupportedOperationException}.
 *
 * <p>If the member or the client does not exist, a method throws {@link IllegalArgumentException} and has no effect.
 * This class is thread-safe.
 */
public final class Faults {

    /** Marks a client as cut off, as {@link #HANG} marks it as paused. The waits after a fault skip such clients. */
    private static final Interference CUT = message -> Interference.Delivery.BREAKS_CONNECTION;

    private static final Interference HANG = message -> Interference.Delivery.IS_LOST;

    private final Interferences<EmbeddedBackend> interferences = new Interferences<>(EmbeddedBackend::interfere);
    private final Interferences<Long> zooKeeperInterferences;
    private final @Nullable TestEnsemble ensemble;
    private final @Nullable TestStore store;
    private final FaultHistory history;
    private final @Nullable EnsembleConsequences consequences;
    private final Deque<Fault> active = new ConcurrentLinkedDeque<>();

    /** Creates the faults of either an ensemble or a store. */
    Faults(@Nullable TestEnsemble ensemble, @Nullable TestStore store, FaultHistory history) {
        this.ensemble = ensemble;
        this.store = store;
        this.history = history;
        this.zooKeeperInterferences =
                new Interferences<>((session, all) -> environment().controls().interfere(session, all));
        this.consequences = ensemble == null
                ? null
                : new EnsembleConsequences(
                        ensemble,
                        ensemble.environment(),
                        client -> interferences.has(client, HANG),
                        client -> interferences.has(client, CUT));
    }

    private TestEnsemble ensemble() {
        if (ensemble == null) {
            throw TestStore.refusal();
        }
        return ensemble;
    }

    private FaultEnvironment environment() {
        return ensemble().environment();
    }

    private EnsembleConsequences consequences() {
        if (consequences == null) {
            throw TestStore.refusal();
        }
        return consequences;
    }

    /** Injects a fault on PostgreSQL. {@code begin} starts the fault, and returns the action that heals it. */
    private Fault inject(String verb, StoreClient client, Function<StoreClient, Runnable> begin) {
        String description = verb + "(" + client + ")";
        history.add(description);
        Runnable undo = begin.apply(client);
        Fault fault = new Fault(description, () -> {
            undo.run();
            history.add("healed: " + description);
        });
        active.add(fault);
        return fault;
    }

    /** Injects a fault into the ensemble, and waits until the clients have noticed it. */
    private Fault inject(String description, Runnable effect, Runnable undo) {
        history.add(description);
        effect.run();
        Fault fault = new Fault(description, () -> {
            undo.run();
            history.add("healed: " + description);
            consequences().awaitRecovered();
        });
        active.add(fault);
        consequences().awaitNoticed();
        return fault;
    }

    private void checkMember(int member) {
        if (member < 1 || member > ensemble().members()) {
            throw new IllegalArgumentException("there is no member " + member + "; the ids are 1 to "
                    + ensemble().members());
        }
    }

    /**
     * Returns an action that runs a task on the ensemble's loop, which runs all members and sessions, and waits for it.
     * With an empty task, the action only waits until the loop has had a turn.
     */
    private Runnable onLoop(Runnable task) {
        return () -> environment().controls().onLoop(() -> {
            task.run();
            return true;
        });
    }

    // ---- crashes

    /**
     * Stops the member that leads the ensemble, as if its process had crashed. If there is no leader, waits for one.
     * This method waits for the same effects as {@link #kill}, but not for the election of a new leader.
     *
     * @return the fault. Healing it restarts the member, which then copies the missing data
     * @throws AssertionError if no leader is established within 30 seconds
     */
    public Fault killLeader() {
        return kill("killLeader()", ensemble().awaitLeader());
    }

    /**
     * Stops a member as if its process had crashed. Its durable data remains. Returns when the member has stopped, and
     * its clients have noticed the loss of their connections. The clients may already have reconnected.
     *
     * @return the fault. Healing it restarts the member, which then copies the missing data
     */
    public Fault kill(int member) {
        checkMember(member);
        return kill("kill(" + member + ")", member);
    }

    private Fault kill(String verb, int member) {
        return inject(
                verb + ": member " + member + " dies",
                () -> ensemble().ensemble().kill(member),
                () -> startUnlessRunning(member));
    }

    /**
     * Starts a member that has crashed or failed. If the member is running, this method {@linkplain #kill kills} it
     * first. Waits for the recovery in the same way as {@link Fault#heal()}.
     */
    public void restart(int member) {
        checkMember(member);
        history.add("restart(" + member + ")");
        ensemble().ensemble().kill(member);
        ensemble().ensemble().start(member);
        consequences().awaitRecovered();
    }

    /** Kills the member first, because one that has halted must release its storage before it can start again. */
    private void startUnlessRunning(int member) {
        if (ensemble().isDown(member)) {
            ensemble().ensemble().kill(member);
            ensemble().ensemble().start(member);
        }
    }

    // ---- the network between members

    /**
     * Divides the members into groups that cannot communicate. The connections between the groups stay open but deliver
     * nothing, as if a cable were unplugged. Messages arrive after the partition is healed, unless their connection was
     * closed in the meantime. This method returns as soon as the partition is in effect. Members and clients notice the
     * partition only after a timeout.
     *
     * @param groups ids of members, each at most once; the remaining members form one more group
     */
    @SafeVarargs
    @SuppressWarnings({"varargs", "ReferenceEquality"}) // The method only reads the array.
    public final Fault partition(Set<Integer>... groups) {
        List<Set<Integer>> all = complete(List.of(groups));
        List<int[]> cuts = new ArrayList<>();
        for (Set<Integer> one : all) {
            for (Set<Integer> other : all) {
                if (one != other) {
                    one.forEach(from -> other.forEach(to -> cuts.add(new int[] {from, to})));
                }
            }
        }
        return cut("partition(" + all + ")", cuts);
    }

    private List<Set<Integer>> complete(List<Set<Integer>> groups) {
        Set<Integer> rest = new HashSet<>();
        IntStream.rangeClosed(1, ensemble().members()).forEach(rest::add);
        for (Set<Integer> group : groups) {
            for (int member : group) {
                checkMember(member);
                if (!rest.remove(member)) {
                    throw new IllegalArgumentException(
                            "member " + member + " is in two groups, but may be in only one");
                }
            }
        }
        List<Set<Integer>> all = new ArrayList<>(groups);
        if (!rest.isEmpty()) {
            all.add(rest);
        }
        return all;
    }

    /**
     * Drops all messages from one member to another, but not those in the other direction. In all other respects, this
     * method behaves like {@link #partition}.
     */
    public Fault cutOneWay(int from, int to) {
        checkMember(from);
        checkMember(to);
        return cut("cutOneWay(" + from + ", " + to + ")", List.of(new int[] {from, to}));
    }

    private Fault cut(String description, List<int[]> ways) {
        UnreliableNetwork network = environment().unreliableNetwork();
        return inject(
                description,
                onLoop(() -> ways.forEach(way -> network.cut(way[0], way[1]))),
                onLoop(() -> ways.forEach(way -> network.reconnect(way[0], way[1]))));
    }

    /**
     * Delays all messages between members from now on, and preserves their order on each connection.
     *
     * @param by the delay, which must not be negative. Simultaneous delays add up
     */
    public Fault delay(Duration by) {
        List<int[]> ways = new ArrayList<>();
        for (int from = 1; from <= ensemble().members(); from++) {
            for (int to = 1; to <= ensemble().members(); to++) {
                if (from != to) {
                    ways.add(new int[] {from, to});
                }
            }
        }
        return delay("delay(" + BackendText.format(by) + ")", ways, by);
    }

    /**
     * Delays the messages from one member to another, and preserves their order on each connection.
     *
     * @param by the delay, which must not be negative. Simultaneous delays add up
     */
    public Fault delay(int from, int to, Duration by) {
        checkMember(from);
        checkMember(to);
        return delay(
                "delay(" + from + ", " + to + ", " + BackendText.format(by) + ")", List.of(new int[] {from, to}), by);
    }

    private Fault delay(String description, List<int[]> ways, Duration by) {
        checkDelay(by);
        UnreliableNetwork network = environment().unreliableNetwork();
        return inject(
                description,
                onLoop(() -> ways.forEach(way -> network.delay(way[0], way[1], by))),
                onLoop(() -> ways.forEach(way -> network.delay(way[0], way[1], by.negated()))));
    }

    private static void checkDelay(Duration by) {
        if (by.isNegative()) {
            throw new IllegalArgumentException("a delay must not be negative, but is " + BackendText.format(by));
        }
    }

    // ---- pauses

    /**
     * Suspends a member, like a long garbage collection. The member processes and sends nothing, but its clocks keep
     * running. When you heal the fault, the member processes the waiting messages.
     *
     * <p>This method returns as soon as the member is suspended. The member's clients move to other members when their
     * heartbeats time out, or earlier if the other members elect a new leader.
     */
    public Fault pause(int member) {
        checkMember(member);
        return inject(
                "pause(" + member + ")",
                () -> environment().controls().setPaused(member, true),
                () -> environment().controls().setPaused(member, false));
    }

    /**
     * Suspends a client, like a long garbage collection. The client sends and receives nothing, and runs no callbacks
     * or timers, but its clocks keep running. It keeps its session and its locks until the session times out. When you
     * heal the fault, the client catches up.
     *
     * <p>This method returns as soon as the client's messages are blocked. The test's own threads keep running, and can
     * call methods that do not contact the backend, such as {@code isHeld()}. The result is what your application would
     * see if it woke from the pause at that moment.
     */
    public Fault pause(Quorate client) {
        if (store != null) {
            return inject("pause", store.clientOf(client), StoreClient::pause);
        }
        consequences().include(client);
        EmbeddedBackend backend = ensemble().backendOf(client);
        List<PausableEventLoop> eventLoops = backend.eventLoops().stream()
                .filter(PausableEventLoop.class::isInstance)
                .map(PausableEventLoop.class::cast)
                .toList();
        return inject(
                "pause(" + ensemble().nameOf(backend) + ")",
                () -> {
                    eventLoops.forEach(PausableEventLoop::pause);
                    interferences.add(backend, HANG);
                },
                () -> {
                    interferences.remove(backend, HANG);
                    eventLoops.forEach(PausableEventLoop::resume);
                });
    }

    // ---- clients and their sessions

    /**
     * Ends the session of a client at once, as an operator might. When this method returns, the client has lost its
     * locks and leaderships, and the next waiters and candidates have taken over.
     *
     * <p>There is nothing to heal, because the client's next operation opens a new session. So if the client is the
     * only candidate in an election, it is soon elected again.
     *
     * <p>To test a holder that has not noticed the loss yet, {@linkplain #pause(Quorate) pause} the client first. Its
     * lease's {@code isHeld()} then still returns true, even if another client has the lock. That lasts until you heal
     * the pause or the lease times out.
     *
     * @throws IllegalStateException if the client gets no session within 10 seconds
     */
    public void expire(Quorate client) {
        if (store != null) {
            history.add("expire(" + store.clientOf(client) + ")");
            store.expire(client);
            return;
        }
        history.add("expire(" + ensemble().nameOf(ensemble().backendOf(client)) + ")");
        consequences().include(client);
        consequences().expire(TestEnsemble.sessionOf(client).id().value());
    }

    /** Ends a session as if its timeout had passed. Returns as {@link #expire(Quorate)} does. */
    @ForAuthors
    public void expire(Session session) {
        history.add("expire(session " + session.id() + ")");
        consequences().expire(session.id().value());
    }

    /**
     * Closes the connections of a client, and prevents new ones until the fault is healed. If the fault lasts longer
     * than the session timeout, the session ends. Returns when the client has noticed that it is disconnected.
     */
    public Fault cut(Quorate client) {
        if (store != null) {
            return inject("cut", store.clientOf(client), StoreClient::cut);
        }
        consequences().include(client);
        EmbeddedBackend backend = ensemble().backendOf(client);
        return inject(
                "cut(" + ensemble().nameOf(backend) + ")",
                () -> interferences.add(backend, CUT),
                () -> interferences.remove(backend, CUT));
    }

    /**
     * Commits the next write of a client, and then closes the connection before the answer arrives. The client connects
     * again and asks for the result. The fault has no effect before that write.
     *
     * @return the fault. If you heal it before the client's next write, no answer is lost
     */
    public Fault loseReplyAfterCommit(Quorate client) {
        if (store != null) {
            return inject("loseReplyAfterCommit", store.clientOf(client), StoreClient::loseReply);
        }
        EmbeddedBackend backend = ensemble().backendOf(client);
        return loseReplies("loseReplyAfterCommit(" + ensemble().nameOf(backend) + ")", List.of(backend));
    }

    /** Applies {@link #loseReplyAfterCommit(Quorate)} to each client that the extension has created for this test. */
    public Fault loseReplyAfterCommit() {
        return loseReplies("loseReplyAfterCommit()", ensemble().handedOut());
    }

    private Fault loseReplies(String description, List<EmbeddedBackend> backends) {
        Map<EmbeddedBackend, Interference> losses = new HashMap<>();
        backends.forEach(backend -> losses.put(backend, Interference.breakAtNext(Interference.Message.WRITE_REPLY)));
        return inject(
                description, () -> losses.forEach(interferences::add), () -> losses.forEach(interferences::remove));
    }

    // ---- clients of the ZooKeeper port

    /**
     * Ends the session of a ZooKeeper client as if its timeout had passed. Returns when the session has ended, and the
     * other clients have caught up as in {@link #expire(Quorate)}.
     */
    @Incubating
    public void expire(long session) {
        checkSession(session);
        history.add("expire(" + session + ")");
        consequences().expire(session);
    }

    /**
     * Closes the connection of a ZooKeeper client, and prevents new ones until the fault is healed. If that takes
     * longer than the session timeout, the session ends.
     */
    @Incubating
    public Fault cut(long session) {
        checkSession(session);
        return inject(
                "cut(" + session + ")",
                () -> {
                    zooKeeperInterferences.add(session, CUT);
                    ensemble().port().cut(session);
                    onLoop(() -> {}).run();
                },
                () -> zooKeeperInterferences.remove(session, CUT));
    }

    /**
     * Commits the next write of a ZooKeeper client, and then closes the connection before the reply arrives. The client
     * reports a lost connection, and connects again.
     *
     * @return cancels the fault when it is healed, unless a reply was already lost
     */
    @Incubating
    public Fault loseReplyAfterCommit(long session) {
        checkSession(session);
        Interference loss = Interference.breakAtNext(Interference.Message.WRITE_REPLY);
        return inject(
                "loseReplyAfterCommit(" + session + ")",
                () -> {
                    zooKeeperInterferences.add(session, loss);
                    onLoop(() -> {}).run();
                },
                () -> zooKeeperInterferences.remove(session, loss));
    }

    /**
     * Delays what a ZooKeeper client sends, also its signs of life. Events reach it without a delay.
     *
     * @param by not negative; simultaneous delays add up
     */
    @Incubating
    public Fault delay(long session, Duration by) {
        checkSession(session);
        checkDelay(by);
        return inject(
                "delay(" + session + ", " + BackendText.format(by) + ")",
                onLoop(() -> environment().controls().delay(session, by)),
                onLoop(() -> environment().controls().delay(session, by.negated())));
    }

    private void checkSession(long session) {
        if (!ensemble().hasSession(session)) {
            throw new IllegalArgumentException(
                    "there is no session " + session + "; pass the id that the client has now");
        }
    }

    // ---- disks

    /**
     * Makes the next fsync of a member fail. The member then halts, because the content of its disk is unknown. The
     * others continue. The fault has no effect before that fsync.
     *
     * @return the fault. Healing it repairs the disk, and restarts the member if it has halted
     */
    public Fault failFsync(int member) {
        checkMember(member);
        DiskFaults disk = environment().disk(member);
        return inject("failFsync(" + member + ")", () -> disk.setFailsForce(true), () -> {
            disk.setFailsForce(false);
            startUnlessRunning(member);
        });
    }

    /**
     * Fills the disk of a member except for the space that the member has reserved. If enough other members have space,
     * the member stops taking part in the ensemble. If it is the leader, it hands over first. If too few members have
     * space, writes that need space fail with {@link io.quorate.BackendUnavailableException} until there is space
     * again. The member notices the full disk at its next check or write.
     *
     * @return the fault. Healing it frees the space, and the member takes part again
     */
    public Fault fillDisk(int member) {
        checkMember(member);
        DiskFaults disk = environment().disk(member);
        return inject("fillDisk(" + member + ")", () -> disk.setFull(true), () -> disk.setFull(false));
    }

    // ---- clocks

    /**
     * Changes the clocks of a member. A jump forward affects its wall clock and the clock that measures its timeouts. A
     * jump back, like the correction of a clock, affects only its wall clock.
     *
     * @param ahead how far the clocks jump forward; negative for a jump back
     * @return the fault. Healing it corrects the wall clock, but does not turn back the clock that measures timeouts
     */
    public Fault skewClock(int member, Duration ahead) {
        checkMember(member);
        return skew(
                "skewClock(" + member + ", " + BackendText.format(ahead) + ")",
                environment().clocks(member),
                ahead);
    }

    /**
     * Makes the clocks of all clients jump. The clients treat a jump forward as elapsed time, as if their machine had
     * woken from sleep. If the clocks jump past the time at which a lease expires, the client loses that lease, unless
     * the client renews its session first. To rule out that renewal, {@linkplain #cut(Quorate) cut} the client before
     * the jump. A jump back has no effect on the clients. Returns when the clients have run the timers that are due.
     *
     * @param ahead how far the clocks jump forward; negative for a jump back
     * @return the fault. Healing it corrects the wall clock, but does not turn back the clock that measures timeouts
     */
    public Fault skewClock(Duration ahead) {
        return skew(
                "skewClock(" + BackendText.format(ahead) + ")", environment().clientClocks(), ahead);
    }

    private Fault skew(String description, Clocks clocks, Duration ahead) {
        return inject(
                description,
                () -> {
                    clocks.jump(ahead);
                    // Run the timers that are due now.
                    onLoop(() -> {}).run();
                },
                () -> clocks.setRight(ahead));
    }

    // ---- all faults

    /** Heals all remaining faults, the latest first. Waits for the recovery in the same way as {@link Fault#heal()}. */
    public void heal() {
        RuntimeException failure = null;
        for (Fault fault = active.pollLast(); fault != null; fault = active.pollLast()) {
            try {
                fault.heal();
            } catch (RuntimeException e) {
                // Heal the other faults nevertheless.
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns one timestamped line for each fault that this test has injected or healed. */
    public List<String> history() {
        return history.lines();
    }
}
