package io.quorate.remote.internal.request;

import com.google.common.io.ByteStreams;
import com.google.common.io.CountingOutputStream;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;

/**
 * Finds out whether a request is too large for the servers. Confined to the event loop.
 *
 * <p>A server closes the connection if a request exceeds its {@code jute.maxbuffer}, which looks like any other
 * connection loss. After a large request was lost, large requests therefore wait for a test: an empty probe shows that
 * the new connection works, and a probe of the lost size follows. Any reply to that ends the test. Only if
 * {@value #ATTEMPTS} connections in a row answer the first probe and break at the second, the size counts as too large.
 * Small requests, such as renewals, do not wait.
 */
public final class RequestLimit {

    /** The code for a request that is too large. Neither ZooKeeper's servers nor its Java client use it. */
    public static final Code TOO_LARGE = Code.OPERATIONTIMEOUT;

    private static final Logger log = BackendText.logger(RequestLimit.class);

    /** The size up to which a request is never tested. A server that refuses it could hardly open a session. */
    private static final int SMALL_BYTES = 4096;

    private static final int ATTEMPTS = 3;

    /** The time for which a result holds. An operator may raise the limit of the servers. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    /** A probe writes to this path with a version that no node has, so it changes nothing. */
    private static final String PROBE_PATH = "/quorate-probe";

    private static final int PROBE_OVERHEAD = PROBE_PATH.length() + 3 * Integer.BYTES;

    private final ZooKeeper zooKeeper;
    private final Callbacks callbacks;
    private final Ticker ticker;

    /** The size under test; 0 if there is none. */
    private int suspect;

    /** The number of connections in a row that broke at a probe of that size. */
    private int failures;

    private boolean probing;
    private int refused = Integer.MAX_VALUE;
    private long refusedAt;

    RequestLimit(ZooKeeper zooKeeper, Callbacks callbacks, Ticker ticker) {
        this.zooKeeper = zooKeeper;
        this.callbacks = callbacks;
        this.ticker = ticker;
    }

    /** Returns the exact size of a request without its header. */
    static int size(List<Op> ops) {
        CountingOutputStream counter = new CountingOutputStream(ByteStreams.nullOutputStream());
        try {
            new MultiOperationRecord(ops).serialize(BinaryOutputArchive.getArchive(counter), "request");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Math.toIntExact(counter.getCount());
    }

    /** Returns the smallest size that was found to be too large. */
    int refused() {
        return refused;
    }

    /** Records that the connection broke before a request of this size was answered. */
    void lost(int bytes) {
        if (bytes > Math.max(suspect, SMALL_BYTES)) {
            suspect = bytes;
            failures = 0;
        }
    }

    /**
     * Returns {@link Code#OK} if a request may be sent, {@link Code#THROTTLEDOP} if it must wait, or
     * {@link #TOO_LARGE}.
     */
    Code admit(int bytes) {
        if (bytes >= refused && ticker.nanos() - refusedAt < MEMORY.toNanos()) {
            return TOO_LARGE;
        }
        if (suspect == 0 || bytes <= SMALL_BYTES) {
            return Code.OK;
        }
        if (!probing) {
            probing = true;
            probe(PROBE_OVERHEAD, this::connectionTested);
        }
        return Code.THROTTLEDOP;
    }

    private void connectionTested(boolean answered) {
        if (answered) {
            int bytes = suspect;
            probe(bytes, accepted -> sizeTested(bytes, accepted));
        } else {
            probing = false;
            failures = 0;
        }
    }

    private void sizeTested(int bytes, boolean accepted) {
        probing = false;
        if (bytes != suspect) {
            return;
        }
        if (accepted) {
            suspect = 0;
        } else if (++failures == ATTEMPTS) {
            log.warn(
                    "The servers close the connection at a request of {} bytes, so such requests fail;"
                            + " set maxRequestBytes below their jute.maxbuffer",
                    bytes);
            suspect = 0;
            refused = bytes;
            refusedAt = ticker.nanos();
        }
    }

    private void probe(int bytes, Consumer<Boolean> answered) {
        zooKeeper.setData(
                PROBE_PATH,
                new byte[bytes - PROBE_OVERHEAD],
                IncarnationStripes.NO_VERSION,
                callbacks.reply(reply -> answered.accept(reply.code() != Code.CONNECTIONLOSS)),
                null);
    }
}
