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
 * An ensemble whose members live in this process.
 *
 * <pre>{@code
 * try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start()) {
 *     Backend backend = ensemble.backend();
 *     ...
 * }
 * }</pre>
 *
 * <p>One daemon thread drives all members; each durable member has another one for its disk. A few more run the event
 * loops of the sessions, as long as no blocked caller does. Nothing is started before {@link #start()} or the first
 * session. Thread-safe.
 */
public final class EmbeddedEnsemble implements AutoCloseable {

    private final Logger log;
    private final EnsembleOptions config;
    private final EnsembleStatus status;
    private final Host host;
    private final MemberAudit audit = new MemberAudit(() -> host().newClient());
    /** Held while the members change, because each change chooses an id or stops a member. */
    private final ReentrantLock changing = new ReentrantLock();

    private final AtomicReference<@Nullable ZooKeeperPort> port = new AtomicReference<>();

    /** Creates an ensemble that keeps its data on {@code disks}, or in memory if they are {@code null}. */
    EmbeddedEnsemble(EnsembleOptions config, @Nullable EnsembleDisks disks, Environment.Factory surroundings) {
        Environment environment = surroundings.around(Environment.PLAIN, new Controls());
        this.log = environment.loggers().getLogger(EmbeddedEnsemble.class.getName());
        this.config = config;
        this.status = new EnsembleStatus(config);
        this.host = new Host(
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
                status);
    }

    /**
     * Returns an ensemble that keeps its data in memory; it is not started.
     *
     * @param members the number of members, 1 to 7
     * @throws IllegalArgumentException if the number is another one
     */
    public static EmbeddedEnsemble inMemory(int members) {
        return of(EnsembleOptions.builder(members).build());
    }

    /**
     * Returns an ensemble that keeps its data below a directory; it is not started, and nothing is read or created
     * before.
     *
     * @param directory where; it is created if it is absent, with its parents
     * @param members the number of members, 1 to 7; the number that the directory was made with, if it was used before
     * @throws IllegalArgumentException if the number is another one
     */
    public static EmbeddedEnsemble durable(Path directory, int members) {
        return of(EnsembleOptions.builder(members).directory(directory).build());
    }

    /** Returns an ensemble; it is not started. */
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
     * Starts all members and returns as soon as all have read their directories and a write would succeed. Idempotent:
     * if the ensemble runs, it returns as soon as it has served for the first time. An ensemble that failed to start is
     * closed; to try again, create another one.
     *
     * @return this
     * @throws DataDirectoryException if too many members could not use their directories, or one of them for a reason
     *     that an operator must correct; the ensemble is closed then
     * @throws BackendUnavailableException if no leader was established within {@link EnsembleOptions#startTimeout()},
     *     or the thread was interrupted (it still is then), or another one closed the ensemble; the ensemble is closed
     *     then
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
     * Closes all backends of this ensemble with their sessions, then stops the members and joins their threads; what
     * was acknowledged is on their disks, if they have any. Idempotent: further calls return at once, even while the
     * first is under way. An interrupt does not end the wait, and is kept for the caller. If a disk holds a member up
     * for longer than {@link EnsembleOptions#startTimeout()} the method returns with a warning in the log, and the rest
     * ends by itself.
     */
    @Override
    public void close() {
        if (host.markClosed(new BackendUnavailableException("the ensemble was closed", null))) {
            ZooKeeperPort open = port.get();
            if (open != null) {
                open.close();
            }
            host.close(Member::kill, () -> {});
            status.changes.fail(new IllegalStateException("the ensemble was closed"));
        }
    }

    // ---- use

    /**
     * Returns a new client of this ensemble. Closing it closes its sessions and leaves the ensemble alone. A client may
     * be made before the ensemble is started; its sessions open as soon as there is a leader, or fail after
     * {@link EnsembleOptions#connectionTimeout()}.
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
                    return status.started.handle(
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
        return status.members;
    }

    // ---- members

    /**
     * Returns the id of the member that leads and takes writes; empty while there is none, and before the start and
     * after the end of the ensemble.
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
     * Stops a member gracefully, and returns when it has released its resources. Its sessions move to other members
     * first; a leader commits its proposals and hands the leadership over, so that callers notice a pause at most. Does
     * nothing if the member does not run.
     *
     * <p>If those that remain are no quorum, more than half of all members, nothing is served before enough are started
     * again: operations wait for that as long as their sessions live. An interrupt does not end the wait; it is kept
     * for the caller.
     *
     * @param id 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or the member's disk holds it up for
     *     longer than {@link EnsembleOptions#startTimeout()}
     */
    public void stop(int id) {
        host.end(id, Member::stop);
    }

    /**
     * Stops a member abruptly, as if its process had died, and returns when it has released its resources. Does nothing
     * if the member does not run. Otherwise like {@link #stop(int)}.
     *
     * @param id 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or the member's disk holds it up for
     *     longer than {@link EnsembleOptions#startTimeout()}
     */
    public void kill(int id) {
        host.end(id, Member::kill);
    }

    /**
     * Starts a member that was stopped or killed, or failed, and returns at once; the member catches up by itself. Its
     * {@linkplain #status() status} shows whether it could use its directory.
     *
     * @param id 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the member runs, or the ensemble is not started or is closed
     */
    public void start(int id) {
        host.start(id);
    }

    /**
     * Adds a member to the ensemble while clients use it, and waits until it votes. The new member gets the smallest
     * free id. To open a durable ensemble again later, name the largest id that it has then as the number of members.
     *
     * @param timeout how long at most
     * @return the id of the new member
     * @throws IllegalStateException if the ensemble is not started or is closed, has seven members, or refuses the
     *     change
     * @throws BackendUnavailableException if the member does not vote in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public int addMember(Duration timeout) throws InterruptedException {
        changing.lockInterruptibly();
        try {
            int id = 1;
            while (status.list.members().containsKey(id)) {
                id++;
            }
            if (status.list.voters().size() == ZabConfig.MAX_VOTERS) {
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
     * Removes a member from the ensemble while clients use it, and stops it. If it leads, another one takes over first.
     *
     * @param timeout how long at most
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the ensemble is not started or is closed, or refuses the change
     * @throws BackendUnavailableException if the ensemble does not record this in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public void removeMember(int id, Duration timeout) throws InterruptedException {
        changing.lockInterruptibly();
        try {
            if (!status.list.members().containsKey(id)) {
                throw new IllegalArgumentException("there is no member " + id + "; the members are " + status.list);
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
        CompletableFuture<Void> change = status.changes.add(
                ChangeRequests.Request.of(log, text, wanted)
                        .recordedBy(audit.recorder(MemberAudit.Operator.NONE, Requester.ofThisThread())),
                host.newEventLoop("changes of the members"));
        EnsembleChanges.await(
                change, timeout, () -> "the change of member " + id + " is not complete yet: " + status());
    }

    // ---- what tests do

    /** Returns the members of this ensemble, and the loop that drives them. */
    Host host() {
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
