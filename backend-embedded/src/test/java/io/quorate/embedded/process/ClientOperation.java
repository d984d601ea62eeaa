package io.quorate.embedded.process;

import io.quorate.linearizability.testing.VersionedStore;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a client and its answer. Times are those of the client.
 *
 * @param member the id of the client's member, or 0 for a client of ZooKeeper
 * @param session the session that was used, 0 if unknown
 * @param latest whether a read asked for the latest state
 * @param outcome how the operation ended
 * @param output the answer, if known
 */
record ClientOperation(
        int member,
        long session,
        VersionedStore.Input input,
        boolean latest,
        long called,
        long returned,
        Outcome outcome,
        VersionedStore.@Nullable Output output) {

    /** The outcome of an operation. */
    enum Outcome {
        /** The member answered. */
        ANSWERED,
        /** The operation certainly had no effect. */
        FAILED,
        /** It is unknown whether the operation had an effect. */
        UNKNOWN
    }

    /** Returns the revision of a successful write, or 0. */
    long revision() {
        return output instanceof VersionedStore.Committed committed ? committed.revision() : 0;
    }

    /** Returns the last index that the answer revealed. For a session, this is the index at which it was opened. */
    long reported() {
        long shown = output instanceof VersionedStore.Found found ? found.modRevision() : revision();
        return Math.max(session, shown);
    }

    boolean isRead() {
        return input instanceof VersionedStore.Get;
    }
}
