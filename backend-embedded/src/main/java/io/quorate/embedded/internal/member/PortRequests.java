package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leader's queue for requests that came through a ZooKeeper port, the listener for plain ZooKeeper clients. It has
 * its own limit, so that these clients cannot crowd out Quorate's own sessions.
 *
 * <p>The sessions are served round-robin, so that a session with many expensive requests delays another one by a single
 * request. The requests of one session keep their order. Confined to the member's thread.
 *
 * <p>A <i>batch</i> is one request of such a client, and a <i>weight</i> is the estimated memory of a request in bytes.
 * Batches and the requests that resume a session on a new connection are <i>unnumbered</i>: these clients never repeat
 * a request.
 *
 * @param <R> a request with its origin
 */
final class PortRequests<R> {

    /** Only requests of at most so many bytes may use the last quarter of the queue. */
    private static final long SMALL_BYTES = 4096;

    private record Entry<R>(R request, long weight) {}

    private record Queue<R>(long session, ArrayDeque<Entry<R>> entries) {}

    private final long maxBytes;
    private final Map<Long, Queue<R>> queues = new HashMap<>();
    private final ArrayDeque<Queue<R>> turns = new ArrayDeque<>();

    /** The connection of each session on which a batch was refused last. */
    private final Map<Long, Long> refused = new HashMap<>();

    private long bytes;

    PortRequests(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns whether a request belongs here: it comes from a port, or it must not overtake one that does. */
    boolean isFor(Request request) {
        if (request instanceof Request.OpenSession open) {
            return SessionView.isOfPort(open.ownerName());
        }
        return request instanceof Request.Unnumbered
                || (request instanceof Request.CloseSession close && queues.containsKey(close.session()));
    }

    /**
     * Returns why a request is refused, or {@code null} if there is room. After a refused batch, all later ones of its
     * connection are refused too, because they must not take effect without it.
     */
    @Nullable
    Result refusal(Request request, long weight) {
        long limit = weight <= SMALL_BYTES ? maxBytes : maxBytes - maxBytes / 4;
        boolean full = bytes > limit;
        if (request instanceof Request.Batch batch) {
            full |= !refused.isEmpty() && Long.valueOf(batch.connection()).equals(refused.get(batch.session()));
            if (full) {
                refused.put(batch.session(), batch.connection());
            }
        } else if (!(request instanceof Request.OpenSession)) {
            // Never refuse to resume or close a session: the client would conclude that the session has ended.
            return null;
        }
        return full ? new Result.LimitExceeded(LimitKind.WAITING_BYTES, 0, limit, bytes + weight) : null;
    }

    /** Forgets a session that has ended. */
    void closed(long session) {
        refused.remove(session);
    }

    /** Adds a request of a session. Requests that open a session share the number 0. */
    void add(long session, R request, long weight) {
        Queue<R> queue = queues.get(session);
        if (queue == null) {
            queue = new Queue<>(session, new ArrayDeque<>(2));
            queues.put(session, queue);
            turns.add(queue);
        }
        queue.entries().add(new Entry<>(request, weight));
        bytes += weight;
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /** Removes the first request of the session whose turn it is. */
    R remove() {
        Queue<R> queue = turns.remove();
        Entry<R> first = queue.entries().remove();
        if (queue.entries().isEmpty()) {
            queues.remove(queue.session());
        } else {
            turns.add(queue);
        }
        bytes -= first.weight();
        return first.request();
    }

    void clear() {
        queues.clear();
        turns.clear();
        bytes = 0;
    }
}
