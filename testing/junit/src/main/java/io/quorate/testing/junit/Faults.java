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
 * Injects faults into the ensemble of a test.
 *
 * <p>A method returns when the clients see the direct consequences of the fault, so a test can assert them at once.
 * These are the ones that the method names, and need no timeout to pass. It also waits for the resulting callbacks of
 * the extension's clients, and of each client that a fault has named. It does not wait for a paused client, for tasks
 * and other threads of the application, or for ZooKeeper clients. It gives up a callback that blocks after 1 second,
 * and a silent session after 5 seconds, with a warning. A callback may inject a fault.
 *
 * <p>Most methods return a handle that {@linkplain Fault#heal() heals} the fault. The remaining faults are healed at
 * the end of the test. Several faults may exist at the same time, and their effects add up. The report of a failed test
 * lists all faults with their times.
 *
 * <p>Members have ids from 1 on. A client is a {@link Quorate} from the extension, or one that the test has opened on a
 * {@linkplain EmbeddedEnsemble#backend() backend} of the ensemble. All clients share the process and reach all members.
 * Only {@link #cut}, {@link #pause(Quorate)} and {@link #loseReplyAfterCommit(Quorate)} affect their connections.
 *
 * <p>A client of the {@link io.quorate.embedded.ZooKeeperPort} is named by its session id, such as
 * {@code zooKeeper.getSessionId()}.
 *
 * <p>On PostgreSQL, only the methods that take a {@link Quorate} work. The others throw
 * {@link UnsupportedOperationException}.
 *
 * <p>A method throws {@link IllegalArgumentException}, and has no effect, if the member or the client does not exist.
 * Thread-safe.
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
     * Stops the leader like a crash of its process. If there is no leader, waits for one. Returns as {@link #kill}
     * does, without waiting for the election of a new one.
     *
     * @return starts the member again when it is healed; the member then copies the missing data
     * @throws AssertionError if no leader is established within 30 seconds
     */
    public Fault killLeader() {
        return kill("killLeader()", ensemble().awaitLeader());
    }

    /**
     * Stops a member like a crash of its process. Its durable data remains. Returns when it has stopped, and its
     * clients have noticed the loss of their connections. They may have new ones already.
     *
     * @return starts the member again when it is healed; the member then copies the missing data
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
     * Starts a member that has crashed or failed. If it is running, {@linkplain #kill kills} it first. Returns as
     * {@link Fault#heal()} does.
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
     * Divides the members into groups that cannot communicate. As after an unplugged cable, the connections are silent,
     * but stay open. Messages arrive after the partition is healed, unless their connection was closed in the meantime.
     * Returns when no more messages pass. Members and clients notice that only after a timeout.
     *
     * @param groups ids of members, each at most once; the remaining members form one more group
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The method only reads the array.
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
     * Loses all messages from one member to another, but not those in the other direction. Otherwise like
     * {@link #partition}.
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
     * @param by not negative; simultaneous delays add up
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
     * @param by not negative; simultaneous delays add up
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
     * Suspends a member, like a long garbage collection. It processes and sends nothing, while time continues.
     * Afterwards it processes the waiting messages. Returns when it is suspended. Its sessions move to other members at
     * once or after a timeout.
     */
    public Fault pause(int member) {
        checkMember(member);
        return inject(
                "pause(" + member + ")",
                () -> environment().controls().setPaused(member, true),
                () -> environment().controls().setPaused(member, false));
    }

    /**
     * Suspends a client, like a long garbage collection. It sends and receives nothing, and runs no callbacks or
     * timers, while time continues. Afterwards it catches up. This does not stop the test's own threads: calls that
     * need no message, such as {@code isHeld()}, return what the client's code would see after the pause. Returns when
     * no more messages pass. The client keeps its session and its locks until the session times out.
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
     * Ends the session of a client at once, as an operator might. Returns when its leases are not held, its terms are
     * over, the next candidates lead, and the next waiters have its locks. There is nothing to heal: the next operation
     * of the client opens a new session. So a candidate without a rival soon leads again, in a new term.
     *
     * <p>To test a holder that does not know yet, {@linkplain #pause(Quorate) pause} it first. Its leases then claim to
     * be held while another client has the lock, until you heal the pause or their deadlines pass.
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
     * Closes the connections of a client, and prevents new ones until the fault is healed. If that takes longer than
     * the session timeout, the session ends. Returns when the client knows that its session is suspended.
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
     * again and asks for the result. Nothing is visible before that write.
     *
     * @return cancels the fault when it is healed, unless an answer was already lost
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
     * Lets the next fsync of a member fail. The member then halts, because the content of its disk is unknown. The
     * others continue. Nothing is visible before that fsync.
     *
     * @return repairs the disk when it is healed, and restarts the member if it has halted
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
     * Fills the disk of a member up to its reserve. If enough other members have space, the member stands aside, and a
     * leader hands over first. Otherwise, writes that need space fail with
     * {@link io.quorate.BackendUnavailableException} until there is space again. The member notices the full disk at
     * its next check or write.
     *
     * @return frees the space when it is healed; the member then takes part again
     */
    public Fault fillDisk(int member) {
        checkMember(member);
        DiskFaults disk = environment().disk(member);
        return inject("fillDisk(" + member + ")", () -> disk.setFull(true), () -> disk.setFull(false));
    }

    // ---- clocks

    /**
     * Changes the clocks of a member. A jump forward affects its wall clock and the clock that measures silence. A jump
     * back, like the correction of a clock, affects only its wall clock.
     *
     * @param ahead negative for a jump back
     * @return corrects the wall clock when it is healed; the elapsed time keeps the jump
     */
    public Fault skewClock(int member, Duration ahead) {
        checkMember(member);
        return skew(
                "skewClock(" + member + ", " + BackendText.format(ahead) + ")",
                environment().clocks(member),
                ahead);
    }

    /**
     * Changes the clocks of the process in which all clients run. A jump forward counts as elapsed time, as after a
     * suspended machine. So a lease whose deadline has passed is lost until a renewal proves it again. A jump back has
     * no effect on the clients. Returns when the clients have run the timers that are due.
     *
     * @param ahead negative for a jump back
     * @return corrects the wall clock when it is healed; the elapsed time keeps the jump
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

    /** Heals all remaining faults, the latest first. Returns as {@link Fault#heal()} does. */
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

    /** Returns all faults and their ends since the beginning of the test, one line each, with times. */
    public List<String> history() {
        return history.lines();
    }
}
