package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.wire.FrameException;
import io.quorate.embedded.internal.transport.wire.Handshake;
import io.quorate.embedded.internal.transport.wire.IncomingBudget;
import io.quorate.embedded.internal.transport.wire.LinkIdentity;
import io.quorate.embedded.internal.transport.wire.Refusal;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.internal.EscapingLogger;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member's TCP connections to the others, for one run of the member.
 *
 * <p>The member with the larger id connects to the other one, so there is one connection between two members. The
 * member's thread calls the methods of {@link Transport}, which return at once. The {@link TcpNetwork}, which owns the
 * listening port, also calls two of them from its own threads: {@link #shutdown} when it closes, and {@link #reconnect}
 * after the shutdown. Other threads add connections. The monitor guards {@code byMember}, {@code lastId},
 * {@code opened} and {@code shut}.
 */
final class TcpTransport implements Transport {

    private static final Logger log = EscapingLogger.of(TcpTransport.class);

    private record Waiting(TcpLink link, Arrival arrival, long weight) {}

    private final TcpSettings settings;
    private final TcpNetwork network;
    final IncomingBudget incoming;
    private final ConcurrentLinkedQueue<Waiting> arrivals = new ConcurrentLinkedQueue<>();
    /** The connections on which the member may send. One stays until the member closes it or has polled its end. */
    private final Map<Long, TcpLink> byId = new ConcurrentHashMap<>();

    // Only the member's thread uses these: whether it will call flush, and the connections on which it has sent since.
    private final Set<TcpLink> gathered = new HashSet<>();
    private boolean gathering;

    /** The connection of the last request. A client waits at its other end, so the member writes to it first. */
    private @Nullable TcpLink asking;

    /** The present connection to each member. One leaves as soon as it ends. */
    private final Map<Integer, TcpLink> byMember = new HashMap<>();
    /** The members to which a thread connects. */
    final Set<Integer> dialled = ConcurrentHashMap.newKeySet();
    /** The connections whose threads have not ended yet. */
    private final Set<TcpLink> unfinished = ConcurrentHashMap.newKeySet();

    private long lastId;
    private boolean opened;
    private boolean shut;

    private volatile Runnable onArrival = () -> {};

    TcpTransport(TcpSettings settings, TcpNetwork network) {
        this.settings = settings;
        this.network = network;
        this.incoming = IncomingBudget.forHeap(settings.heapBytes());
    }

    // ---- called by the member

    @Override
    public void open(Runnable wakeUp) {
        onArrival = wakeUp;
        synchronized (this) {
            if (opened || shut) {
                throw new IllegalStateException("a transport can be opened only once");
            }
            opened = true;
        }
        network.opened(this);
    }

    @Override
    public @Nullable Arrival poll() {
        for (Waiting next = arrivals.poll(); next != null; next = arrivals.poll()) {
            next.link().taken(next.weight());
            if (!next.link().closedHere) {
                if (next.arrival() instanceof Arrival.Disconnected) {
                    byId.remove(next.link().id);
                } else if (next.arrival() instanceof Arrival.Received received
                        && received.message() instanceof PeerMessage.Submit) {
                    asking = next.link();
                }
                return next.arrival();
            }
        }
        return null;
    }

    @Override
    public void send(long connection, PeerMessage message) {
        TcpLink link = byId.get(connection);
        if (link != null) {
            link.send(message, gathering);
            if (gathering) {
                gathered.add(link);
            }
        }
    }

    /** Sends this member's status, for monitoring, to all connected members. */
    void report(PeerMessage.Report report) {
        byId.values().forEach(link -> send(link.id, report));
    }

    @Override
    public long queuedBytes(long connection) {
        TcpLink link = byId.get(connection);
        if (link != null) {
            return link.writer.pendingBytes();
        }
        return unfinished.stream()
                .filter(closed -> closed.id == connection)
                .mapToLong(closed -> closed.writer.pendingBytes())
                .sum();
    }

    @Override
    public void gather() {
        gathering = true;
    }

    @Override
    public void flush() {
        gathering = false;
        if (!gathered.isEmpty()) {
            if (asking != null && gathered.remove(asking)) {
                asking.writer.flush();
            }
            gathered.forEach(link -> link.writer.flush());
            gathered.clear();
        }
    }

    @Override
    public void close(long connection) {
        TcpLink link = byId.remove(connection);
        if (link != null) {
            leave(link);
        }
    }

    private void leave(TcpLink link) {
        synchronized (this) {
            byMember.remove(link.member(), link);
            notifyAll();
        }
        link.close();
    }

    @Override
    public void reconnect() {
        // Other threads connect at their own pace. Only end closed connections whose last messages are not read.
        unfinished.forEach(TcpLink::abortIfStuck);
        limitQueues();
    }

    /** Ends the connections with the longest queues until all queues together are within the limit of one. */
    private void limitQueues() {
        while (true) {
            long total = 0;
            long most = 0;
            TcpLink longest = null;
            for (TcpLink link : unfinished) {
                long bytes = link.writer.ownBytes();
                total += bytes;
                if (bytes > most) {
                    most = bytes;
                    longest = link;
                }
            }
            if (longest == null || total <= settings.maxSlowBytes()) {
                return;
            }
            log.warn(
                    "member {} closed the connection to member {}: too many messages wait for slow members",
                    settings.member(),
                    longest.member());
            longest.abort();
        }
    }

    @Override
    public void learn(MemberList members) {
        network.learn(members);
    }

    @Override
    public void shutdown() {
        List<TcpLink> open;
        synchronized (this) {
            if (shut) {
                return;
            }
            shut = true;
            open = new ArrayList<>(byMember.values());
            notifyAll();
        }
        open.forEach(this::leave);
        byId.clear();
        arrivals.clear();
        network.shutdown(this);
    }

    /** Immediately ends all connections that {@link #shutdown} has closed. */
    void abort() {
        unfinished.forEach(TcpLink::abort);
    }

    /**
     * Ends the connections whose other end is {@linkplain TcpLink#closeIfSilent silent}. Only one thread may call this.
     */
    void closeSilent(long nanos) {
        unfinished.forEach(link -> link.closeIfSilent(nanos));
    }

    long pendingBytes() {
        return byId.values().stream()
                .mapToLong(link -> link.writer.pendingBytes())
                .sum();
    }

    /** Returns whether the transport is shut down and has sent its last messages. */
    synchronized boolean hasLeft() {
        return shut && unfinished.isEmpty();
    }

    /** Breaks all connections. The member learns of each end as usual. */
    void disconnectAll() {
        List<TcpLink> links;
        // Waits for a connection that is being added, because it may belong to a former identity.
        synchronized (this) {
            links = List.copyOf(unfinished);
        }
        links.forEach(TcpLink::abort);
    }

    // ---- called by threads that connect

    /** Returns the last status that each connected member has sent. */
    synchronized Map<Integer, String> reports() {
        return byMember.values().stream().collect(Collectors.toMap(TcpLink::member, link -> link.report));
    }

    synchronized boolean isConnected(int member) {
        return byMember.containsKey(member);
    }

    /**
     * Returns the reason why an authenticated member may not connect, or {@code null}.
     *
     * <p>An existing connection stays, even if the other process is newer. Otherwise a second process with the same id,
     * started by mistake, would displace the member. When a process dies, its connections end at once or after the
     * allowed silence.
     */
    @Nullable
    synchronized Refusal refusal(LinkIdentity peer, InetAddress remote) {
        if (!opened || shut) {
            return Refusal.NOT_READY;
        }
        // An incarnation identifies one run of a process. A later run has a larger one.
        TcpLink present = byMember.get(peer.sender());
        if (present == null) {
            return null;
        } else if (present.incarnation() > peer.incarnation()) {
            return Refusal.OUTDATED;
        }
        // A process that connects again has lost its connection, although this end has not noticed yet.
        boolean same =
                present.incarnation() == peer.incarnation() && present.remote().equals(remote);
        return same ? null : Refusal.DUPLICATE;
    }

    /**
     * Begins to use a connection, unless it is refused or the system has no thread left.
     *
     * @return whether it is in use; otherwise the caller closes the socket
     */
    boolean connected(Handshake.Established established, Socket raw, Socket secured) {
        TcpLink replaced;
        TcpLink link;
        synchronized (this) {
            // This member may have taken another identity since the handshake.
            if (refusal(established.peer(), raw.getInetAddress()) != null
                    || established.identity() != settings.members().identity().current()) {
                return false;
            }
            link = new TcpLink(this, settings, ++lastId, established, raw, secured);
            replaced = byMember.put(link.member(), link);
            byId.put(link.id, link);
            unfinished.add(link);
            // The end of the replaced connection has not been reported yet. Queue it and the new connection under the
            // lock, so that the member learns of the end first, and only once.
            if (replaced != null) {
                replaced.silence();
                reportEnd(replaced);
            }
            arrivals.add(new Waiting(link, new Arrival.Connected(link.member(), link.id), 0));
            notifyAll();
        }
        if (replaced != null) {
            replaced.abort();
        }
        log.debug("member {} has a new {}", settings.member(), link);
        boolean started = link.start(network.threads);
        onArrival.run();
        return started;
    }

    private void reportEnd(TcpLink link) {
        arrivals.add(new Waiting(link, new Arrival.Disconnected(link.member(), link.id), 0));
    }

    /**
     * Waits until this member should connect to another one: there is no connection to it, and earlier ones have sent
     * their last messages. Otherwise the other member would ignore these messages as outdated.
     *
     * @param nanos the minimum time to wait
     * @return {@code false} if the transport was shut down
     */
    synchronized boolean awaitMissing(int member, long nanos) throws InterruptedException {
        long since = settings.now();
        for (long left = nanos; !shut && left > 0; left = nanos - (settings.now() - since)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        while (!shut && (byMember.containsKey(member) || isUnfinished(member))) {
            wait();
        }
        return !shut;
    }

    /** Waits until all connections to a member have ended completely. */
    synchronized void awaitFinished(int member) throws InterruptedException {
        while (isUnfinished(member)) {
            wait();
        }
    }

    private boolean isUnfinished(int member) {
        return unfinished.stream().anyMatch(link -> link.member() == member);
    }

    // ---- called by connections

    /** Called for each message. It counts as waiting until {@link TcpLink#taken}. */
    void received(TcpLink link, PeerMessage message, long weight) {
        arrivals.add(new Waiting(link, new Arrival.Received(link.member(), link.id, message), weight));
        onArrival.run();
    }

    /** Called if the other end broke the protocol. The end of the connection follows. */
    void broken(TcpLink link, FrameException reason) {
        if (link.hasLasted()) {
            network.reasons.forget(link.member());
        }
        if (network.reasons.isNew(link.member(), ConnectionFailures.kind(reason))) {
            log.warn(
                    "member {} closed the connection to member {}: {}",
                    settings.member(),
                    link.member(),
                    reason.getMessage());
        } else {
            log.debug("member {} closed the {}: {}", settings.member(), link, reason.getMessage());
        }
    }

    /** Called when a connection ends, unless this end has closed it. */
    void ended(TcpLink link) {
        synchronized (this) {
            if (byMember.remove(link.member(), link)) {
                reportEnd(link);
            }
            notifyAll();
        }
        onArrival.run();
    }

    /** Called once, when the reading thread of a connection ends or could not start. */
    synchronized void finished(TcpLink link) {
        unfinished.remove(link);
        notifyAll();
    }
}
