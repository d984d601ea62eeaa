package io.quorate.embedded.internal.transport.wire;

/**
 * Counts the written bytes that the other end may not have read yet. The count is never too low, so it limits the bytes
 * in the system's buffers. While frames are in transit, it can be too high.
 *
 * <p>It divides the frames into two groups, and forgets the older group when the other end has read its last frame.
 * Confined to the connection's writing thread.
 */
final class UnreadByteCounter {

    /** The additional space that the system may need for each frame, for its own headers and for encryption. */
    static final int OVERHEAD_BYTES = 2 << 10;

    private long written;
    private long lastOlder;
    private long olderBytes;
    private long newerBytes;

    /** Counts a frame before it is written. */
    void add(long bytes) {
        written++;
        newerBytes += bytes + OVERHEAD_BYTES;
    }

    /**
     * Returns the number of bytes that may be unread.
     *
     * @param read the number of frames that the other end has read. A number above that of the written frames proves
     *     nothing.
     */
    long bytes(long read) {
        if (read > written) {
            return Long.MAX_VALUE;
        }
        while (read >= lastOlder && olderBytes + newerBytes > 0) {
            olderBytes = newerBytes;
            newerBytes = 0;
            lastOlder = written;
        }
        return olderBytes + newerBytes;
    }
}
