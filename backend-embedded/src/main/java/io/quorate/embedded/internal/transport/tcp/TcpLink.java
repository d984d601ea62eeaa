package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.wire.FrameException;
import io.quorate.embedded.internal.transport.wire.Handshake;
import io.quorate.embedded.internal.transport.wire.IncomingBudget;
import io.quorate.embedded.internal.transport.wire.LinkWriter;
import io.quorate.embedded.internal.transport.wire.MessageReader;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.slf4j.Logger;

/**
 * An open connection to another member, with a reading thread, a writing thread, and a bounded buffer for each.
 *
 * <p>Messages to send wait for the {@linkplain LinkWriter writer}. If too many wait and the receiver reads nothing, the
 * connection is closed. Received messages wait for the member. If too many wait, the connection stops reading, which
 * slows down the sender. If an end is silent for too long, the connection is closed. The writer sends keep-alives when
 * there are no messages.
 *
 * <p>The {@linkplain TcpTransport transport} receives all messages in order, and finally one report that the connection
 * has ended. Only the member's thread sends; any thread may abort. After a burst of messages, the reading thread runs
 * the member's loop itself (it <i>helps</i>), which saves waking another thread.
 */
final class TcpLink {

    private static final Logger log = EscapingLogger.of(TcpLink.class);

    private final TcpTransport transport;
    private final TcpSettings settings;
    final long id;
    private final Handshake.Established established;
    private final Socket raw;
    private final MessageReader reader;
    final LinkWriter writer;
    private final long since;
    private final IncomingBudget budget;
    // Guarded by this object: the bytes that wait for the member, and whether calls to the transport have stopped.
    private long incomingWeight;
    private boolean ended;

    /** Whether this end has closed the connection. Then the member ignores its messages. */
    volatile boolean closedHere;

    /** The last status that the other end has sent for monitoring; empty before the first. */
    volatile String report = "";

    // Confined to the reading thread.
    private boolean promisedHelp;

    // Confined to the thread that calls closeIfSilent: the number of the read that was blocked at its last call (0 if
    // none), and for how long that same read has been blocked.
    private long waitingRead;
    private long silentNanos;

    /**
     * Creates a connection without starting its threads. The raw socket, without TLS, can be closed without blocking.
     */
    TcpLink(
            TcpTransport transport,
            TcpSettings settings,
            long id,
            Handshake.Established established,
            Socket raw,
            Socket secured) {
        this.transport = transport;
        this.settings = settings;
        this.id = id;
        this.established = established;
        this.raw = raw;
        this.budget = transport.incoming;
        this.reader = established.messages(budget);
        this.writer = new LinkWriter(
                "the connection of member " + settings.member() + " to member " + member(),
                secured,
                established,
                reader,
                new LinkWriter.Limits(settings.maxOutgoingBytes(), settings.maxSlowBytes(), settings.silence()),
                settings.monotonicNanos(),
                this::closeSocket);
        this.since = settings.now();
    }

    /** Starts the threads. If that fails, ends the connection and returns {@code false}. */
    boolean start(TransportThreads threads) {
        boolean reading = false;
        try {
            threads.start("from-" + member(), this::readAll);
            reading = true;
            threads.start("to-" + member(), writer::writeAll);
            return true;
        } catch (RuntimeException | Error e) {
            log.warn("member {} closed the connection to member {}: {}", settings.member(), member(), e.getMessage());
            abort();
            if (!reading) {
                transport.finished(this);
            }
            return false;
        }
    }

    int member() {
        return established.peer().sender();
    }

    long incarnation() {
        return established.peer().incarnation();
    }

    InetAddress remote() {
        return raw.getInetAddress();
    }

    /** Returns whether the connection has existed for longer than the allowed silence. */
    boolean hasLasted() {
        return settings.now() - since >= settings.silence().toNanos();
    }

    // ---- sending

    /**
     * Sends a message, or ends the connection if the other end does not read.
     *
     * @param flushed whether the caller will soon flush the {@link #writer}
     */
    void send(PeerMessage message, boolean flushed) {
        if (!writer.send(message, flushed)) {
            log.warn(
                    "member {} closed the connection to member {}: the peer is not reading",
                    settings.member(),
                    member());
            abort();
        }
    }

    /** Closes the connection after the queued messages. The transport receives nothing more. */
    void close() {
        closedHere = true;
        silence();
        writer.close();
    }

    /** Ends the connection if it was closed some time ago and the other end has not read the last messages. */
    void abortIfStuck() {
        if (writer.isStuck()) {
            closeSocket();
        }
    }

    /**
     * Ends the connection if one read has waited for longer than the allowed silence. A timeout of the socket would
     * cost two more system calls for each message, and would take a pause of this process for silence.
     *
     * @param nanos the time since the last call, without pauses of this process
     */
    void closeIfSilent(long nanos) {
        long read = established.waitingRead();
        silentNanos = read != 0 && read == waitingRead ? silentNanos + nanos : 0;
        waitingRead = read;
        if (silentNanos > settings.silence().toNanos()) {
            log.debug("member {} closed the {}: the peer is silent", settings.member(), this);
            closeSocket();
        }
    }

    void abort() {
        closeSocket();
        if (silence()) {
            transport.ended(this);
        }
    }

    private void closeSocket() {
        try {
            raw.close();
        } catch (IOException e) {
            log.debug("closing the connection to member {} failed", member(), e);
        }
        writer.abort();
    }

    // ---- receiving

    private void readAll() {
        budget.connectionOpened();
        try {
            while (true) {
                PeerMessage message = reader.read();
                if (message instanceof PeerMessage.Report status) {
                    report = status.text();
                } else if (message != null) {
                    promiseHelp();
                    receive(message);
                }
                // Hand over all messages that arrived together at once.
                if (!reader.hasNext() || isCrowded()) {
                    help();
                    awaitRoom();
                }
            }
        } catch (FrameException e) {
            transport.broken(this, e);
        } catch (IOException | InterruptedException e) {
            log.debug("member {} has lost the connection to member {}: {}", settings.member(), member(), e.toString());
        } catch (RuntimeException | Error e) {
            log.error("member {} closed the connection to member {} after an error", settings.member(), member(), e);
        } finally {
            try {
                budget.connectionEnded();
                reader.dropParts();
                abort();
                help();
            } finally {
                transport.finished(this);
            }
        }
    }

    /** Promises that this thread will process the messages when there are no more to read. */
    private void promiseHelp() {
        if (!promisedHelp) {
            promisedHelp = true;
            settings.loopDriver().promiseHelp();
        }
    }

    private void help() {
        if (promisedHelp) {
            promisedHelp = false;
            settings.loopDriver().helpBriefly();
        }
    }

    private void receive(PeerMessage message) {
        long weight = message.weight();
        synchronized (this) {
            if (!ended) {
                incomingWeight += weight;
                transport.received(this, message, weight);
            }
        }
    }

    private synchronized boolean isCrowded() {
        return incomingWeight > budget.waitingShare();
    }

    /** Waits until the member has processed enough messages. */
    private synchronized void awaitRoom() throws InterruptedException {
        while (!ended && incomingWeight > budget.waitingShare()) {
            wait();
        }
    }

    /** Called when the member takes a message. */
    synchronized void taken(long weight) {
        incomingWeight -= weight;
        if (incomingWeight <= budget.waitingShare()) {
            notifyAll();
        }
    }

    /** Stops passing messages and the end to the transport. Returns whether this call was the first to do so. */
    synchronized boolean silence() {
        boolean first = !ended;
        ended = true;
        notifyAll();
        return first;
    }

    @Override
    public String toString() {
        return "connection " + id + " to member " + member();
    }
}
