package io.quorate.remote.internal.request;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.spi.kit.BackendText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Limits the total size of the paths of a session's ephemeral nodes. Confined to the event loop.
 *
 * <p>The transaction that ends a session names them all. A server writes it whatever its size, but by default reads
 * only twice its {@code jute.maxbuffer}, and then cannot start again (ZOOKEEPER-4306).
 *
 * <p>Other clients may delete the nodes, so only the servers know the true size. This class keeps an upper bound, which
 * grows with every creation. When the bound reaches the limit, one request lists the nodes and corrects it.
 */
public final class OwnedPaths {

    private static final Logger log = BackendText.logger(OwnedPaths.class);

    private final Dispatcher dispatcher;
    private final Requests requests;
    private final long limit;

    /** The bytes of the last listing, and of the writes that have ended since. */
    private long counted;

    /** The bytes of the writes that may still take effect. */
    private long reserved;

    private @Nullable PendingOperation recount;

    public OwnedPaths(Dispatcher dispatcher, Requests requests, int maxRequestBytes) {
        this.dispatcher = dispatcher;
        this.requests = requests;
        this.limit = 2L * maxRequestBytes;
    }

    /** Returns the bytes that a path takes in the transaction that ends the session. */
    public static int size(String path) {
        return Integer.BYTES + path.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Reserves room for a write. Returns false if there may be none. */
    public boolean reserve(long bytes) {
        boolean fits = counted + reserved + bytes <= limit;
        if (fits) {
            reserved += bytes;
        }
        return fits;
    }

    /** Ends a reservation, whatever the outcome of its write. */
    public void settle(long bytes) {
        reserved -= bytes;
        counted += bytes;
    }

    /** Returns the open operation that corrects the bound, and starts one if necessary. */
    public PendingOperation recount() {
        PendingOperation open = recount;
        if (open == null || open.done) {
            open = new Recount();
            recount = open;
            dispatcher.submit(open);
        }
        return open;
    }

    public QuorateException refusal() {
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.OVERLOADED,
                "the paths of the entries that this session owns would exceed " + limit
                        + " bytes, twice maxRequestBytes; release some, or use several clients",
                null);
    }

    /** Replies arrive in order, so the listing contains the nodes of every write that has ended before it arrives. */
    private final class Recount extends PendingOperation {

        @Override
        public void send() {
            requests.ephemerals(this, this::listed);
        }

        private void listed(Code code, List<String> paths) {
            if (code != Code.OK) {
                // Keeping the bound would refuse every lock from now on.
                log.warn("ZooKeeper answers {} to the listing of ephemeral nodes; they are counted from zero", code);
            }
            counted = paths.stream().mapToLong(OwnedPaths::size).sum();
            dispatcher.done(this);
        }

        @Override
        public void end(QuorateException cause) {}
    }
}
