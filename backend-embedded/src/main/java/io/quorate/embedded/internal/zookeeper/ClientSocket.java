package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.internal.EscapingLogger;
import java.io.EOFException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The socket of a ZooKeeper client, with its buffers. The selector thread of the {@link PortServer} reads from it. The
 * ensemble's loop (<i>the loop</i>), which runs the members, writes to it.
 *
 * <p>The replies of one iteration of the loop are sent together at the beginning of the next one. If the socket takes
 * only a part, the selector reports when it takes more.
 *
 * <p>The connection charges its buffers to an account of the port's {@link MemoryBudget}, which calls {@link #evict} if
 * it has to free that memory.
 */
final class ClientSocket {

    private static final Logger log = EscapingLogger.of(ClientSocket.class);

    /** How long a client may take to close the connection after it was asked to. */
    private static final Duration LINGERING = Duration.ofSeconds(2);

    /** The most bytes of one write. The JDK copies all of them, even if the socket takes only a few. */
    private static final int WRITE_BYTES = 128 << 10;

    /** The estimated heap of an idle connection without TLS. */
    private static final int IDLE_BYTES = 4 << 10;

    private final ServedEnsemble ensemble;
    private final PortResources resources;
    private final MemoryBudget.Account account;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final String address;
    private final int port;
    private final @Nullable TlsChannel tls;

    // Confined to the port's thread.
    private final ClientFrameReader frames;

    // Guarded by this object.
    private long unreadBytes;
    private boolean reading = true;

    // Confined to the ensemble's loop. The flag sending means that a call of send() is scheduled, and outputBytes is
    // the heap of the output that the account is charged with.
    private final RecordOutput output = new RecordOutput();
    private boolean sending;
    private boolean closing;
    private boolean inputEnded;
    private boolean outputEnded;
    private int outputBytes;
    private Runnable onSent = () -> {};

    /**
     * Creates the socket of a client.
     *
     * @param key the registration of the channel, which is read from now on
     * @param engine encrypts the connection; {@code null} for a plain one
     */
    ClientSocket(
            ServedEnsemble ensemble,
            PortSettings settings,
            PortResources resources,
            SocketChannel channel,
            SelectionKey key,
            @Nullable SSLEngine engine)
            throws IOException {
        this.ensemble = ensemble;
        this.frames = new ClientFrameReader(settings.maxRequestBytes());
        this.channel = channel;
        this.key = key;
        InetSocketAddress remote = (InetSocketAddress) channel.getRemoteAddress();
        this.address = remote.getAddress().getHostAddress();
        this.port = remote.getPort();
        this.tls = engine == null ? null : new TlsChannel(channel, engine);
        this.resources = resources;
        this.account = resources.memory().open(address, this::evict);
        account.hold(IDLE_BYTES + (tls == null ? 0 : TlsChannel.HEAP_BYTES));
    }

    MemoryBudget.Account account() {
        return account;
    }

    String address() {
        return address;
    }

    /** Returns whether the client has not begun its TLS handshake. */
    boolean isSilent() {
        return tls != null && tls.isSilent();
    }

    /** Returns the port number of the client's end. */
    int port() {
        return port;
    }

    synchronized boolean isReading() {
        return reading;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    // ---- the port's thread

    /**
     * Reads what has arrived.
     *
     * @param bytes an empty buffer for it
     * @return the frames that are complete now
     * @throws EOFException if the client sends nothing more and waits for no answer
     * @throws MalformedDataException if the client does not speak the protocol
     */
    List<ByteBuffer> read(ByteBuffer bytes) throws IOException {
        int count = tls == null ? channel.read(bytes) : tls.read(bytes);
        if (count < 0 && frames.hasReadWord()) {
            // ZooKeeper's client and netcat end their output after the word, and then read the answer.
            key.interestOpsAnd(~SelectionKey.OP_READ);
            ensemble.submit(this::onEndOfInput);
        } else if (count < 0) {
            throw new EOFException("the client has closed the connection");
        }
        return split(bytes.flip());
    }

    /** Takes bytes of the client, and returns the frames that are complete now. */
    List<ByteBuffer> split(ByteBuffer bytes) {
        int before = frames.heapBytes();
        List<ByteBuffer> complete = frames.read(bytes);
        long arrived = 0;
        for (ByteBuffer frame : complete) {
            arrived += ClientFrameReader.heapBytes(frame);
        }
        account.transit(arrived + frames.heapBytes() - before);
        addUnread(arrived);
        return complete;
    }

    /** Counts the frames that the loop has not taken yet, and reads only while they are within the allowance. */
    private synchronized void addUnread(long bytes) {
        unreadBytes += bytes;
        boolean hasRoom = unreadBytes < resources.memory().allowance();
        if (reading != hasRoom) {
            reading = hasRoom;
            setInterest(SelectionKey.OP_READ, hasRoom);
        }
    }

    // ---- the loop

    /** Releases a frame that {@link #read} has returned. */
    void taken(ByteBuffer frame) {
        account.transit(-ClientFrameReader.heapBytes(frame));
        addUnread(-ClientFrameReader.heapBytes(frame));
    }

    private void evict() {
        close();
        output.clear();
        onSent.run();
    }

    private void chargeOutput() {
        account.transit(output.heapBytes() - outputBytes);
        outputBytes = output.heapBytes();
    }

    RecordOutput output() {
        return output;
    }

    /** Returns what the connection alone proves of the client, which has sent something. */
    Identities identities(PortAccess access) throws IOException {
        return tls == null ? access.identify(address) : access.identify(address, tls.subject());
    }

    /** Sets a task that runs after each write. */
    void onSent(Runnable task) {
        onSent = task;
    }

    /** Schedules sending the output in the next iteration of the loop. */
    void sendSoon() {
        chargeOutput();
        if (!sending) {
            sending = true;
            ensemble.submit(this::send);
        }
    }

    void send() {
        sending = false;
        sendPending();
        chargeOutput();
        onSent.run();
    }

    private void sendPending() {
        try {
            while (output.pending() > 0) {
                ByteBuffer next = output.toSend();
                next.limit(next.position() + Math.min(next.remaining(), WRITE_BYTES));
                int sent = tls == null ? channel.write(next) : tls.write(next);
                output.sent(sent);
                if (sent == 0) {
                    setInterest(SelectionKey.OP_WRITE, true);
                    return;
                }
            }
            if (tls != null && !tls.flush()) {
                setInterest(SelectionKey.OP_WRITE, true);
                return;
            }
            if (closing) {
                endOutput();
            }
        } catch (IOException e) {
            log.debug("the connection of a ZooKeeper client at {} broke", address, e);
            close();
        } catch (RuntimeException | Error e) {
            close();
            log.error("closed the connection of a ZooKeeper client at {}, because sending failed", address, e);
        }
    }

    private void endOutput() throws IOException {
        if (tls != null) {
            tls.end();
        }
        channel.shutdownOutput();
        outputEnded = true;
        if (inputEnded) {
            close();
        } else {
            // If the connection were closed with unread input, a reset could overtake what was sent.
            ensemble.runAfter(LINGERING, closer(new WeakReference<>(this)));
        }
    }

    /** Returns a task that closes the socket. The weak reference lets a closed one be collected before that. */
    private static Runnable closer(WeakReference<ClientSocket> socket) {
        return () -> Optional.ofNullable(socket.get()).ifPresent(ClientSocket::close);
    }

    private void onEndOfInput() {
        inputEnded = true;
        if (outputEnded) {
            close();
        }
    }

    private void setInterest(int operation, boolean value) {
        try {
            if (value) {
                key.interestOpsOr(operation);
                key.selector().wakeup();
            } else {
                key.interestOpsAnd(~operation);
            }
        } catch (CancelledKeyException e) {
            log.debug("a ZooKeeper client at {} has left", address, e);
        }
    }

    /** Logs why the connection is being closed. The port's thread calls this, too. */
    void refuse(MalformedDataException reason) {
        // The cause distinguishes a failed TLS handshake from a bad frame.
        resources
                .limits()
                .warn(
                        reason.getCause() == null ? "frame" : "TLS",
                        "closed the connection of a ZooKeeper client at " + address + ": " + reason.getMessage());
    }

    void closeAfterSending() {
        closing = true;
        sendSoon();
    }

    /** Closes the connection. Idempotent; any thread may call this. */
    void close() {
        account.close();
        try {
            channel.close();
            // The selector keeps the connection and its file until its next selection.
            key.selector().wakeup();
        } catch (IOException e) {
            log.debug("could not close the connection of a ZooKeeper client at {}", address, e);
        }
    }
}
