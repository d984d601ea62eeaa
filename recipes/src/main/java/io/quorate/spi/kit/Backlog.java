package io.quorate.spi.kit;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.spi.Watch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the operations and watches of an {@link ExchangeSession}. It batches the waiting ones into the next
 * {@link Exchange}, which is one round trip to the store, and passes the parts of the reply to their callers. Confined
 * to the session's event loop.
 */
final class Backlog {

    private static final int MAX_WAITING = 10_000;
    private static final int MAX_PER_EXCHANGE = 50;
    private static final int FULL_EXCHANGE_BYTES = 1 << 20;

    /** An operation, or the first load of a watch. */
    sealed interface Request {}

    /** A write, and the receiver of its result. */
    record Writing(Exchange.Write write, OperationFuture<?> future, Consumer<Exchange.Result> receiver)
            implements Request {}

    /** A read, and the receiver of the entries and their revision. */
    record Reading(Exchange.Read read, OperationFuture<?> future, ObjLongConsumer<List<Entry>> receiver)
            implements Request {}

    /** A new watch. */
    record Loading(ExchangeWatch watch) implements Request {}

    private final Deque<Request> waiting = new ArrayDeque<>();
    private final List<Request> sent = new ArrayList<>();
    private final ExchangeWatches watches = new ExchangeWatches();

    /** The number of the last exchange. The store recognizes a repeated exchange by it. */
    private long number;

    /** The revision of the last reply. The store reports the watched changes after it. */
    private long seenRevision;

    /** Whether a caller has cancelled an operation since the last search for such operations. */
    private boolean mayHaveAbandoned;

    /** Notes that a caller has cancelled an operation. */
    void onCancelled() {
        mayHaveAbandoned = true;
    }

    long seenRevision() {
        return seenRevision;
    }

    /** Adds a request, or fails it if too many are waiting. Watches and removals of tickets are always accepted. */
    void add(Request request) {
        boolean isExempt = request instanceof Loading || isDequeue(request);
        if (waiting.size() >= MAX_WAITING && mayHaveAbandoned) {
            mayHaveAbandoned = false;
            waiting.removeIf(Backlog::isAbandoned);
        }
        if (waiting.size() >= MAX_WAITING && !isExempt) {
            fail(
                    request,
                    new BackendUnavailableException(
                            BackendUnavailableException.Reason.OVERLOADED,
                            MAX_WAITING + " operations of this session are waiting; send fewer at a time",
                            null));
        } else {
            waiting.add(request);
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns whether all requests have their results. */
    boolean isEmpty() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    /** Forms the next exchange. The previous one must have its reply. */
    Exchange next() {
        List<Exchange.Write> writes = new ArrayList<>();
        List<Exchange.Read> reads = new ArrayList<>();
        List<ExchangeWatch> added = new ArrayList<>();
        long bytes = 0;
        // The store reads after all writes, so a write that was issued after a read waits for the next exchange.
        while (!waiting.isEmpty()
                && sent.size() < MAX_PER_EXCHANGE
                && bytes < FULL_EXCHANGE_BYTES
                && (reads.isEmpty() || !(waiting.peek() instanceof Writing))) {
            Request request = waiting.remove();
            if (isAbandoned(request)) {
                continue;
            }
            sent.add(request);
            if (request instanceof Writing writing) {
                writes.add(writing.write());
                bytes += valueBytes(writing.write());
            } else if (request instanceof Reading reading) {
                reads.add(reading.read());
            } else if (request instanceof Loading loading) {
                added.add(loading.watch());
                reads.add(new Exchange.Read(
                        loading.watch().range(), loading.watch().scope() != Watch.Scope.QUEUE));
            }
        }
        ExchangeWatches.Difference ranges = watches.refresh(added);
        // The session sets the last argument, the maintenance flag, each time that it sends the exchange.
        return new Exchange(++number, seenRevision, ranges.watched(), ranges.unwatched(), writes, reads, false);
    }

    private static long valueBytes(Exchange.Write write) {
        if (write instanceof Exchange.Write.Enqueue enqueue) {
            return size(enqueue.value());
        } else if (write instanceof Exchange.Write.EnqueueIfEmpty attempt) {
            return valueBytes(attempt.enqueue());
        }
        long bytes = 0;
        if (write instanceof Exchange.Write.Apply apply) {
            for (Op op : apply.commit().ops()) {
                bytes += op instanceof Op.Create create ? size(create.value()) : 0;
                bytes += op instanceof Op.Update update ? size(update.value()) : 0;
            }
        }
        return bytes;
    }

    private static int size(@Nullable Bytes value) {
        return value == null ? 0 : value.size();
    }

    /**
     * Delivers the batches of a reply and then its results, so that no result overtakes a watch.
     *
     * @param gap whether this is the first reply after a lost connection
     */
    void deliver(Exchange.Reply reply, boolean gap) {
        seenRevision = reply.revision();
        watches.update(reply, gap);
        // The store has only renewed the session. The same exchange is sent again, so its requests stay in "sent".
        if (reply.postponed()) {
            return;
        }
        List<Runnable> results = new ArrayList<>();
        Iterator<Exchange.Result> written = reply.results().iterator();
        ListIterator<List<Entry>> read = reply.reads().listIterator();
        for (Request request : sent) {
            if (request instanceof Writing writing) {
                Exchange.Result result = written.next();
                results.add(() -> writing.receiver().accept(result));
                continue;
            }
            QuorateException omission = reply.omissions().reads().get(read.nextIndex());
            List<Entry> entries = read.next();
            if (omission != null) {
                results.add(() -> fail(request, omission));
            } else if (request instanceof Reading reading) {
                results.add(() -> reading.receiver().accept(entries, reply.revision()));
            } else if (request instanceof Loading loading) {
                loading.watch().load(reply.revision(), entries);
            }
        }
        results.forEach(Runnable::run);
        // Last, so that end() finds the remaining requests if a result throws.
        sent.clear();
    }

    /** Ends all watches and fails all requests. The outcome of a commit that was sent is unknown. */
    void end(QuorateException cause) {
        watches.end(cause);
        for (Request request : sent) {
            boolean isCommit = request instanceof Writing writing && writing.write() instanceof Exchange.Write.Apply;
            fail(
                    request,
                    isCommit
                            ? new OutcomeUnknownException(
                                    "the session ended before the reply to a commit; read before you repeat it", cause)
                            : cause);
        }
        waiting.forEach(request -> fail(request, cause));
        sent.clear();
        waiting.clear();
    }

    static void fail(Request request, QuorateException cause) {
        if (request instanceof Writing writing) {
            writing.future().fail(cause);
        } else if (request instanceof Reading reading) {
            reading.future().fail(cause);
        } else if (request instanceof Loading loading) {
            loading.watch().end(cause);
        }
    }

    private static boolean isAbandoned(Request request) {
        if (request instanceof Writing writing) {
            return writing.future().isDone() && !isDequeue(request);
        }
        return request instanceof Reading reading
                ? reading.future().isDone()
                : ((Loading) request).watch().isClosed();
    }

    /**
     * A ticket is a queue entry, such as that of a lock holder. Its removal is never dropped, or it would block others.
     */
    private static boolean isDequeue(Request request) {
        return request instanceof Writing writing && writing.write() instanceof Exchange.Write.Dequeue;
    }
}
