package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.EnsembleDirectory;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import io.quorate.embedded.internal.transport.tcp.TcpSettings;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zookeeper.PortServer;
import io.quorate.embedded.internal.zookeeper.PortSettings;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One member, in this process, of an ensemble whose members live in several.
 *
 * <p>{@code Quorate.open("member:quorate.properties")} starts a member, waits for its quorum, and stops it with the
 * client. Use this class if you also need the member's status, readiness or metrics, or want to change the members:
 *
 * <pre>{@code
 * try (EnsembleMember member = EnsembleMember.of(MemberOptions.load(Path.of("quorate.properties"))).start()) {
 *     if (member.awaitServing(Duration.ofMinutes(10))) {
 *         Backend backend = member.backend();
 *         ...
 *     }
 * }
 * }</pre>
 *
 * <p>An application with three instances starts one member in each, and needs no servers. The sessions of this process
 * are served by its own member, which sends what they write to the leader; while fewer than a quorum of the members run
 * and reach each other they wait, as long as they live.
 *
 * <p>The member has a daemon thread for itself and one for its disk, one that accepts connections, one for each member
 * with a smaller id that it connects to, and two for each connection, and one for all ZooKeeper clients; their names
 * begin with {@code quorate-}. Nothing is started before {@link #start()} or the first session. Thread-safe.
 */
public final class EnsembleMember implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);

    /** A connection closes after so many election timeouts of silence. The protocol notices a silent leader sooner. */
    private static final int SILENT_ELECTIONS = 2;

    /** The number of random bits below the time in the incarnation, which identifies this run of the member. */
    private static final int INCARNATION_SHIFT = 20;

    private final MemberOptions config;
    private final SecureRandom random;
    private final long incarnation;
    private final AddressBook addresses;
    private final MemberSupervisor supervisor;
    private final EnsembleDirectory directory;
    private final Host host;
    private final PeerTrust trust;
    private final TcpNetwork network;
    private final MemberManagement management = new MemberManagement();
    private final EnsembleChanges changes;
    private final Optional<ScheduledBackups> backups;
    /**
     * Held while the member acquires or releases anything, so that a stop releases all that a concurrent start has
     * acquired.
     */
    private final ReentrantLock lifecycle = new ReentrantLock();

    private volatile int port;
    private volatile @Nullable PortServer zooKeeperPort;

    /** Creates a member whose clocks, heap and connections are those of the arguments. */
    EnsembleMember(MemberOptions config, Environment environment, Function<TcpSettings, TcpNetwork> networks) {
        this.config = config;
        int id = config.id();
        UUID cluster = clusterId(config.cluster());
        this.random = new SecureRandom();
        // Greater than that of any earlier incarnation, unless the clock was set back, and different from it even then.
        this.incarnation =
                (environment.wallMillis(id).getAsLong() << INCARNATION_SHIFT) | random.nextInt(1 << INCARNATION_SHIFT);
        this.addresses = new AddressBook(config.addresses(), config.invited());
        this.supervisor = new MemberSupervisor(config, addresses, this::network, this::directory, this::backupAlert);
        this.directory = EnsembleDirectory.ofOneMember(
                new DirectoryDisks(config.directory()), config.members().size(), cluster, () -> supervisor.beginsAsNew);
        this.host = new Host(
                "member-" + id,
                config.address(),
                config.common(),
                List.of(id),
                false,
                directory,
                member -> network().endpoint(member),
                environment,
                random,
                supervisor);
        InstantSource clock =
                () -> Instant.ofEpochMilli(environment.wallMillis(id).getAsLong());
        this.backups = config.backups()
                .map(schedule -> new ScheduledBackups(config, schedule, clock, host::newClient, supervisor::isServing));
        this.trust = new PeerTrust(config, random, environment.wallMillis(id));
        this.changes = new EnsembleChanges(
                environment.loggers().getLogger(EnsembleMember.class.getName()),
                config,
                trust,
                supervisor,
                this::network,
                () -> host.newEventLoop("changes of member " + id),
                new MemberAudit(host::newClient),
                MemberAudit.Operator.NONE);
        this.network = networks.apply(new TcpSettings(
                cluster,
                id,
                incarnation,
                config.listenAddress(),
                addresses,
                trust.security,
                config.electionTimeout().multipliedBy(SILENT_ELECTIONS),
                () -> supervisor.bootstrapStatus,
                random,
                environment.monotonicNanos(id),
                host.driving(),
                environment.heapBytes(id),
                new MemberCommands(config, supervisor, changes)));
    }

    private TcpNetwork network() {
        return network;
    }

    private EnsembleDirectory directory() {
        return directory;
    }

    private Optional<String> backupAlert() {
        return backups.flatMap(ScheduledBackups::alert);
    }

    /**
     * Returns a member; it is not started, and nothing is read, created or opened before.
     *
     * @throws IllegalArgumentException if the options schedule backups, and {@code quorate-backup} is missing
     */
    public static EnsembleMember of(MemberOptions config) {
        return new EnsembleMember(config, Environment.PLAIN, TcpNetwork::new);
    }

    /** Derives the cluster's id from its name, so that the members need not agree on an id first. */
    static UUID clusterId(String name) {
        return UUID.nameUUIDFromBytes(("quorate cluster " + name).getBytes(StandardCharsets.UTF_8));
    }

    // ---- life

    /**
     * Starts the member and returns as soon as it takes part, or waits for the others to begin a new cluster with it.
     * It does not wait for a leader: that needs other members, which may be started after this one; see
     * {@link #awaitServing}. A member that failed to start is closed; to try again, create another one.
     *
     * @return this
     * @throws IllegalArgumentException if the member would be reachable from other machines, and neither mutual TLS
     *     protects it nor the configuration says that this is accepted; nothing was opened
     * @throws DataDirectoryException if the directory cannot be used
     * @throws BackendUnavailableException if the port cannot be opened, or a file of the configuration cannot be used,
     *     or the directory was not recovered within {@link MemberOptions#startTimeout()}, or the thread was interrupted
     *     (it still is then), or another one closed the member meanwhile
     * @throws IllegalStateException if the member was started or closed before
     */
    public EnsembleMember start() {
        host.checkOpen();
        if (!host.begin()) {
            throw new IllegalStateException("this member was started before");
        }
        try {
            begin();
            // This thread would only wait for the recovery, so it loads the classes that a failover needs.
            WarmUp.run();
            host.awaitStarted(
                    () -> "the directory was not recovered within " + BackendText.format(config.startTimeout()) + ": "
                            + status() + "; the member is closed. Look at its disk, then create another one");
            return this;
        } catch (RuntimeException | Error e) {
            // The JVM throws an error if it cannot start a thread. The member must then release all that it has opened.
            close();
            throw e;
        }
    }

    private void begin() {
        lifecycle.lock();
        try {
            acquire();
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Opens all that the member needs, and starts it. If this fails, the caller stops the member, which releases what
     * was opened.
     */
    private void acquire() {
        checkNotClosed();
        trust.open();
        checkNotClosed();
        boolean isEmpty = openDirectory();
        addresses.beginWith(config.joinsByItself() ? List.of() : directory.initialIds());
        OwnName.await(config, this::checkNotClosed, host::nanos);
        checkNotClosed();
        try {
            port = network.bind();
        } catch (IOException e) {
            throw new BackendUnavailableException(
                    "member " + config.id() + " cannot listen on " + config.listenAddress() + ": "
                            + e.getMessage()
                            + "; end the process that uses the port, or see whether this is the address of member "
                            + config.id()
                            + " and of this machine, and configure another one or bind",
                    e);
        }
        checkNotClosed();
        log.info(
                "member {} of {} of cluster {} listens on {} and keeps its data in {}",
                config.id(),
                config.members().size(),
                config.cluster(),
                new PeerAddress(config.listenAddress().host(), port),
                config.directory());
        // Warn only if the list names the initial voters. Any other list may contain observers.
        int size = config.members().size();
        if (size % 2 == 0 && !config.joinsByItself() && config.namesInitialMembers()) {
            log.warn("{}", EnsembleOptions.whatIsEven(size));
        }
        host.setRemovalDelays(config.zooKeeperOptions().removalDelays());
        config.zooKeeperPort().ifPresent(wanted -> openZooKeeperPort("port " + wanted));
        config.zooKeeperTlsAddress().ifPresent(this::openZooKeeperPort);
        backups.ifPresent(schedule -> schedule.start(isEmpty));
        host.startLoop();
        host.makeHaltFinal();
        if (isEmpty && config.bootstrap()) {
            boolean mayBegin =
                    config.namesInitialMembers() && directory.initialIds().size() == size;
            supervisor.waitsForOthers(mayBegin);
            askOthers(mayBegin);
            return;
        }
        if (isEmpty) {
            log.info(
                    "member {} finds its directory empty, and may not begin a cluster: it waits for a leader that"
                            + " has the data",
                    config.id());
        } else {
            network.askForGenerations();
        }
        host.startMembers(incarnation);
    }

    /** Returns the host that drives this member. */
    Host host() {
        return host;
    }

    private void openZooKeeperPort(String wanted) {
        PortSettings settings = config.zooKeeperOptions().settings();
        PortServer opened = ZooKeeperPort.listen(config, settings, wanted, host, trust, random);
        zooKeeperPort = opened;
        log.info(
                "member {} listens for ZooKeeper clients on {}",
                config.id(),
                ZooKeeperPort.connectString(opened.addresses()));
        if (config.zooKeeperPort().isEmpty() && settings.access().admitsNoTlsClient()) {
            log.warn(
                    "member {} lets no ZooKeeper client use any node:"
                            + " set zookeeper.open.paths or zookeeper.trusted.subjects",
                    config.id());
        }
    }

    private void askOthers(boolean mayBegin) {
        try {
            network.probeAll(mayBegin, bootstrapStatus -> {
                supervisor.beginAs(bootstrapStatus);
                host.startMembers(incarnation);
            });
        } catch (IllegalStateException e) {
            throw new BackendUnavailableException(
                    "member " + config.id() + " cannot ask the others whether it may begin: " + e.getMessage()
                            + "; raise the limit on threads, then create another one",
                    e);
        }
    }

    /**
     * A thread that closes the member waits for the lifecycle lock, and then releases what this thread has acquired.
     */
    private void checkNotClosed() {
        if (host.isClosed()) {
            throw closedMeanwhile();
        }
    }

    private BackendUnavailableException closedMeanwhile() {
        return new BackendUnavailableException(
                "member " + config.id() + " was closed while it started; create another one", null);
    }

    /** Locks and checks the directory; returns whether this member has never taken part with it. */
    private boolean openDirectory() {
        try {
            directory.open();
            directory.checkBelongsTo(clusterId(config.cluster()), config.cluster());
            directory.checkHoldsOnly(config.id());
            addresses.generation().set(directory.generation());
            directory.notePeers(config.cluster(), config.members().values());
            return directory.isUnused(config.id());
        } catch (IOException | RuntimeException e) {
            throw DataDirectoryException.translate(e);
        }
    }

    /**
     * Stops the member gracefully. Its sessions are closed, a leader commits its proposals and hands the leadership
     * over, and all acknowledged writes are on its disk. A member that does not reach a quorum does not wait: the
     * ensemble expires its sessions, and their operations in flight fail. Returns when everything is released, or with
     * a warning in the log if the disk holds it up for longer than {@link MemberOptions#startTimeout()}. A stopped
     * member is closed; to start it again, create another one. Idempotent. An interrupt does not end the wait, and is
     * kept for the caller.
     */
    public void stop() {
        if (!host.markClosed(closedMeanwhile())) {
            return;
        }
        lifecycle.lock();
        try {
            backups.ifPresent(running -> running.stop(config.startTimeout()));
            PortServer clients = zooKeeperPort;
            if (clients != null) {
                clients.close();
            }
            host.close(Member::stop, network::close);
            supervisor.changes.fail(new IllegalStateException("member " + config.id() + " has stopped"));
            management.unregister();
        } finally {
            lifecycle.unlock();
        }
    }

    /** The same as {@link #stop()}. */
    @Override
    public void close() {
        stop();
    }

    // ---- use

    /**
     * Returns a new client, whose sessions are served by this member. Closing it closes its sessions and leaves the
     * member alone. A client may be made before the member is started; its sessions open as soon as there is a leader,
     * or fail after {@link MemberOptions#connectionTimeout()}.
     *
     * @throws IllegalStateException if the member is closed
     */
    public Backend backend() {
        return host.newClient();
    }

    /**
     * Waits until this member serves its sessions: it leads, or follows a leader, and a quorum is with it. Ends early
     * if the member stops.
     *
     * @param timeout how long at most
     * @return whether it does
     * @throws BackendUnavailableException with the cause, as soon as the member has halted
     * @throws IllegalStateException if the member was not started
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public boolean awaitServing(Duration timeout) throws InterruptedException {
        if (!host.isStarted()) {
            throw new IllegalStateException("this member is not started; start it first");
        }
        return supervisor.awaitServing(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /**
     * Returns whether this process should get requests, and whether a rolling update may stop the next one. A member
     * becomes ready when it serves, has all data, and reaches the voters that the leader reaches. It stays ready during
     * an election. It is not ready once it has stopped, halted, been removed, or had no leader for three election
     * timeouts. Never blocks.
     */
    public boolean isReady() {
        return supervisor.isReady();
    }

    /**
     * Returns whether this member has been {@linkplain #isReady() ready}, and has not stopped, halted or been removed
     * since. It stays true without a quorum. Never blocks.
     */
    public boolean hasJoined() {
        return supervisor.hasJoined();
    }

    /** Returns the recent status of this member. Never blocks. */
    @Incubating
    public MemberStatus status() {
        return supervisor.status();
    }

    /**
     * Returns all members with the state that each has last reported to this one, at most an election timeout ago.
     * Never blocks.
     */
    @Incubating
    public BackendView describe() {
        return supervisor.describe();
    }

    /**
     * Shows this member over JMX, as {@link EnsembleMemberMXBean}, until it is stopped. Nothing is shown unless this is
     * called; it may be called before the start.
     *
     * @param server where to register it, such as that of {@code ManagementFactory.getPlatformMBeanServer()}
     * @return the name: {@code io.quorate:type=EnsembleMember,cluster=NAME,member=ID}
     * @throws IllegalStateException if the member is closed, or a member of that id and cluster is registered there
     *     already
     */
    public ObjectName register(MBeanServer server) {
        lifecycle.lock();
        try {
            host.checkOpen();
            return management.register(server, metrics());
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Returns the metrics that {@link #register} shows over JMX, for other monitoring. Each call of their methods
     * returns the present value.
     */
    @Incubating
    public EnsembleMemberMXBean metrics() {
        return new MemberAttributes(config, supervisor, network, () -> backups.flatMap(ScheduledBackups::age));
    }

    // ---- the members of the ensemble

    /**
     * Adds a member to the ensemble while it serves, and returns a future that completes when the new member votes.
     * Start the new member before or after this call, with an empty directory, without {@code bootstrap}, and with the
     * addresses of all members. It first copies everything from the leader.
     *
     * <p>If the ensemble has a member with this id, the others reach it at the new address from now on. To replace a
     * machine, stop the old process, call this, and start the new one. While the member runs, the change is refused
     * unless it answers at the new address.
     *
     * <p>The members change one at a time. The future fails with an {@link IllegalStateException} that says what to do
     * if another new member does not vote yet, if this change would stop the ensemble, or if this member is an observer
     * or was removed. While there is no quorum, it waits.
     *
     * @param id the smallest free one
     * @param address {@code host:port} or {@code [IPv6]:port}; empty if the ensemble or the configurations of all
     *     members have it. With mutual TLS, the certificate of the new member must have this host as an alternative
     *     name, unless the configuration of this member has its identity
     * @throws IllegalArgumentException if the id or the address cannot be used
     * @throws IllegalStateException if this member is closed
     */
    public CompletableFuture<Void> addMemberAsync(int id, String address) {
        return changes.add(MemberChange.Kind.ADD, id, address, "", Requester.ofThisThread());
    }

    /**
     * Adds a member that serves sessions and never votes, and returns a future that completes when the ensemble has
     * recorded this. Use observers for more instances than seven: they do not slow commits, and the loss of any number
     * of them does not stop the ensemble.
     *
     * <p>Otherwise like {@link #addMemberAsync}. To let an observer vote, add it as a member.
     *
     * @param id 1 to 63; leave 1 to 7 to members that vote
     * @param address as in {@link #addMemberAsync}
     * @throws IllegalArgumentException if the id or the address cannot be used
     * @throws IllegalStateException if this member is closed
     */
    public CompletableFuture<Void> addObserverAsync(int id, String address) {
        return changes.add(MemberChange.Kind.OBSERVE, id, address, "", Requester.ofThisThread());
    }

    /**
     * Adds an observer as {@link #addObserverAsync} does, and waits until the ensemble has recorded this.
     *
     * @param timeout how long at most
     * @throws IllegalArgumentException if the id or the address cannot be used
     * @throws IllegalStateException if the ensemble refuses the change, or this member is closed
     * @throws BackendUnavailableException if the ensemble does not record this in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public void addObserver(int id, String address, Duration timeout) throws InterruptedException {
        changes.await(
                addObserverAsync(id, address),
                timeout,
                "observer " + id + " is not recorded yet: check that a majority of the members runs");
    }

    /**
     * Adds a member as {@link #addMemberAsync} does, and waits until it votes.
     *
     * @param timeout how long at most. After that the ensemble may still add the member; remove it if you do not want
     *     that
     * @throws IllegalArgumentException if the id or the address cannot be used
     * @throws IllegalStateException if the ensemble refuses the change, or this member is closed
     * @throws BackendUnavailableException if the member does not vote in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public void addMember(int id, String address, Duration timeout) throws InterruptedException {
        changes.await(
                addMemberAsync(id, address),
                timeout,
                "member " + id + " does not vote yet: start it, and look at its status");
    }

    /**
     * Removes a member from the ensemble while it serves, and returns a future that completes when the others have
     * recorded this. The removed member does not serve any more, and cannot join by itself until you add it again. If
     * it leads, another one takes over first.
     *
     * <p>The members change one at a time, see {@link #addMemberAsync}.
     *
     * @param id another member than this one, which would not learn the result
     * @throws IllegalArgumentException if there is no such member, or it is this one
     * @throws IllegalStateException if this member is closed
     */
    public CompletableFuture<Void> removeMemberAsync(int id) {
        return changes.remove(id, Requester.ofThisThread());
    }

    /**
     * Removes a member as {@link #removeMemberAsync} does, and waits until the others have recorded this.
     *
     * @param timeout how long at most; after that the ensemble may still remove the member
     * @throws IllegalArgumentException if there is no such member, or it is this one
     * @throws IllegalStateException if the ensemble refuses the change, or this member is closed
     * @throws BackendUnavailableException if the ensemble does not record this in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public void removeMember(int id, Duration timeout) throws InterruptedException {
        changes.await(
                removeMemberAsync(id),
                timeout,
                "member " + id + " is not removed yet: check that a majority of the members runs");
    }

    /** Returns the id of the member that leads as far as this one knows; empty if it knows none. Does not block. */
    public OptionalInt leader() {
        int leader = supervisor.known().leader();
        return leader == 0 ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    /**
     * Returns the port on which this member listens, which the system has chosen if the configuration says 0; 0 before
     * the start.
     */
    public int port() {
        return port;
    }

    /**
     * Returns the address for ZooKeeper clients, as they take it: {@code 127.0.0.1:2181}. Empty unless
     * {@link MemberOptions#zooKeeperPort()} or {@link MemberOptions#zooKeeperTlsAddress()} is set and the member is
     * started.
     */
    @Incubating
    public Optional<String> zooKeeperAddress() {
        PortServer clients = zooKeeperPort;
        return clients == null ? Optional.empty() : Optional.of(ZooKeeperPort.connectString(clients.addresses()));
    }

    /**
     * Returns how many connections to this member's port were closed because they had not proved in time to be a
     * member's.
     */
    @Incubating
    public long refusedConnections() {
        return network.refusedConnections();
    }

    @Override
    public String toString() {
        return "EnsembleMember[" + status() + "]";
    }
}
