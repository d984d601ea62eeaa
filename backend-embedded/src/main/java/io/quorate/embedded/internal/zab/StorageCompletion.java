package io.quorate.embedded.internal.zab;

/**
 * Reports that the storage has completed an operation, and that a power failure cannot undo it.
 *
 * <p>Each completion has the role number of the request, which rises with each change of the member's role.
 * {@link ZabPeer} drops one from an earlier role. The {@link Settled} at the beginning of the new role shows its
 * result.
 */
public sealed interface StorageCompletion extends Event {

    /** Returns the role number of the effect that requested the operation. */
    long roleNumber();

    /**
     * The last index that a completed fsync covers. Only the completions in this file can create one, so the protocol
     * can safely acknowledge it.
     */
    final class DurableIndex {
        private final long index;

        private DurableIndex(long index) {
            this.index = index;
        }

        long index() {
            return index;
        }
    }

    /**
     * Completes {@link Effects#settle}: all earlier operations have finished or will never happen. The disk has this
     * state.
     */
    record Settled(long roleNumber, DurableState state) implements StorageCompletion {
        DurableIndex durable() {
            return new DurableIndex(state.history().end().index());
        }
    }

    /** Completes one or several {@link Effects#append}: all records up to {@code lastIndex} are durable. */
    record Appended(long roleNumber, long lastIndex) implements StorageCompletion {
        DurableIndex durable() {
            return new DurableIndex(lastIndex);
        }
    }

    /** Completes {@link Effects#truncate}: the log ends at this point, and the removed records cannot return. */
    record Truncated(long roleNumber, LogPoint end) implements StorageCompletion {
        DurableIndex durable() {
            return new DurableIndex(end.index());
        }
    }

    /** Completes {@link Effects#installSnapshot}: the snapshot at this point has replaced the log and the state. */
    record SnapshotInstalled(long roleNumber, LogPoint point) implements StorageCompletion {
        DurableIndex durable() {
            return new DurableIndex(point.index());
        }
    }

    /** Completes {@link Effects#persistPromise}. */
    record PromisePersisted(long roleNumber, EpochPromise promise) implements StorageCompletion {}
}
