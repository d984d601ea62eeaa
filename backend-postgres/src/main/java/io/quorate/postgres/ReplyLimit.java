package io.quorate.postgres;

import io.quorate.spi.Ticker;
import java.time.Duration;

/**
 * Chooses how many bytes of entries one reply may have, so that it fits into the heap. The server omits the reads and
 * changes that exceed the limit. Confined to the session's I/O thread.
 */
final class ReplyLimit {

    /** PostgreSQL cannot build a row of 1 GiB. */
    private static final long MAX_BYTES = 900L << 20;

    /** Leaves room for the largest value, even in a reply as text. */
    private static final long MIN_BYTES = 4L << 20;

    private static final Duration REDUCTION = Duration.ofMinutes(1);

    private final Ticker ticker;
    private final long usualBytes;
    private long bytes;
    private long reducedNanos;

    ReplyLimit(long heapBytes, Ticker ticker) {
        this.ticker = ticker;
        // The driver and the decoder copy the reply.
        this.usualBytes = Math.max(MIN_BYTES, Math.min(heapBytes / 4, MAX_BYTES));
        this.bytes = usualBytes;
    }

    /** Returns the present limit. Behind a pooler the reply arrives as text, which takes twice the room. */
    long bytes(boolean isBinary) {
        if (bytes < usualBytes && ticker.nanos() - reducedNanos >= REDUCTION.toNanos()) {
            bytes = usualBytes;
        }
        return isBinary ? bytes : bytes / 2;
    }

    /** Lowers the limit for a minute, because a reply has not fitted into the free part of the heap. */
    void reduce() {
        bytes = Math.max(MIN_BYTES, bytes / 2);
        reducedNanos = ticker.nanos();
    }
}
