package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.txn.AccessList;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies and events for a ZooKeeper client, in the encoding of ZooKeeper's Jute library, and buffers them
 * until the socket takes them. Each is a <em>frame</em>: its length, followed by its fields. Not thread-safe.
 */
final class RecordOutput {

    private static final int IDLE_BYTES = 512;

    private final int maxBytes;
    // The bytes from the index sent up to the index size wait for the socket.
    private byte[] bytes = new byte[IDLE_BYTES];
    private int sent;
    private int size;

    RecordOutput() {
        this(Integer.MAX_VALUE);
    }

    /** Creates an output that throws a {@link LimitReachedException} instead of growing beyond a size. */
    RecordOutput(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the heap that the waiting bytes take. */
    int heapBytes() {
        return pending() == 0 ? 0 : bytes.length;
    }

    /** Drops all waiting bytes. */
    void clear() {
        sent(pending());
    }

    /** Returns how many bytes wait to be sent. */
    int pending() {
        return size - sent;
    }

    /**
     * Returns the bytes that wait to be sent. They must be {@linkplain #sent reported} before anything else is written.
     */
    ByteBuffer toSend() {
        return ByteBuffer.wrap(bytes, sent, size - sent);
    }

    /** Forgets the first of the bytes that wait. */
    void sent(int count) {
        sent += count;
        if (sent == size) {
            sent = 0;
            size = 0;
            if (bytes.length > 8 * IDLE_BYTES) {
                // An idle connection should take little memory.
                bytes = new byte[IDLE_BYTES];
            }
        } else if (sent > size - sent) {
            // A busy connection may never send everything. This moves fewer bytes than were sent since the last time.
            System.arraycopy(bytes, sent, bytes, 0, size - sent);
            size -= sent;
            sent = 0;
        }
    }

    /** Reserves the length of a frame, and returns the position to pass to {@link #end}. Send nothing in between. */
    int begin() {
        int32(0);
        return size;
    }

    /** Fills in the length of the frame that {@link #begin} started. */
    void end(int begin) {
        int32At(begin - Integer.BYTES, size - begin);
    }

    /** Returns where the next byte will be, as long as nothing is sent. */
    int position() {
        return size;
    }

    /** Drops everything from a position on. */
    void cut(int position) {
        size = position;
    }

    void int32At(int position, int value) {
        ByteBuffer.wrap(bytes).putInt(position, value);
    }

    void int32(int value) {
        int at = reserve(Integer.BYTES);
        int32At(at, value);
    }

    void int64(long value) {
        int at = reserve(Long.BYTES);
        ByteBuffer.wrap(bytes).putLong(at, value);
    }

    void flag(boolean value) {
        int at = reserve(1);
        bytes[at] = (byte) (value ? 1 : 0);
    }

    void buffer(byte @Nullable [] value) {
        int32(value == null ? -1 : value.length);
        if (value != null) {
            raw(value);
        }
    }

    void raw(byte[] value) {
        int at = reserve(value.length);
        System.arraycopy(value, 0, bytes, at, value.length);
    }

    /** Appends everything that another output holds, and empties it. */
    void takeAll(RecordOutput other) {
        int length = other.pending();
        int at = reserve(length);
        System.arraycopy(other.bytes, other.sent, bytes, at, length);
        other.sent(length);
    }

    void text(String value) {
        buffer(value.getBytes(StandardCharsets.UTF_8));
    }

    void texts(List<String> values) {
        int32(values.size());
        values.forEach(this::text);
    }

    void identity(AccessList.Identity identity) {
        text(identity.scheme());
        text(identity.name());
    }

    void access(List<AccessList.Grant> grants) {
        int32(grants.size());
        for (AccessList.Grant grant : grants) {
            int32(grant.permissions());
            identity(grant.to());
        }
    }

    void stat(Stat stat) {
        int64(stat.czxid());
        int64(stat.mzxid());
        int64(stat.ctime());
        int64(stat.mtime());
        int32(stat.version());
        int32(stat.cversion());
        int32(stat.aversion());
        int64(stat.ephemeralOwner());
        int32(stat.dataLength());
        int32(stat.children());
        int64(stat.pzxid());
    }

    private int reserve(int more) {
        if (bytes.length - size < more) {
            if ((long) size + more > maxBytes) {
                throw new LimitReachedException(new LimitLog.Reached(
                        maxBytes, "bytes in one reply", "delete children, or give the process a larger heap (-Xmx)"));
            }
            // The spare bytes keep the metadata after a large value from growing the array again.
            long wanted = Math.max(bytes.length + bytes.length / 2L, (long) size + more + IDLE_BYTES);
            bytes = Arrays.copyOf(bytes, (int) Math.min(maxBytes, wanted));
        }
        int at = size;
        size += more;
        return at;
    }
}
