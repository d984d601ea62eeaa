package io.quorate.embedded.internal.transport.wire;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that all connections of a member share for received data, however many members there are. Thread-safe. */
public final class IncomingBudget {

    /**
     * A message of this size always passes, so that the long messages of others cannot end a connection with ordinary
     * traffic.
     */
    static final int ORDINARY_BYTES = 2 * FrameFormat.PART_BYTES;

    /** The number of connections that can have their full limit at the same time. */
    private static final int FULL_SHARES = 2;

    /** A connection stops reading when more bytes than this wait for the member. */
    private static final long MAX_INCOMING_BYTES = 16L << 20;

    /** Even a small heap must have room for the longest proposal and the longest request. */
    private static final long MIN_PARTIAL_BYTES = 12L << 20;

    private final long maxWaitingBytes;
    private final long maxPartialBytes;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong partialBytes = new AtomicLong();

    /**
     * Creates a budget without connections.
     *
     * @param maxWaitingBytes the limit of one connection for complete messages that wait for the member
     * @param maxPartialBytes the limit of all connections for messages whose last part has not arrived
     */
    IncomingBudget(long maxWaitingBytes, long maxPartialBytes) {
        this.maxWaitingBytes = maxWaitingBytes;
        this.maxPartialBytes = maxPartialBytes;
    }

    /** Returns the budget of a process with this maximum heap. */
    public static IncomingBudget forHeap(long heapBytes) {
        long partialBytes = Math.max(MIN_PARTIAL_BYTES, Math.min(FrameFormat.MAX_MESSAGE_BYTES, heapBytes / 16));
        return new IncomingBudget(Math.min(MAX_INCOMING_BYTES, heapBytes / 16), partialBytes);
    }

    public void connectionOpened() {
        connections.incrementAndGet();
    }

    public void connectionEnded() {
        connections.decrementAndGet();
    }

    /** Returns how many bytes of complete messages each connection may hold now. */
    public long waitingShare() {
        return FULL_SHARES * maxWaitingBytes / Math.max(FULL_SHARES, connections.get());
    }

    /**
     * Counts another part of a message that has {@code held} bytes so far. Returns {@code false} and counts nothing if
     * it does not fit.
     */
    boolean takePart(long held, int bytes) {
        if (partialBytes.addAndGet(bytes) > maxPartialBytes && held + bytes > ORDINARY_BYTES) {
            releaseParts(bytes);
            return false;
        }
        return true;
    }

    void releaseParts(long bytes) {
        partialBytes.addAndGet(-bytes);
    }

    long maxPartialBytes() {
        return maxPartialBytes;
    }
}
