package io.quorate.embedded.internal.member;

/**
 * Divides the heap of a member among the things that clients can make grow.
 *
 * <p>The state costs several times its own size. At worst a leader keeps, beside the state, the nodes that changed
 * while its disk wrote a part of a snapshot, the parts of all {@link CatchUpTransfers}, and the proposals that wait for
 * slow members, which all connections share. A member without a disk keeps its snapshots and its log instead. A
 * follower that receives a snapshot keeps the former state, the content and the new state. The rest is for requests,
 * connections and the application.
 */
public record HeapBudget(long heapBytes) {

    private static final long MAX_QUEUE_BYTES = 64L << 20;
    private static final long MAX_BATCH_BYTES = 4 << 20;

    /** More than the sessions of one process can have in flight. */
    private static final long MIN_WAITING_REQUESTS = 1 << 17;

    /** Returns how much the entries may take. */
    public long stateBytes() {
        return heapBytes / 8;
    }

    /** Returns the limit for all connections of a ZooKeeper port. One array must be able to hold half of it. */
    public long portBytes() {
        return Math.min(1L << 30, heapBytes / 8);
    }

    /** Returns how much the log may take before its beginning must be replaced by a snapshot. */
    long logBytes() {
        return heapBytes / 16;
    }

    /** Returns how many watches all sessions of the process may have: one for every 4 KiB of heap. */
    public long watches() {
        return heapBytes / 4096;
    }

    /** Returns the size at which a leader ends a batch of proposals. Each connection encodes a copy of it. */
    long batchBytes() {
        return Math.min(MAX_BATCH_BYTES, heapBytes / 256);
    }

    /** Returns how many bytes of records may wait for the disk. It exceeds a leader's uncommitted proposals. */
    long backlogBytes() {
        return Math.min(MAX_QUEUE_BYTES, heapBytes / 8);
    }

    /** Returns how many bytes of proposals may wait for a member that catches up, as in a connection's queue. */
    long heldBackBytes() {
        return Math.min(4 * MAX_QUEUE_BYTES, heapBytes / 8);
    }

    /** Returns how many bytes of snapshots and histories may be on their way to all members together. */
    long transferBytes() {
        return Math.min(MAX_QUEUE_BYTES, heapBytes / 16);
    }

    /**
     * Returns the size of the largest snapshot that a member receives. It holds the content, the new state and the
     * former one.
     */
    long receivedBytes() {
        return Math.max(MAX_BATCH_BYTES, heapBytes / 4);
    }

    /** Returns how many requests of all members may wait at a leader, however small they are. */
    long waitingRequests() {
        return Math.max(MIN_WAITING_REQUESTS, heapBytes / 2048);
    }

    /**
     * Returns how many bytes of writes may wait: at a leader for their turn, for their commit, or at a client for their
     * results.
     */
    public long queueBytes() {
        return Math.min(MAX_QUEUE_BYTES, heapBytes / 16);
    }
}
