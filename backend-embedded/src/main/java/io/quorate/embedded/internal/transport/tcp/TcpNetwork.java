package io.quorate.embedded.internal.transport.tcp;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.Network;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.security.PeerCertificate;
import io.quorate.embedded.internal.transport.security.PeerSecurity;
import io.quorate.embedded.internal.transport.wire.Handshake;
import io.quorate.embedded.internal.transport.wire.LinkIdentity;
import io.quorate.embedded.internal.transport.wire.Refusal;
import io.quorate.embedded.internal.transport.wire.RefusedException;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.internal.EscapingLogger;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member's port, and its connections to the ports of the others, for all runs of the member in this process.
 *
 * <p>One thread accepts connections. Each handshake has a thread of its own, of which there are at most
 * {@link TcpSettings#MAX_HANDSHAKES}. Only an authenticated connection reaches a {@link TcpTransport}. For each member
 * with a smaller id, another thread connects to it. These threads run until the port is closed. If the system has no
 * threads or file descriptors left, they try again.
 *
 * <p>Between connections, the accepting thread <i>sweeps</i>: it enforces time limits and starts periodic checks. The
 * times of the sweeps and checks are confined to it. Thread-safe, but call {@link #bind} once, and not during
 * {@link #close}.
 */
public final class TcpNetwork implements Network, Closeable {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);

    private static final int BACKLOG = 128;
    private static final int SWEEP_MILLIS = 100;
    private static final int MAX_SWEEP_MILLIS = 1_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CLOSE_MILLIS = 2_000;

    private final TcpSettings settings;
    private final Handshake handshake;
    final TransportThreads threads;
    private final PendingHandshakes pending;
    /** Connections that have sent a valid greeting. So clients that send garbage cannot displace them. */
    private final PendingHandshakes greeted;

    final Dialer dialer;
    final UnknownPeers notices;
    private final UnknownPeers ofOtherClusters;
    private final AddressProbes addressProbes;
    final ConnectionFailures reasons = new ConnectionFailures();
    private final ConnectionRate rate;
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong lastWarning;
    private final CertificateExpiryAlert certificateExpiry;
    private final NameLookups names;
    /** The members that were asked for their generation at the start; null once those of the log are asked too. */
    private final AtomicReference<@Nullable List<Integer>> askedAtStart = new AtomicReference<>();

    private long lastSweep;
    private long lastRecheck;
    private int sweepMillis = SWEEP_MILLIS;
    /** Set while this member decides whether to begin a new cluster. */
    private volatile @Nullable ClusterStart start;

    private volatile @Nullable TcpTransport transport;
    /** The transports of earlier runs that are still sending their last messages. */
    private final Set<TcpTransport> leaving = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;
    private @Nullable ServerSocket server;

    /** Creates a port without opening it. */
    public TcpNetwork(TcpSettings settings) {
        this(settings, TransportThreads::plain);
    }

    /** Creates a port without opening it. The factory creates its threads, which the port names and makes daemons. */
    public TcpNetwork(TcpSettings settings, ThreadFactory factory) {
        this.settings = settings;
        this.handshake = new Handshake(
                settings.self(this::bootstrapStatus), settings.security().key(), settings.random());
        this.threads = new TransportThreads(settings.member(), factory);
        this.pending = new PendingHandshakes(TcpSettings.MAX_HANDSHAKES);
        this.rate = new ConnectionRate(
                TcpSettings.STRANGER_RATE, TcpSettings.ALL_STRANGERS_RATE, TcpSettings.MEMBER_RATE, settings.now());
        this.greeted = new PendingHandshakes(TcpSettings.MAX_HANDSHAKES);
        this.dialer = new Dialer(settings, handshake, reasons, rate::trust);
        this.notices = UnknownPeers.withOtherMembers(settings);
        this.ofOtherClusters = UnknownPeers.withOtherIdentity(settings);
        this.addressProbes = new AddressProbes(settings, this);
        this.certificateExpiry = new CertificateExpiryAlert(settings, this);
        this.names = new NameLookups(settings, threads, rate);
        this.lastSweep = settings.now();
        this.lastRecheck = lastSweep;
        this.lastWarning = new AtomicLong(settings.now() - TimeUnit.DAYS.toNanos(1));
    }

    /**
     * Opens the port and accepts connections.
     *
     * @return the port, which the system may have chosen
     * @throws IOException if it cannot be opened, or the system has no thread left
     */
    public int bind() throws IOException {
        settings.members().all().values().forEach(member -> member.literal().ifPresent(rate::trust));
        ServerSocket socket = new ServerSocket();
        boolean accepting = false;
        try {
            socket.setReuseAddress(true);
            socket.bind(settings.bind().toBind(), BACKLOG);

            threads.start("accept", () -> acceptAll(socket));
            accepting = true;
        } catch (IllegalStateException e) {
            throw new IOException(printable(String.valueOf(e.getMessage())), e);
        } finally {
            if (!accepting) {
                socket.close();
            }
        }
        server = socket;
        return socket.getLocalPort();
    }

    @Override
    public Transport endpoint(int member) {
        if (member != settings.member()) {
            throw new IllegalArgumentException(
                    "this port belongs to member " + settings.member() + ", not to " + member);
        }
        return new TcpTransport(settings, this);
    }

    /** Returns the number of connections that were closed without authentication. */
    public long refusedConnections() {
        return refused.get();
    }

    /** Returns the configuration mistakes that currently prevent connections to other members. */
    public Optional<String> alert() {
        return closed ? Optional.empty() : reasons.misconfigurations(member -> !isConnected(member));
    }

    /**
     * Returns alerts about wrong addresses in the log, and about processes that have other members or another identity.
     */
    public List<String> memberAlerts() {
        ClusterStart deciding = start;
        Optional<String> others = deciding == null ? notices.alert(member -> !isConnected(member)) : deciding.alert();
        return closed
                ? List.of()
                : Stream.of(others, ofOtherClusters.alert(any -> true), addressProbes.alert())
                        .flatMap(Optional::stream)
                        .toList();
    }

    /** Returns the members that answer while this one decides whether to begin a new cluster. */
    public Set<Integer> answeringAtStart() {
        ClusterStart deciding = start;
        return deciding == null ? Set.of() : deciding.answering();
    }

    /** Returns the failures of connections that keep this member from beginning a new cluster. */
    public Optional<String> failuresAtStart() {
        ClusterStart deciding = start;
        return deciding == null ? Optional.empty() : deciding.lastingFailures();
    }

    /** Returns whether a process with another identity has answered at the address of a member. */
    public boolean hasMetOtherCluster() {
        return !reasons.withOtherCluster().isEmpty();
    }

    boolean isClosed() {
        return closed;
    }

    boolean hasHandshakeOlderThan(long time) {
        return pending.hasOlderThan(time) || greeted.hasOlderThan(time);
    }

    private BootstrapStatus bootstrapStatus() {
        ClusterStart deciding = start;
        return deciding == null ? settings.bootstrapStatus().get() : deciding.bootstrapStatus();
    }

    boolean isConnected(int member) {
        TcpTransport present = transport;
        return present != null && present.isConnected(member);
    }

    /** Returns a warning about certificates that expire soon or have expired. */
    public Optional<String> expiringCertificates() {
        return certificateExpiry.alert();
    }

    /** Returns how often others have refused this member because another process with its id is connected. */
    public long refusedAsTwin() {
        return reasons.refusedAsTwin.get();
    }

    /** Returns the last failures of connections to other members, except for configuration mistakes. */
    public Optional<String> failures() {
        return reasons.failures();
    }

    /** Returns the number of bytes in the queues to other members. */
    public long pendingBytes() {
        TcpTransport present = transport;
        return present == null ? 0 : present.pendingBytes();
    }

    /** Sends this member's status to all connected members that can read it. Only the member's thread calls this. */
    public void report(String text) {
        TcpTransport present = transport;
        if (present != null) {
            present.report(new PeerMessage.Report(text));
        }
    }

    /** Returns the last report of each connected member whose release sends any; an empty text before the first. */
    public Map<Integer, String> reports() {
        TcpTransport present = transport;
        return present == null ? Map.of() : present.reports();
    }

    // ---- accepting

    private void acceptAll(ServerSocket socket) {
        while (!closed) {
            try {
                sweepMillis = nextSweepMillis();
                socket.setSoTimeout(sweepMillis);
                accepted(socket.accept());
            } catch (SocketTimeoutException e) {
                // Check the time limits below.
            } catch (IOException | RuntimeException | Error e) {
                onAcceptFailure(e);
            }
            sweep();
        }
    }

    /** While all members are connected, a sweep only has to find a connection that has been silent for seconds. */
    private int nextSweepMillis() {
        for (int member : settings.members().all().keySet()) {
            if (member != settings.member() && !isConnected(member)) {
                return SWEEP_MILLIS;
            }
        }
        return (int) Math.max(
                SWEEP_MILLIS, Math.min(MAX_SWEEP_MILLIS, settings.silence().toMillis() / 8));
    }

    private void onAcceptFailure(Throwable e) {
        if (!closed) {
            // Most likely there is no file descriptor left. Connections that end will release some.
            try {
                warn("member {} cannot accept connections: {}", e);
            } catch (RuntimeException | Error again) {
                // There is not even memory for the report. This thread must continue.
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void sweep() {
        try {
            pending.expire(settings.now());
            greeted.expire(settings.now());
            dialer.pending.expire(settings.now());
            closeSilent();
            leaving.forEach(TcpTransport::reconnect);
            leaving.removeIf(TcpTransport::hasLeft);
            startDialling();
            GenerationProbes.start(this, settings.members().generation().takeClaimants());
            long now = settings.now();
            recheckOtherClusters(now);
            names.startIfDue(now);
            addressProbes.startIfDue(now);
            certificateExpiry.startIfDue(now);
        } catch (RuntimeException | Error e) {
            onAcceptFailure(e);
        }
    }

    /** Asks again where another cluster has answered, so that its alert ends. Smaller ids are dialled in any case. */
    private void recheckOtherClusters(long now) {
        if (now - lastRecheck >= settings.silence().toNanos() && threads.count("generation") == 0) {
            lastRecheck = now;
            GenerationProbes.start(
                    this,
                    reasons.withOtherCluster().stream()
                            .filter(member -> member > settings.member())
                            .toList());
        }
    }

    /** Ends silent connections. At most two intervals count, because this process may have been paused. */
    private void closeSilent() {
        long now = settings.now();
        long nanos = Math.min(now - lastSweep, TimeUnit.MILLISECONDS.toNanos(2L * sweepMillis));
        lastSweep = now;
        TcpTransport present = transport;
        if (present != null) {
            present.closeSilent(nanos);
        }
    }

    private void accepted(Socket socket) {
        boolean taken = false;
        try {
            if (!closed && rate.allows(socket.getInetAddress(), settings.now())) {
                if (pending.add(socket, settings.now())) {
                    warn(
                            "member {} closed a connection: {}",
                            "the limit is " + TcpSettings.MAX_HANDSHAKES + " handshakes at a time");
                }
                threads.startBounded("handshake", 2 * TcpSettings.MAX_HANDSHAKES, () -> greet(socket));
                taken = true;
            } else if (!closed) {
                warn(
                        "member {} refused a connection: {}",
                        socket.getInetAddress().getHostAddress() + " is over the limit of new connections a second");
            }
        } catch (IllegalStateException e) {
            // Too many handshakes are in progress, or the system has no thread left.
            warn("member {} refused a connection: {}", e);
        } finally {
            if (!taken) {
                refuse(socket);
            }
        }
    }

    private void refuse(Socket socket) {
        refused.incrementAndGet();
        pending.remove(socket);
        try {
            // Reset the connection, so that thousands of refused ones do not fill the system's tables.
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            log.debug("member {} refused a connection that had already ended", settings.member(), e);
        }
        PendingHandshakes.close(socket);
    }

    private void greet(Socket socket) {
        boolean used = false;
        Handshake.Established established = null;
        try {
            Dialer.prepare(socket);
            PeerSecurity.Secured secured = settings.security().secure(socket, true);
            established = handshake.accept(
                    secured.socket().getInputStream(),
                    Dialer.buffered(secured.socket()),
                    secured.certified(),
                    () -> pending.move(socket, greeted),
                    peer -> refusal(peer, socket, secured));
            if (established != null) {
                switch (established.purpose()) {
                    case CHANGE -> perform(established, socket, secured);
                    case NOTICE -> takeNotice(established.peer(), secured);
                    default -> used = use(established, socket, secured.socket());
                }
            }
        } catch (IOException e) {
            boolean ended = established == null && !pending.remove(socket) && !greeted.remove(socket);
            reportRefused(socket, ended ? new IOException("its handshake was too slow, or too many were waiting") : e);
        } catch (RuntimeException | Error e) {
            log.error("member {} closed a connection after an error", settings.member(), e);
        } finally {
            pending.remove(socket);
            greeted.remove(socket);
            if (!used) {
                PendingHandshakes.close(socket);
            }
        }
    }

    private void takeNotice(LinkIdentity peer, PeerSecurity.Secured secured) {
        PeerCertificate shown = secured.certificate();
        if (shown == null || shown.forMembers()) {
            notices.add(peer.sender(), secured.describe(peer.sender()));
            if (transport != null && secured.certified().test(peer.sender())) {
                addressProbes.admitIfOnlySource(peer.sender());
            }
        }
    }

    /** Carries out the command of another process, and answers it. */
    private void perform(Handshake.Established established, Socket socket, PeerSecurity.Secured secured)
            throws IOException {
        String command = established.receive(Handshake.COMMAND);
        int member = established.peer().sender();
        String caller = "a command over the network as " + secured.describe(member);
        Optional<String> objection = addressProbes.checkCaller(member, secured);
        objection.ifPresent(why -> warn("member {} refused to change the members: {}", caller + ": " + why));
        if (greeted.remove(socket)) {
            String failure = objection
                    .map(why -> why + ". Use the configuration of a member that runs")
                    .orElseGet(() -> settings.commands().perform(command, member, caller));
            established.send(Handshake.RESULT, failure);
        }
    }

    private void reportRefused(Socket socket, IOException e) {
        if (e instanceof RefusedException refusal) {
            if (refusal.refusal() == Refusal.NOT_READY) {
                return;
            }
            if (refusal.refusal() == Refusal.UNKNOWN_MEMBER
                    && settings.members().isInvited(refusal.member())) {
                // A new observer connects while it asks to be added.
                refused.incrementAndGet();
                return;
            }
            // Any client can claim to be a member, so ignore the claim while the real member is connected.
            int member = refusal.member();
            if (refusal.refusal() == Refusal.IDENTITY) {
                // An old machine may also return beside the member that has its id now.
                ofOtherClusters.add(
                        member,
                        "member " + member + " at " + socket.getInetAddress().getHostAddress());
            } else if (transport != null
                    && member != settings.member()
                    && settings.members().all().containsKey(member)
                    && !isConnected(member)) {
                reasons.obstructs(member, String.valueOf(e.getMessage()));
            }
        }
        if (!closed) {
            refused.incrementAndGet();
            warn("member {} has closed a connection from " + socket.getRemoteSocketAddress() + ": {}", e);
        }
    }

    private @Nullable Refusal refusal(LinkIdentity peer, Socket socket, PeerSecurity.Secured secured) {
        TcpTransport present = transport;
        Refusal refusal = present == null ? Refusal.NOT_READY : present.refusal(peer, socket.getInetAddress());
        if (refusal != null) {
            return refusal;
        }
        Optional<String> objection = addressProbes.checkCaller(peer.sender(), secured);
        objection.ifPresent(why -> warn("member {} refused a connection: {}", why));
        return objection.isPresent() ? Refusal.CERTIFICATE : null;
    }

    /** Begins to use a connection, unless its handshake took too long. */
    private boolean use(Handshake.Established established, Socket socket, Socket secured) throws IOException {
        TcpTransport present = transport;
        if (!greeted.remove(socket) || present == null) {
            return false;
        }
        rate.trust(socket.getInetAddress());
        reasons.isCleared(established.peer().sender());
        return present.connected(established, socket, secured);
    }

    /** Logs a warning that other clients can cause, at most once in ten seconds. */
    private void warn(String format, Throwable e) {
        warn(format, String.valueOf(e.getMessage()));
    }

    private void warn(String format, String reason) {
        long last = lastWarning.get();
        if (settings.now() - last > TimeUnit.SECONDS.toNanos(10) && lastWarning.compareAndSet(last, settings.now())) {
            log.warn(format + " ({} connections refused so far)", settings.member(), reason, refused.get());
        } else {
            log.debug(format, settings.member(), reason);
        }
    }

    // ---- connecting

    void opened(TcpTransport opened) {
        transport = opened;
        startDialling();
    }

    /** Learns the members of a list in the log. The thread that accepts connections begins to connect to new ones. */
    void learn(MemberList list) {
        settings.members().learn(list);
        settings.security().learn(list);
        List<Integer> asked = list.members().isEmpty() ? null : askedAtStart.getAndSet(null);
        if (asked != null) {
            // The survivor of a recovery may be a member that only the log names, and may never call this one.
            GenerationProbes.start(
                    this,
                    list.members().keySet().stream()
                            .filter(id -> id != settings.member() && !asked.contains(id))
                            .toList());
        }
    }

    void shutdown(TcpTransport shut) {
        if (transport == shut) {
            leaving.add(shut);
            transport = null;
        }
    }

    /** Starts a thread that connects to each member with a smaller id. The next sweep retries a failed start. */
    private void startDialling() {
        TcpTransport owner = transport;
        for (int member : settings.members().all().keySet()) {
            if (owner != null && member < settings.member() && owner.dialled.add(member)) {
                try {
                    threads.start("dial-" + member, () -> keepConnected(owner, member));
                } catch (RuntimeException | Error e) {
                    owner.dialled.remove(member);
                    warn("member {} cannot connect to others yet: {}", e);
                }
            }
        }
    }

    private void keepConnected(TcpTransport owner, int member) {
        try {
            // First let the last run of this member send its remaining messages: a new connection ends the old one.
            for (TcpTransport former : leaving) {
                former.awaitFinished(member);
            }
            dialer.keepConnected(owner, member);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            // Mostly a lack of memory. Another thread will try again.
            owner.dialled.remove(member);
        }
    }

    /**
     * Asks all other members whether a member with an empty directory may start as a new one, see {@link ClusterStart}.
     *
     * @param mayBegin whether the configured members can begin a cluster; otherwise this one waits for an established
     *     one
     * @param answer called once, on a thread of this port, which it must not block for long
     * @throws IllegalStateException if the system has no thread left
     */
    public void probeAll(boolean mayBegin, Consumer<BootstrapStatus> answer) {
        ClusterStart deciding = new ClusterStart(settings, this, mayBegin);
        start = deciding;
        threads.start("probe", () -> {
            deciding.decide(answer);
            start = null;
        });
    }

    /**
     * Checks an address before the ensemble records it.
     *
     * @param identity the name that the member's certificate must have; empty for the present one
     * @param answer gets the reason against the address, if there is one, on a thread of this port
     * @throws IllegalStateException if the system has no thread left
     */
    public void checkAddress(int member, PeerAddress address, String identity, Consumer<Optional<String>> answer) {
        threads.start("check", () -> {
            try {
                answer.accept(addressProbes.checkAddress(member, address, identity));
            } catch (RuntimeException | Error e) {
                answer.accept(Optional.of("the address " + address + " could not be checked: " + e));
            }
        });
    }

    /**
     * Lets a task send commands on a thread of this port, unless the last one still runs.
     *
     * @throws IllegalStateException if the system has no thread left
     */
    public void sendCommands(Consumer<CommandCalls> task) {
        if (threads.count("commands") == 0) {
            threads.start("commands", () -> task.accept(new CommandCalls(dialer)));
        }
    }

    /** Asks the other members whether the cluster was recovered, and waits for their answers for a short time. */
    public void askForGenerations() {
        List<Integer> configured = settings.members().all().keySet().stream()
                .filter(id -> id != settings.member())
                .toList();
        askedAtStart.set(configured);
        GenerationProbes.await(this, configured);
    }

    /** Closes the connections to all members. They connect again. */
    public void disconnectAll() {
        TcpTransport present = transport;
        if (present != null) {
            present.disconnectAll();
        }
    }

    // ---- closing

    /** Closes the port and all connections, and waits for the threads. Blocks for a few seconds at most. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            if (server != null) {
                server.close();
            }
        } catch (IOException e) {
            log.debug("closing the port of member {} failed", settings.member(), e);
        }
        pending.closeAll();
        greeted.closeAll();
        dialer.pending.closeAll();
        TcpTransport present = transport;
        if (present != null) {
            present.shutdown();
        }
        // Give the connections a moment to send their last messages, such as a hand-over.
        long limit = settings.now() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS) / 4;
        while (!leaving.stream().allMatch(TcpTransport::hasLeft) && settings.now() - limit < 0) {
            LockSupport.parkNanos(PAUSE_NANOS / 10);
        }
        leaving.forEach(TcpTransport::abort);
        try {
            threads.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
