package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateException;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.EnsembleDirectory;
import io.quorate.embedded.internal.member.EnsembleDisks;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.session.EnsembleControls;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.embedded.internal.zookeeper.PortServer;
import io.quorate.spi.Backend;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs all members of an ensemble in this process. An <i>ensemble</i> is a group of members that each store a copy of
 * Quorate's state. Clients that you open on the same ensemble share their locks:
 *
 * <pre>{@code
 * try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
 *         Quorate quorate = Quorate.open(ensemble.backend())) {
 *     quorate.lock("orders/42").run(lease -> shipOrder(42));
 * }
 * }</pre>
 *
 * <p>To share locks between processes, run an {@link EnsembleMember} in each process instead.
 *
 * <p>This class is thread-safe. One daemon thread runs all members, and each member with a data directory has another
 * thread for its disk. A few more threads process the events of the clients' sessions. While one of your threads waits
 * for an operation, it may process these events too. The ensemble starts no thread until you call {@link #start()} or a
 * client opens a session.
 */
public final class EmbeddedEnsemble implements AutoCloseable {

    private final Logger log;
    private final EnsembleOptions config;
    private final EnsembleMonitor monitor;
    private final MemberHost host;
    private final MemberAudit audit = new MemberAudit(() -> host().newClient());
    /** Held while the members change, because each change chooses an id or stops a member. */
    private final ReentrantLock changing = new ReentrantLock();

    private final AtomicReference<@Nullable ZooKeeperPort> port = new AtomicReference<>();

    /** Creates an ensemble that keeps its data on {@code disks}, or in memory if they are {@code null}. */
    EmbeddedEnsemble(EnsembleOptions config, @Nullable EnsembleDisks disks, Environment.Factory surroundings) {
        Environment environment = surroundings.around(Environment.PLAIN, new Controls());
        this.log = environment.loggers().getLogger(EmbeddedEnsemble.class.getName());
        this.config = config;
        this.monitor = new EnsembleMonitor(config);
        this.host = new MemberHost(
                "ensemble",
                config.address(),
                config,
                config.ids(),
                true,
                disks == null ? null : new EnsembleDirectory(disks, config.members(), UUID::randomUUID, () -> true),
                environment.network(),
                environment,
                // No other process can ask for a session, so passwords must be unique but not secret.
                new SplittableRandom(),
                monitor);
    }

    /**
     * Creates an ensemble that keeps its data in memory. Call {@link #start()} to start it.
     *
     * @param members the number of members, 1 to 7
     * @throws IllegalArgumentException if the number of members is out of range
     */
    public static EmbeddedEnsemble inMemory(int members) {
        return of(EnsembleOptions.builder(members).build());
    }

    /**
     * Creates an ensemble that keeps its data in a directory. The ensemble reads and creates no files until you call
     * {@link #start()}.
     *
     * @param directory the data directory. If it is missing, the ensemble creates it and its parents
     * @param members the number of members, 1 to 7. If the directory was used before, pass the same number as before.
     *     If you have added or removed members since, pass the largest member id
     * @throws IllegalArgumentException if the number of members is out of range
     */
    public static EmbeddedEnsemble durable(Path directory, int members) {
        return of(EnsembleOptions.builder(members).directory(directory).build());
    }

    /** Creates an ensemble with the given options. Call {@link #start()} to start it. */
    public static EmbeddedEnsemble of(EnsembleOptions config) {
        return of(config, (plain, controls) -> plain);
    }

    /**
     * Returns an ensemble in an environment that injects faults; it is not started. For
     * {@code io.quorate.testing.junit} only: the type of the argument is not exported.
     */
    @SuppressWarnings("exports")
    @ForAuthors
    public static EmbeddedEnsemble of(EnsembleOptions config, Environment.Factory surroundings) {
        return new EmbeddedEnsemble(
                config, config.directory().map(DirectoryDisks::new).orElse(null), surroundings);
    }

    // ---- life

    /**
     * Starts all members, and waits until they have read their directories and the ensemble accepts writes. If you call
     * this method again, it only waits until the first start is complete.
     *
     * <p>If the start fails, the ensemble is closed. To try again, create another ensemble.
     *
     * @return this
     * @throws DataDirectoryException if a member cannot use its directory. A full or failed disk causes this exception
     *     only if the remaining members are not a majority
     * @throws BackendUnavailableException if the members elected no leader within
     *     {@link EnsembleOptions#startTimeout()}, if another thread closed the ensemble, or if the calling thread was
     *     interrupted. The thread keeps its interrupt status
     * @throws IllegalStateException if the ensemble was closed before
     */
    public EmbeddedEnsemble start() {
        begin();
        try {
            host.awaitStarted(() -> "no leader was established within " + BackendText.format(config.startTimeout())
                    + " among " + status()
                    + "; the ensemble is closed. Look at what its members logged, then create another one");
            return this;
        } catch (QuorateException e) {
            close();
            throw e;
        }
    }

    /** Starts all members unless they were started, and does not wait. */
    private void begin() {
        host.checkOpen();
        if (host.begin()) {
            int size = config.members();
            log.info(
                    "starting {} member{} {}",
                    size,
                    size == 1 ? "" : "s",
                    config.directory().map(path -> "below " + path).orElse("in memory"));
            if (size % 2 == 0) {
                log.warn("{}", EnsembleOptions.whatIsEven(size));
            }
            host.startMembers();
        }
        // Do this on every call, because an earlier one may have failed to start the thread.
        host.startLoop();
    }

    /**
     * Closes all backends of this ensemble and their sessions, stops the members, and waits for their threads to end.
     * If the ensemble has a data directory, every write that it has confirmed to a client is on disk.
     *
     * <p>Further calls return at once, even while the first call is still running. An interrupt does not make this
     * method return early, and the thread keeps its interrupt status. If a slow disk keeps a member from stopping
     * within {@link EnsembleOptions#startTimeout()}, this method logs a warning and returns. The shutdown then
     * continues in the background.
     */
    @Override
    public void close() {
        if (host.markClosed(new BackendUnavailableException("the ensemble was closed", null))) {
            ZooKeeperPort open = port.get();
            if (open != null) {
                open.close();
            }
            host.close(Member::kill, () -> {});
            monitor.changes.fail(new IllegalStateException("the ensemble was closed"));
        }
    }

    // ---- use

    /**
     * Returns a new backend for this ensemble, which you can pass to {@code Quorate.open}. Closing the backend closes
     * its sessions, but does not stop the ensemble.
     *
     * <p>You may call this method before you start the ensemble. A client that opens a session waits until the members
     * have elected a leader. The attempt fails if that takes longer than {@link EnsembleOptions#connectionTimeout()}.
     *
     * @throws IllegalStateException if the ensemble is closed
     */
    public Backend backend() {
        return host.newClient();
    }

    /** Returns a client that owns this ensemble: it starts with the first session and ends with the client. */
    Backend newOwner() {
        return host.newClient(
                () -> {
                    begin();
                    return monitor.started.handle(
                            (nothing, failure) -> failure == null ? null : DataDirectoryException.translate(failure));
                },
                this::close);
    }

    /**
     * Begins to listen for unmodified ZooKeeper clients, on the loopback interface. Closing the ensemble closes the
     * port. Clients are turned away until the ensemble is started.
     *
     * @param ports the port number of each member, in the order of their ids, 0 for any that is free; none at all if
     *     all may be any
     * @throws IllegalArgumentException if there are more or fewer port numbers than members, or one is out of range
     * @throws IllegalStateException if the ensemble is closed, or has a port that is not closed
     * @throws UncheckedIOException if a port number is in use
     */
    @Incubating
    public ZooKeeperPort openZooKeeperPort(int... ports) {
        return openZooKeeperPort(ZooKeeperPortOptions.defaults(), ports);
    }

    /** Does the same as {@link #openZooKeeperPort(int...)}, with options. */
    @Incubating
    public ZooKeeperPort openZooKeeperPort(ZooKeeperPortOptions options, int... ports) {
        host.checkOpen();
        List<Integer> wanted = ports.length == 0
                ? Collections.nCopies(config.members(), 0)
                : IntStream.of(ports).boxed().toList();
        if (wanted.size() != config.members()) {
            throw new IllegalArgumentException("name a port number for each of the " + config.members()
                    + " members, or none at all, not " + wanted);
        }
        try {
            // Passwords must be secret here: other processes can connect.
            PortServer server = PortServer.open(host, options.settings(), wanted, new SecureRandom());
            ZooKeeperPort opened = new ZooKeeperPort(server, closed -> port.compareAndSet(closed, null));
            if (!port.compareAndSet(null, opened)) {
                server.close();
                throw new IllegalStateException("this ensemble has a ZooKeeper port; use that, or close it first");
            }
            host.setRemovalDelays(options.removalDelays());
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen for ZooKeeper clients on port "
                            + wanted.stream().map(String::valueOf).collect(Collectors.joining(" or ")) + ": "
                            + e.getMessage() + "; end the process that uses it, or choose another port",
                    e);
        }
    }

    /** Returns the recent status of the members, in the order of their ids. Never blocks. */
    @Incubating
    public List<MemberStatus> status() {
        return monitor.members;
    }

    // ---- members

    /**
     * Returns the id of the member that is the leader and accepts writes. The result is empty if there is no such
     * member, or if the ensemble is not started or is closed.
     */
    public OptionalInt leader() {
        if (!host.isStarted() || host.isClosed()) {
            return OptionalInt.empty();
        }
        // A deposed leader may not know it yet, so the newest epoch decides.
        Optional<Member> leader = host.onLoop(() -> host.members().stream()
                .filter(member -> member.takesWrites() && host.isRunning(member.id()))
                .max(Comparator.comparingLong(Member::epoch)));
        return leader.isPresent() ? OptionalInt.of(leader.get().id()) : OptionalInt.empty();
    }

    /**
     * Stops a member gracefully, and returns when it has released its resources. The member's sessions move to other
     * members first. If the member is the leader, it also commits its pending writes and hands the leadership to
     * another member. Clients therefore notice at most a pause. Does nothing if the member is not running.
     *
     * <p>The ensemble works only while more than half of its members run. With fewer members, a client's operations
     * wait until you restart enough members, or until the client's session ends.
     *
     * <p>An interrupt does not make this method return early, and the thread keeps its interrupt status.
     *
     * @param id the member's id, from 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or the member's disk delays the stop
     *     for longer than {@link EnsembleOptions#startTimeout()}
     */
    public void stop(int id) {
        host.end(id, Member::stop);
    }

    /**
     * Stops a member abruptly, as if its process had died, and returns when it has released its resources. Does nothing
     * if the member is not running. In all other respects, this method behaves like {@link #stop(int)}.
     *
     * @param id the member's id, from 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or the member's disk delays the stop
     *     for longer than {@link EnsembleOptions#startTimeout()}
     */
    public void kill(int id) {
        host.end(id, Member::kill);
    }

    /**
     * Restarts a member that was stopped, was killed or has failed. This method returns at once, and the member catches
     * up in the background. Check {@link #status()} to see whether the member could use its directory.
     *
     * @param id the member's id, from 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the member runs, or the ensemble is not started or is closed
     */
    public void start(int id) {
        host.start(id);
    }

    /**
     * Adds a member to the ensemble while clients use it, and waits until the new member has copied the data and become
     * a voting member. The new member gets the smallest free id. When you later reopen a {@linkplain #durable durable}
     * ensemble, pass its largest member id as the number of members.
     *
     * @param timeout the maximum time to wait
     * @return the id of the new member
     * @throws IllegalStateException if the ensemble is not started or is closed, has seven members, or refuses the
     *     change
     * @throws BackendUnavailableException if the new member does not become a voting member in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public int addMember(Duration timeout) throws InterruptedException {
        changing.lockInterruptibly();
        try {
            int id = 1;
            while (monitor.list.members().containsKey(id)) {
                id++;
            }
            if (monitor.list.voters().size() == ZabConfig.MAX_VOTERS) {
                throw new IllegalStateException(
                        "an ensemble in one process has at most " + ZabConfig.MAX_VOTERS + " members");
            }
            host.open(id);
            try {
                change(MemberChange.Kind.ADD, id, timeout);
            } catch (IllegalStateException e) {
                if (!host.isClosed()) {
                    host.end(id, Member::kill);
                }
                throw e;
            }
            return id;
        } finally {
            changing.unlock();
        }
    }

    /**
     * Removes a member from the running ensemble, and stops that member. If the member is the leader, another member
     * takes over first.
     *
     * @param timeout the maximum time to wait
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or refuses the change
     * @throws BackendUnavailableException if the ensemble does not record the removal in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public void removeMember(int id, Duration timeout) throws InterruptedException {
        changing.lockInterruptibly();
        try {
            if (!monitor.list.members().containsKey(id)) {
                throw new IllegalArgumentException("there is no member " + id + "; the members are " + monitor.list);
            }
            change(MemberChange.Kind.REMOVE, id, timeout);
            host.end(id, Member::stop);
        } finally {
            changing.unlock();
        }
    }

    private void change(MemberChange.Kind kind, int id, Duration timeout) throws InterruptedException {
        MemberChange wanted = new MemberChange(kind, id, "", "");
        String text = "the ensemble is asked to " + wanted.describe() + " by " + Requester.ofThisThread();
        CompletableFuture<Void> change = monitor.changes.add(
                ChangeRequests.Request.of(log, text, wanted)
                        .recordedBy(audit.recorder(MemberAudit.Operator.NONE, Requester.ofThisThread())),
                host.newEventLoop("changes of the members"));
        EnsembleChanges.await(
                change, timeout, () -> "the change of member " + id + " is not complete yet: " + status());
    }

    // ---- what tests do

    /** Returns the members of this ensemble, and the loop that drives them. */
    MemberHost host() {
        return host;
    }

    private final class Controls implements EnsembleControls {
        @Override
        public <T> T onLoop(Supplier<T> task) {
            return host.onLoop(task);
        }

        @Override
        public void after(Duration delay, Runnable task) {
            host.runAfter(delay, task);
        }

        @Override
        public List<Member> members() {
            return host.members();
        }

        @Override
        public void setPaused(int member, boolean paused) {
            host.setPaused(member, paused);
        }

        @Override
        public boolean isRunning(int member) {
            return host.isRunning(member);
        }

        @Override
        public EmbeddedBackend newClient() {
            return host.newClient();
        }

        @Override
        public List<ClientSession> sessions() {
            return host.sessions();
        }

        @Override
        public void interfere(long session, @Nullable Interference interference) {
            openPort().interfere(session, interference);
        }

        @Override
        public void delay(long session, Duration change) {
            openPort().delay(session, change);
        }

        private PortServer openPort() {
            ZooKeeperPort open = port.get();
            if (open == null) {
                throw new IllegalStateException("this ensemble has no ZooKeeper port, and so no ZooKeeper clients");
            }
            return open.server();
        }
    }

    /** Returns a line for each member. */
    @Override
    public String toString() {
        return "EmbeddedEnsemble" + status();
    }
}
