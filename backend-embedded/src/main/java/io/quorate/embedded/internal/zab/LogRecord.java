package io.quorate.embedded.internal.zab;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record of the replicated log. A 64-bit hash chains it to the previous record.
 *
 * <p>The payload array is shared and never copied, so no code may write to it. The only mutable part is the cached
 * {@link #content}, which is confined to the thread that runs the members.
 */
public final class LogRecord {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final long epoch;
    private final long index;
    private final long prevHash;
    private final RecordType type;
    private final byte[] payload;
    private final long hash;

    /** The payload as its proposer had it before the encoding, until {@link #forgetContent}. */
    private @Nullable Object content;

    /**
     * Creates a record and computes its chain hash.
     *
     * @param epoch the epoch of the leader that proposed it, at least 1
     * @param index its position in the total order, at least 1
     * @param prevHash the chain hash of the previous record
     * @param payload its content, which the caller must not modify any more
     */
    public LogRecord(long epoch, long index, long prevHash, RecordType type, byte[] payload) {
        this(epoch, index, prevHash, type, payload, null);
    }

    /** Creates a record with its decoded payload. */
    LogRecord(long epoch, long index, long prevHash, RecordType type, byte[] payload, @Nullable Object content) {
        if (epoch < 1 || index < 1) {
            throw new IllegalArgumentException("epoch and index count from 1: epoch " + epoch + ", index " + index);
        }
        this.epoch = epoch;
        this.index = index;
        this.prevHash = prevHash;
        this.type = Objects.requireNonNull(type);
        this.payload = Objects.requireNonNull(payload);
        this.hash = chainHash(prevHash, epoch, index, type, payload);
        this.content = content;
    }

    /** Returns the epoch of the leader that proposed this record. */
    public long epoch() {
        return epoch;
    }

    /** Returns the position in the total order. */
    public long index() {
        return index;
    }

    /** Returns the chain hash of the previous record. */
    public long prevHash() {
        return prevHash;
    }

    /** Returns the type of this record. */
    public RecordType type() {
        return type;
    }

    /** Returns the content. The array is shared, so do not modify it. */
    public byte[] payload() {
        return payload;
    }

    /**
     * Returns the decoded payload, or {@code null} if the caller has to decode it. Only a record that this process has
     * proposed has one.
     */
    public @Nullable Object content() {
        return content;
    }

    /** Frees the decoded payload, which takes several times the memory of the bytes. */
    public void forgetContent() {
        content = null;
    }

    /** Returns the chain hash of the history that ends with this record. */
    public long hash() {
        return hash;
    }

    /** Returns the position of this record in its history. */
    public LogPoint point() {
        return new LogPoint(epoch, index, hash);
    }

    /**
     * Computes the hash that chains a record to the previous one. It detects errors, such as a lost or misplaced block,
     * but not forgery.
     */
    private static long chainHash(long prevHash, long epoch, long index, RecordType type, byte[] payload) {
        long h = fold(prevHash, epoch);
        h = fold(h, index);
        h = fold(h, ((long) payload.length << 8) | type.code());
        int i = 0;
        for (; i + Long.BYTES <= payload.length; i += Long.BYTES) {
            h = fold(h, (long) WORDS.get(payload, i));
        }
        long rest = 0;
        for (; i < payload.length; i++) {
            rest = (rest << 8) | (payload[i] & 0xff);
        }
        h = fold(h, rest);
        return h ^ (h >>> 29);
    }

    private static long fold(long hash, long word) {
        long h = (hash ^ word) * MULTIPLIER;
        return h ^ (h >>> 32);
    }

    @Override
    public String toString() {
        return type + "(" + epoch + "," + index + ")";
    }
}
