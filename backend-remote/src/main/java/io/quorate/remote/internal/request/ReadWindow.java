package io.quorate.remote.internal.request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;

/**
 * Sends reads in the order of their arrival, and limits the size of the replies that are under way. Confined to the
 * event loop.
 *
 * <p>A ZooKeeper server keeps each reply in its heap until the client has received it, and the session's renewals wait
 * behind these replies. Writes and the requests of locks therefore bypass the window. A write still follows the earlier
 * reads of its keys, because the {@link Dispatcher} holds it back until they are done.
 *
 * <p>No request reveals the sizes of several nodes, so the window estimates them. A read of many nodes begins with a
 * few small requests, and their replies determine the size of the later ones. If the server refuses a reply as too
 * large, as the port of an embedded quorum does, the window asks for fewer nodes at a time.
 */
public final class ReadWindow {

    /** No further request is sent while the expected replies have this size. */
    private static final int WINDOW_BYTES = 4 << 20;

    /** Half of the size at which the port of an embedded quorum refuses a reply. */
    private static final int REPLY_GOAL_BYTES = 2 << 20;

    /** The assumed size of an unknown value, and the least that a request counts. So 128 requests fill the window. */
    private static final int UNKNOWN_BYTES = 32 << 10;

    // These two limit the error if large values follow small ones.
    private static final int MIN_VALUE_BYTES = 4 << 10;
    private static final int MAX_VALUES = 64;

    private final Requests requests;
    private final Dispatcher dispatcher;
    private final int maxRequestBytes;

    /** The reads that have something to send. */
    private final Deque<Job> waiting = new ArrayDeque<>();

    private long bytesInFlight;

    /** The size of the largest recent value. It falls with each reply of smaller ones, and is 0 in an empty window. */
    private int recentBytes;

    public ReadWindow(Requests requests, Dispatcher dispatcher, int maxRequestBytes) {
        this.requests = requests;
        this.dispatcher = dispatcher;
        this.maxRequestBytes = maxRequestBytes;
    }

    /**
     * Reads nodes in one atomic request, like {@link Requests#multi}.
     *
     * @param expectedBytes the probable size of the reply; 0 if it is unknown
     */
    public void atOnce(PendingOperation op, List<Op> ops, long expectedBytes, BiConsumer<Code, List<OpResult>> reply) {
        add(new AtomicRead(op, ops, expectedBytes, reply));
    }

    /**
     * Reads any number of nodes, in as many requests as their size requires.
     *
     * @param isWanted whether the caller still needs the results. Once it does not, nothing more is sent or reported
     * @param each receives each result as its reply arrives, in any order
     * @param end receives {@link Code#OK} after the last result, or the reason why a request as a whole has failed
     */
    public void inChunks(
            PendingOperation op,
            List<Op> ops,
            BooleanSupplier isWanted,
            BiConsumer<Op, OpResult> each,
            Consumer<Code> end) {
        if (ops.isEmpty()) {
            end.accept(Code.OK);
        } else {
            add(new ChunkedRead(op, ops, isWanted, each, end));
        }
    }

    private void add(Job job) {
        waiting.add(job);
        fill();
    }

    private void fill() {
        while (bytesInFlight < WINDOW_BYTES && !waiting.isEmpty()) {
            Job next = waiting.remove();
            if (next.isCurrent()) {
                next.sendNext();
            }
        }
        if (bytesInFlight == 0) {
            recentBytes = 0;
        }
    }

    private void send(PendingOperation op, List<Op> ops, long expectedBytes, BiConsumer<Code, List<OpResult>> reply) {
        long bytes = Math.max(expectedBytes, unknownBytes());
        bytesInFlight += bytes;
        requests.multi(
                op,
                ops,
                (code, results) -> {
                    recentBytes = Math.max(largestValue(results), recentBytes - recentBytes / 8);
                    reply.accept(code, results);
                },
                () -> {
                    bytesInFlight -= bytes;
                    fill();
                });
    }

    private int unknownBytes() {
        return Math.max(UNKNOWN_BYTES, recentBytes);
    }

    /** Returns the size of the largest result. The names of a node's children count as one value. */
    private static int largestValue(List<OpResult> results) {
        int largest = 0;
        for (OpResult result : results) {
            int bytes = result instanceof OpResult.GetDataResult found
                    ? found.getStat().getDataLength()
                    : Replies.children(result).stream().mapToInt(String::length).sum();
            largest = Math.max(largest, bytes);
        }
        return largest;
    }

    /** Returns the mean size of the values, so that a few large ones do not slow the read of many small ones. */
    private static int meanValue(List<OpResult> results) {
        long bytes = 0;
        int values = 0;
        for (OpResult result : results) {
            if (result instanceof OpResult.GetDataResult found) {
                bytes += found.getStat().getDataLength();
                values++;
            }
        }
        return (int) (bytes / Math.max(1, values));
    }

    /** A read of one operation on one connection. After a reconnection, the operation begins another one. */
    private abstract class Job {

        final PendingOperation op;
        private final long epoch = dispatcher.epoch();

        Job(PendingOperation op) {
            this.op = op;
        }

        boolean isCurrent() {
            return epoch == dispatcher.epoch() && !op.ignoresReplies(epoch);
        }

        /** Sends one request. A job that has more to send returns to the head of the queue. */
        abstract void sendNext();
    }

    private final class AtomicRead extends Job {

        private final List<Op> ops;
        private final long expectedBytes;
        private final BiConsumer<Code, List<OpResult>> reply;

        AtomicRead(PendingOperation op, List<Op> ops, long expectedBytes, BiConsumer<Code, List<OpResult>> reply) {
            super(op);
            this.ops = ops;
            this.expectedBytes = expectedBytes;
            this.reply = reply;
        }

        @Override
        void sendNext() {
            send(op, ops, expectedBytes, reply);
        }
    }

    private final class ChunkedRead extends Job {

        private final BooleanSupplier isWanted;
        private final BiConsumer<Op, OpResult> each;
        private final Consumer<Code> end;

        /** The job is in the window's queue exactly while this is not empty. */
        private final Deque<Op> unsent;

        private int missing;
        private boolean hasFailed;

        /** The mean size of the values in recent replies; 0 before the first. It rises at once, and falls slowly. */
        private int valueBytes;

        /** The most operations in one request. A refusal lowers it, and each success raises it a little. */
        private int mostOps = Chunks.MOST;

        ChunkedRead(
                PendingOperation op,
                List<Op> ops,
                BooleanSupplier isWanted,
                BiConsumer<Op, OpResult> each,
                Consumer<Code> end) {
            super(op);
            this.unsent = new ArrayDeque<>(ops);
            this.missing = ops.size();
            this.isWanted = isWanted;
            this.each = each;
            this.end = end;
        }

        @Override
        boolean isCurrent() {
            return super.isCurrent() && !hasFailed && isWanted.getAsBoolean();
        }

        @Override
        void sendNext() {
            int estimate = valueBytes > 0 ? valueBytes : unknownBytes();
            int mostValues = Math.max(1, Math.min(MAX_VALUES, REPLY_GOAL_BYTES / estimate));
            List<Op> chunk = new ArrayList<>();
            int values = 0;
            int room = Chunks.requestBytes(maxRequestBytes);
            while (!unsent.isEmpty() && chunk.size() < mostOps) {
                boolean isValue = unsent.element().getType() == ZooDefs.OpCode.getData;
                room -= Chunks.requestBytes(unsent.element().getPath());
                if (!chunk.isEmpty() && (room < 0 || (isValue && values == mostValues))) {
                    break;
                }
                values += isValue ? 1 : 0;
                chunk.add(unsent.remove());
            }
            if (!unsent.isEmpty()) {
                waiting.addFirst(this);
            }
            send(op, chunk, (long) values * estimate, (code, results) -> answered(chunk, code, results));
        }

        private void answered(List<Op> chunk, Code code, List<OpResult> results) {
            if (!isCurrent()) {
                return;
            }
            if (Replies.isTooLarge(code) && chunk.size() > 1) {
                askForLess(chunk);
            } else if (Replies.isTooLarge(code) && chunk.get(0).getType() == ZooDefs.OpCode.getChildren) {
                requests.children(op, chunk.get(0).getPath(), (outcome, names) -> absorb(chunk, outcome, names));
            } else {
                absorb(chunk, code, results);
            }
        }

        private void askForLess(List<Op> chunk) {
            mostOps = Math.min(mostOps, Math.max(1, chunk.size() / 4));
            if (unsent.isEmpty()) {
                waiting.addFirst(this);
            }
            for (int i = chunk.size() - 1; i >= 0; i--) {
                unsent.addFirst(chunk.get(i));
            }
        }

        private void absorb(List<Op> chunk, Code code, List<OpResult> results) {
            for (int i = 0; i < results.size() && isCurrent(); i++) {
                each.accept(chunk.get(i), results.get(i));
            }
            if (!isCurrent()) {
                return;
            }
            valueBytes = Math.max(Math.max(valueBytes - valueBytes / 4, MIN_VALUE_BYTES), meanValue(results));
            mostOps = Math.min(Chunks.MOST, mostOps + 1);
            missing -= results.size();
            hasFailed = results.isEmpty();
            if (hasFailed || missing == 0) {
                end.accept(code);
            }
        }
    }
}
