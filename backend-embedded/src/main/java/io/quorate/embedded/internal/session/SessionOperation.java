package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.TooLargeException;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Ticket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One read or write of an embedded session, as {@link SessionLink} tracks it. The same object waits, gets a number, is
 * sent, takes its result from the member's state, and completes the caller's future. If the connection breaks before,
 * it is sent again.
 *
 * <p>The caller's thread creates it. The ensemble's loop then calls {@link #begin} for each sending, and
 * {@link #capture} until that returns true. Finally the loop passes it to the event loop, which calls
 * {@link #complete}.
 */
abstract class SessionOperation<T extends @Nullable Object> {

    private static final long OVERHEAD = 64;

    final CompletableFuture<T> future = new CompletableFuture<>();

    /** The memory that the content takes while the operation is not answered. */
    final long bytes;

    long sentNanos;
    int sends;

    /** The index of the state that the answer shows; {@link Long#MAX_VALUE} while it is unknown. */
    long index;

    /** Whether the answer needs no confirmation by a quorum any more. */
    boolean confirmed;

    SessionOperation(long bytes) {
        this.bytes = bytes;
    }

    /** Prepares the operation for being sent, forgetting what an earlier member has said. */
    void begin(long nanos) {
        sends++;
        sentNanos = nanos;
        index = Long.MAX_VALUE;
    }

    /** Takes the result from the state if that is recent enough; returns whether it is. */
    abstract boolean capture(StateMachine state);

    /** Completes the future. The event loop calls this. */
    abstract void complete();

    /** Returns whether the answer proves that the session was alive when the operation was sent. */
    abstract boolean isProof();

    /** Returns whether the operation need not be sent, because its caller has cancelled it. */
    final boolean isDroppable() {
        return mayFail() && future.isDone();
    }

    /** Returns whether the operation may fail now without having any effect. */
    boolean mayFail() {
        return true;
    }

    /** Returns whether the operation adds to what the members store. */
    boolean needsSpace() {
        return false;
    }

    /** Returns whether the outcome is unknown if no answer arrives. */
    boolean isOfUnknownOutcome() {
        return false;
    }

    static final class Reading<R> extends SessionOperation<R> {
        final Read mode;
        final Key key;
        private final Function<StateMachine, R> reading;
        private final Function<R, R> translation;
        private @Nullable R value;

        Reading(Read mode, Key key, Function<StateMachine, R> reading, Function<R, R> translation) {
            super(0);
            this.mode = mode;
            this.key = key;
            this.reading = reading;
            this.translation = translation;
        }

        @Override
        void begin(long nanos) {
            super.begin(nanos);
            confirmed = mode == Read.ANY;
            index = mode == Read.ANY ? 0 : Long.MAX_VALUE;
        }

        @Override
        boolean capture(StateMachine state) {
            if (index > state.appliedIndex()) {
                return false;
            }
            index = state.appliedIndex();
            value = reading.apply(state);
            return true;
        }

        @Override
        void complete() {
            future.complete(translation.apply(Objects.requireNonNull(value)));
        }

        @Override
        boolean isProof() {
            return mode != Read.ANY;
        }
    }

    /** A write. It gets its number, counted from 1, when it is first sent, and keeps it for all repetitions. */
    abstract static class Writing<R extends @Nullable Object> extends SessionOperation<R> {
        long number;

        @Nullable
        Result result;

        /** Whether a quorum has accepted the operation from a leader that got it over the present connection. */
        private boolean applied;

        Writing(long bytes) {
            super(bytes);
            confirmed = true;
        }

        @Override
        void begin(long nanos) {
            super.begin(nanos);
            result = null;
            applied = false;
        }

        /** The transaction of the operation was applied; the state is just as it left it. */
        void applied(long at, Result outcome, StateMachine state) {
            applied = true;
            answered(at, outcome);
            readEffect(state);
        }

        /** The outcome is known, and true from an index on. */
        void answered(long at, Result outcome) {
            index = at;
            result = outcome;
        }

        @Override
        boolean capture(StateMachine state) {
            if (result == null || index > state.appliedIndex()) {
                return false;
            }
            readEffect(state);
            return true;
        }

        /** Reads what the caller needs from the first state that shows the effect. */
        void readEffect(StateMachine state) {}

        abstract Request.Operation request(long session, long acknowledged);

        /** Returns whether a read of a key might show the effect. */
        abstract boolean touches(Key read);

        static boolean touches(Key written, Key read) {
            // A write may create the parents of its key, and a read may show the children of its own.
            return written.startsWith(read) || read.startsWith(written);
        }

        /**
         * A write renews the session from the time of its sending. For a repeated write, it is unknown which sending
         * counted.
         */
        @Override
        boolean isProof() {
            return applied && sends == 1;
        }

        /** The leader accepts numbers only without gaps, so a write that has one must not be dropped. */
        @Override
        boolean mayFail() {
            return number == 0;
        }

        void fail(Result.LimitExceeded exceeded) {
            String what = "nothing was committed: there would be " + exceeded.actual() + " "
                    + exceeded.limit().what() + ", and the limit is " + exceeded.bound();
            String deleteSome = what + "; delete some, then retry";
            future.completeExceptionally(
                    switch (exceeded.limit()) {
                        case NODES, TOTAL_BYTES ->
                            new BackendUnavailableException(Reason.STORAGE_FULL, deleteSome, null);
                        case CHILDREN, EPHEMERALS, EPHEMERAL_PATH_BYTES ->
                            new BackendUnavailableException(Reason.OVERLOADED, deleteSome, null);
                        case SESSIONS, RESULTS, WAITING_BYTES ->
                            new BackendUnavailableException(
                                    Reason.OVERLOADED, what + "; wait for some to end, then retry", null);
                        default -> new TooLargeException(exceeded.limit().what(), exceeded.bound(), exceeded.actual());
                    });
        }
    }

    static final class Committing extends Writing<CommitResult> {
        private final Commit relative;
        private final Commit absolute;

        Committing(Commit relative, Commit absolute) {
            super(Request.sizeOf(absolute, OVERHEAD));
            this.relative = relative;
            this.absolute = absolute;
        }

        @Override
        Request.Operation request(long session, long acknowledged) {
            return new Request.Write(session, number, acknowledged, absolute);
        }

        @Override
        boolean needsSpace() {
            return absolute.ops().stream().anyMatch(op -> !(op instanceof Op.Delete));
        }

        @Override
        boolean touches(Key read) {
            return absolute.ops().stream().anyMatch(op -> touches(op.key(), read));
        }

        @Override
        boolean isOfUnknownOutcome() {
            return sends > 0;
        }

        @Override
        void complete() {
            if (result instanceof Result.Failed failed) {
                future.completeExceptionally(failed.toException(relative));
            } else if (result instanceof Result.LimitExceeded exceeded) {
                fail(exceeded);
            } else {
                future.complete(new CommitResult(index));
            }
        }
    }

    /** Creates a ticket in each of some queues. */
    static final class Enqueuing extends Writing<List<Ticket>> {
        private static final int TICKET_ID_BYTES = 16;

        private final ClientSession owner;
        private final List<Key> queues;
        private final List<Key> absolute;
        private final String label;
        private final @Nullable Bytes value;
        private final boolean listsAhead;
        private @Nullable String ticketId;

        /** For each queue the tickets ahead of the new one, as soon as the state shows the new ones. */
        private final List<List<QueueEntry>> ahead = new ArrayList<>(1);

        /** The reason to release the tickets: a listed queue has an entry of another program. */
        private @Nullable CommitFailedException foreign;

        Enqueuing(
                ClientSession owner,
                List<Key> queues,
                List<Key> absolute,
                String label,
                @Nullable Bytes value,
                boolean listsAhead) {
            super(sizeOf(absolute, value));
            this.owner = owner;
            this.queues = queues;
            this.absolute = absolute;
            this.label = label;
            this.value = value;
            this.listsAhead = listsAhead;
        }

        private static long sizeOf(List<Key> queues, @Nullable Bytes value) {
            long bytes = value == null ? 0 : value.size();
            for (Key queue : queues) {
                bytes += OVERHEAD + queue.toString().length();
            }
            return bytes;
        }

        @Override
        boolean needsSpace() {
            return true;
        }

        @Override
        boolean touches(Key read) {
            return absolute.stream().anyMatch(queue -> touches(queue, read));
        }

        /**
         * Returns a new id for the tickets, by which the leader recognizes a repeated request. It begins with the
         * number of the session, as on ZooKeeper. Clients that come over ZooKeeper's protocol see by that which tickets
         * have one owner.
         */
        private String drawId() {
            byte[] drawn = new byte[TICKET_ID_BYTES];
            owner.frontEnd.random.nextBytes(drawn);
            ByteBuffer.wrap(drawn).putLong(owner.id().value());
            return HexFormat.of().formatHex(drawn);
        }

        @Override
        Request.Operation request(long session, long acknowledged) {
            if (ticketId == null) {
                ticketId = drawId();
            }
            return new Request.Enqueue(session, number, acknowledged, absolute, label, ticketId, value);
        }

        @Override
        void begin(long nanos) {
            super.begin(nanos);
            ahead.clear();
            foreign = null;
        }

        /** Lists the tickets ahead once, from the first state with the new tickets. Later states may lack them. */
        @Override
        void readEffect(StateMachine state) {
            if (ahead.isEmpty() && result instanceof Result.Created) {
                for (Key queue : absolute) {
                    if (listsAhead && foreign == null) {
                        int position = ahead.size();
                        foreign = state.foreignChild(queue)
                                .map(name -> CommitFailedException.foreignEntry(position, queues.get(position), name))
                                .orElse(null);
                    }
                    // A list of the tickets ahead takes time in proportion to the queue.
                    ahead.add(listsAhead ? state.queue(queue, index) : List.of());
                }
            }
        }

        private Ticket ticket(int position, String path) {
            Key queue = queues.get(position);
            Key key = queue.child(path.substring(path.lastIndexOf('/') + 1));
            List<QueueEntry> before = owner.namespace.relative(ahead.get(position));
            return new Ticket(queue, StateMachine.place(key), index, owner.id(), before);
        }

        @Override
        void complete() {
            if (result instanceof Result.Created created) {
                List<Ticket> tickets = new ArrayList<>(queues.size());
                for (String path : created.paths()) {
                    tickets.add(ticket(tickets.size(), path));
                }
                if (foreign != null) {
                    tickets.forEach(owner::dequeue);
                    future.completeExceptionally(foreign);
                } else if (!future.complete(List.copyOf(tickets))) {
                    // The caller has cancelled the future, so it will never release these tickets.
                    tickets.forEach(owner::dequeue);
                }
            } else if (result instanceof Result.LimitExceeded exceeded) {
                fail(exceeded);
            } else if (result instanceof Result.Failed failed) {
                int position = failed.position();
                future.completeExceptionally(CommitFailedException.parentIsOwned(position, queues.get(position)));
            }
        }
    }

    static final class Dequeuing extends Writing<@Nullable Void> {
        private final Key absolute;

        Dequeuing(Key absolute) {
            super(0);
            this.absolute = absolute;
        }

        /** Never gives up while the session lives, because the ticket would block its queue. */
        @Override
        boolean mayFail() {
            return false;
        }

        @Override
        boolean touches(Key read) {
            return touches(absolute, read);
        }

        @Override
        Request.Operation request(long session, long acknowledged) {
            return new Request.Dequeue(session, number, acknowledged, absolute);
        }

        @Override
        void complete() {
            future.complete(null);
        }
    }
}
