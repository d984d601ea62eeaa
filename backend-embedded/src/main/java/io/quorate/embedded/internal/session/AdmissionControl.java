package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits what all sessions of a process have in flight, so that callers cannot exhaust the memory. Refuses an operation
 * before it is queued. Thread-safe.
 */
final class AdmissionControl {

    static final int MAX_OPERATIONS_PER_SESSION = 32_768;
    static final int MAX_OPERATIONS = 65_536;
    static final int MAX_SESSIONS = 10_000;
    static final int MAX_WATCHES_PER_SESSION = 10_000;
    static final int MAX_WATCHES = 500_000;

    /** Twice the tickets that a session may own, because the watch on a ticket ends a moment after the ticket. */
    static final int MAX_TICKET_WATCHES_PER_SESSION = 2 * TreeLimits.DEFAULT.ephemerals();

    /** A limited amount, of which callers take a part and release it later. */
    static final class Quota {
        private final String what;
        private final long limit;
        final AtomicLong taken = new AtomicLong();

        Quota(String what, long limit) {
            this.what = what;
            this.limit = limit;
        }

        void take(long amount) {
            if (taken.addAndGet(amount) > limit) {
                taken.addAndGet(-amount);
                throw new BackendUnavailableException(
                        BackendUnavailableException.Reason.OVERLOADED,
                        "no more than " + limit + " " + what + "; wait for some to end",
                        null);
            }
        }

        void release(long amount) {
            taken.addAndGet(-amount);
        }
    }

    final Quota operations = new Quota("operations of all sessions of a process may be in flight", MAX_OPERATIONS);
    final Quota sessions = new Quota("sessions of a process may be open, or being opened", MAX_SESSIONS);
    final Quota bytes;
    final Quota watches;

    /** Creates unused quotas. {@code heap} bounds the bytes in flight and the watches of all sessions. */
    AdmissionControl(HeapBudget heap) {
        this.bytes = new Quota("bytes of all sessions of a process may be in flight", heap.queueBytes());
        this.watches =
                new Quota("watches of all sessions of a process may be open", Math.min(MAX_WATCHES, heap.watches()));
    }

    /** The quotas of one session. Operations and ordinary watches also count towards those of the process. */
    final class Share {
        private final Quota ownOperations =
                new Quota("operations of a session may be in flight", MAX_OPERATIONS_PER_SESSION);
        private final Quota ownWatches = new Quota("watches of a session may be open", MAX_WATCHES_PER_SESSION);

        /** The watches on the session's own tickets. The limits of the state bound their number in the process. */
        final Quota ticketWatches =
                new Quota("watches of a session on its own tickets may be open", MAX_TICKET_WATCHES_PER_SESSION);

        /**
         * Admits an operation.
         *
         * @param content the size of its content in bytes
         * @throws BackendUnavailableException if there are too many already; nothing was taken then
         */
        void admit(long content) {
            takeBoth(ownOperations, operations);
            try {
                bytes.take(content);
            } catch (BackendUnavailableException e) {
                release(1, 0);
                throw e;
            }
        }

        /** Counts the removal of a ticket without checking the limits. The negative release adds one operation. */
        void admitAnyway() {
            release(-1, 0);
        }

        /** Releases the quota of admitted operations that have ended. */
        void release(int count, long theirBytes) {
            ownOperations.release(count);
            operations.release(count);
            bytes.release(theirBytes);
        }

        void admitWatch() {
            takeBoth(ownWatches, watches);
        }

        void releaseWatch() {
            ownWatches.release(1);
            watches.release(1);
        }
    }

    /** Takes one from each of two quotas, or nothing. */
    private static void takeBoth(Quota own, Quota shared) {
        own.take(1);
        try {
            shared.take(1);
        } catch (BackendUnavailableException e) {
            own.release(1);
            throw e;
        }
    }

    Share newShare() {
        return new Share();
    }
}
