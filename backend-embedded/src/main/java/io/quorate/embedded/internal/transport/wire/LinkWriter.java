package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the messages of a connection through a bounded queue.
 *
 * <p>Each connection has a thread that writes, and sends a keep-alive when there are no messages. Waking this thread
 * takes longer than writing a short message. Therefore the sending thread {@linkplain #flush writes} a short message
 * itself if this cannot block. Only one thread writes at a time, from the head of the queue, so the order is preserved.
 * Thread-safe, but only one thread may send. The monitor guards the mutable fields, and is never held while writing.
 *
 * <p>The <i>weight</i> of a message is its approximate heap size. Each frame reports how many frames its sender has
 * read. This end therefore knows how many of its bytes may still be in the socket's send buffer, and whether a write
 * could block.
 */
public final class LinkWriter {

    /**
     * The limits at which a connection ends.
     *
     * @param bytes how much may wait for a receiver that reads nothing for the time of {@code silence}
     * @param slowBytes how much may wait for any receiver
     */
    public record Limits(long bytes, long slowBytes, Duration silence) {}

    /** The largest number of messages that wait for one receiver. */
    private static final int MAX_OUTGOING_MESSAGES = 1 << 17;

    private static final Logger log = EscapingLogger.of(LinkWriter.class);

    /** The largest number of messages that the sending thread writes itself. */
    private static final int DIRECT_MESSAGES = 8;

    /** The most bytes that the sending thread writes itself. */
    private static final int DIRECT_BYTES = 8 << 10;

    private final String name;
    private final Socket socket;
    private final MessageWriter writer;
    private final MessageReader reader;
    private final long maxUnreadBytes;
    private final LongSupplier nanos;
    private final long maxBytes;
    private final long maxSlowBytes;
    private final long silenceNanos;
    private final Runnable onFailure;

    private final ArrayDeque<PeerMessage> outgoing = new ArrayDeque<>();
    private long outgoingWeight;

    /** The part of {@link #outgoingWeight} that no other connection shares. */
    private long ownWeight;

    /** The weight of the message that a thread is writing. */
    private long writingWeight;

    // While the queue exceeds maxBytes: the count of written frames, and since when it has not changed.
    private long framesWhenOver;
    private long overSince;
    /** Whether the connection is closed or aborted, so that the queue accepts no more messages. */
    private boolean draining;

    private long drainingSince;

    /** Whether a thread is writing. Only that thread uses {@link #writer}. */
    private boolean writing;

    /** Whether the connection's thread is about to write the queue. */
    private boolean woken;

    /**
     * Creates a writer for a socket, including TLS. Any writing thread may call {@code onFailure}, which closes the
     * connection.
     */
    public LinkWriter(
            String name,
            Socket socket,
            Handshake.Established connection,
            MessageReader reader,
            Limits limits,
            LongSupplier nanos,
            Runnable onFailure) {
        this.name = name;
        this.socket = socket;
        this.writer = new MessageWriter(connection.writer(), reader::framesRead);
        this.reader = reader;
        this.maxUnreadBytes = maxUnreadBytes(socket);
        this.nanos = nanos;
        this.maxBytes = limits.bytes();
        this.maxSlowBytes = limits.slowBytes();
        this.silenceNanos = limits.silence().toNanos();
        this.onFailure = onFailure;
    }

    /** Returns the number of unread bytes up to which the system certainly has space for a direct write. */
    private static long maxUnreadBytes(Socket socket) {
        try {
            return socket.getSendBufferSize()
                    - DIRECT_BYTES
                    - (long) DIRECT_MESSAGES * UnreadByteCounter.OVERHEAD_BYTES;
        } catch (IOException e) {
            // The connection has already ended.
            return -1;
        }
    }

    // ---- sending

    /**
     * Sends a message, unless the connection is being closed.
     *
     * @param flushed whether the caller will soon call {@link #flush}, which may make it unnecessary to wake the
     *     writing thread
     * @return {@code false} if the other end does not read and counts as lost
     */
    public boolean send(PeerMessage message, boolean flushed) {
        long weight = bounded(message);
        synchronized (this) {
            if (draining) {
                return true;
            } else if (weight > 0 && isLost(outgoingWeight + weight)) {
                return false;
            }
            outgoing.add(message);
            enter(message);
            if (!flushed || !isLittle(message)) {
                wakeWriter();
            }
            return true;
        }
    }

    /**
     * Returns the part of the limit that a message uses. A very long proposal does not count. It is in memory anyway,
     * and the receiver could not get it otherwise. Later messages count.
     */
    private long bounded(PeerMessage message) {
        long weight = message.weight();
        return weight > maxBytes ? 0 : weight;
    }

    /**
     * Returns whether the receiver counts as lost with this amount of waiting data: it has read nothing for some time,
     * or is much too slow.
     */
    private boolean isLost(long weight) {
        if (outgoing.size() >= MAX_OUTGOING_MESSAGES || weight > maxSlowBytes) {
            return true;
        }
        if (weight <= maxBytes) {
            framesWhenOver = -1;
            return false;
        }
        long now = nanos.getAsLong();
        long frames = writer.framesWritten();
        if (frames != framesWhenOver) {
            framesWhenOver = frames;
            overSince = now;
        }
        return now - overSince > silenceNanos;
    }

    /** Returns whether the queue is short enough for a direct write. */
    private boolean isLittle(PeerMessage last) {
        return outgoing.size() <= DIRECT_MESSAGES && outgoingWeight <= DIRECT_BYTES && last.weight() <= DIRECT_BYTES;
    }

    private void wakeWriter() {
        woken = true;
        notifyAll();
    }

    /**
     * Sends all queued messages. The calling thread writes them itself if they are short and this cannot block, because
     * the other end has read most of the earlier data.
     */
    public void flush() {
        if (takeTurn()) {
            attempt(this::writeDirectly);
            endTurn();
        }
    }

    /** Returns whether the calling thread must write the queue. Otherwise another thread does. */
    private synchronized boolean takeTurn() {
        if (writing || woken || outgoing.isEmpty()) {
            return false;
        }
        writing = writer.unreadBytes(reader.framesReadThere()) <= maxUnreadBytes;
        if (!writing) {
            wakeWriter();
        }
        return writing;
    }

    private void writeDirectly() throws IOException {
        int room = DIRECT_BYTES;
        for (PeerMessage next = next(); next != null; next = next()) {
            int length = writer.writeShort(next, room);
            if (length < 0) {
                putBack(next);
                break;
            }
            room -= length;
        }
        writer.flush();
    }

    /** Returns the size of the messages that are queued or being written. */
    public synchronized long pendingBytes() {
        return outgoingWeight + writingWeight;
    }

    /** Returns the heap that the queue takes without the records and chunks in it, which other limits cover. */
    public synchronized long ownBytes() {
        return ownWeight;
    }

    // ---- closing

    /** Closes the connection after the queued messages. */
    public synchronized void close() {
        if (!draining) {
            draining = true;
            drainingSince = nanos.getAsLong();
            dropSnapshot();
            wakeWriter();
        }
    }

    /** Drops a queued snapshot, and all later messages, which are useless without it. */
    private void dropSnapshot() {
        long before = outgoing.stream()
                .takeWhile(message -> !(message instanceof PeerMessage.SnapshotChunk))
                .count();
        while (outgoing.size() > before) {
            leave(outgoing.removeLast());
        }
    }

    /** Returns whether the connection was closed longer ago than the allowed silence. */
    public synchronized boolean isStuck() {
        return draining && nanos.getAsLong() - drainingSince > silenceNanos;
    }

    /** Clears the queue, because the socket is closed. */
    public synchronized void abort() {
        draining = true;
        outgoing.clear();
        outgoingWeight = 0;
        ownWeight = 0;
        writingWeight = 0;
        wakeWriter();
    }

    // ---- the connection's thread

    public void writeAll() {
        attempt(() -> {
            while (awaitTurn()) {
                for (PeerMessage next = next(); next != null; next = next()) {
                    writer.write(next, this::nextUrgent);
                }
                writer.flush();
                endTurn();
            }
            // The other end reads everything and then closes. Until then this end must read, too: closing a socket with
            // unread data would discard the data that was sent.
            socket.shutdownOutput();
        });
    }

    /**
     * Waits until this thread should write a message or a keep-alive. Returns {@code false} when the connection ends.
     */
    private boolean awaitTurn() throws IOException, InterruptedException {
        long framesBefore = writer.framesWritten();
        boolean idle;
        synchronized (this) {
            long pause = Math.max(1, silenceNanos / 4);
            long since = nanos.getAsLong();
            for (long left = pause;
                    writing || (outgoing.isEmpty() && !draining && left > 0);
                    left = pause - (nanos.getAsLong() - since)) {
                TimeUnit.NANOSECONDS.timedWait(this, writing ? pause : left);
            }
            idle = outgoing.isEmpty();
            if (idle && draining) {
                return false;
            }
            writing = true;
        }
        // A message that another thread has written meanwhile was a sign of life, too.
        if (idle && writer.framesWritten() == framesBefore) {
            writer.keepAlive();
        }
        return true;
    }

    // ---- writing

    private interface Writing {
        void run() throws IOException, InterruptedException;
    }

    private void attempt(Writing step) {
        try {
            step.run();
            return;
        } catch (IOException e) {
            log.debug("writing to {} failed: {}", name, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            log.error("sending a message on {} failed", name, e);
        }
        onFailure.run();
    }

    /** Lets other threads write, and wakes the connection's thread if messages remain. */
    private synchronized void endTurn() {
        writing = false;
        woken = false;
        if (draining || !outgoing.isEmpty()) {
            wakeWriter();
        }
    }

    private synchronized @Nullable PeerMessage next() {
        PeerMessage next = outgoing.poll();
        if (next != null) {
            leave(next);
        }
        writingWeight = next == null ? 0 : bounded(next);
        return next;
    }

    private synchronized void putBack(PeerMessage message) {
        outgoing.addFirst(message);
        enter(message);
        writingWeight = 0;
    }

    private void enter(PeerMessage message) {
        outgoingWeight += bounded(message);
        ownWeight += unshared(message);
    }

    private void leave(PeerMessage message) {
        outgoingWeight -= bounded(message);
        ownWeight -= unshared(message);
    }

    private static long unshared(PeerMessage message) {
        boolean isReplicated = message instanceof PeerMessage.Protocol || message instanceof PeerMessage.SnapshotChunk;
        // The window of the sessions limits their requests, and those go to one member only.
        return isReplicated || message instanceof PeerMessage.ToLeader ? PeerMessage.OVERHEAD_BYTES : message.weight();
    }

    /** Returns a message that may overtake a snapshot, or {@code null}. */
    private synchronized @Nullable PeerMessage nextUrgent() {
        for (Iterator<PeerMessage> waiting = outgoing.iterator(); waiting.hasNext(); ) {
            PeerMessage message = waiting.next();
            if (message.isUrgent()) {
                waiting.remove();
                leave(message);
                return message;
            }
        }
        return null;
    }
}
