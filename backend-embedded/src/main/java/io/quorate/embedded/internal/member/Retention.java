package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import java.util.function.Consumer;

/**
 * Decides which old snapshots and log segments a {@link DurableStore} keeps.
 *
 * <p>With enough space, it keeps several snapshots and the log since the oldest one. If the space is tight, it keeps
 * the newest verified snapshot and the log after it, and asks for an early snapshot to replace that log. So a member's
 * own files never keep it from working. Files that are being sent to another member stay, unless the space is low.
 * Confined to the storage's thread, except for the two volatile fields.
 */
final class Retention {

    private final DiskWatch watch;

    /** See {@link MemberStore#retainFrom}. */
    volatile long neededFrom = Long.MAX_VALUE;

    private volatile long snapshotWantedAt = Long.MAX_VALUE;

    /** Whether the last purge may have left files for a transfer. */
    private boolean deferred;

    Retention(DiskWatch watch) {
        this.watch = watch;
    }

    long snapshotWantedAt() {
        return snapshotWantedAt;
    }

    /** Deletes the files that neither a restart nor the protocol needs. */
    void purge(MemberStorage storage, StorageSummary summary) {
        long needed = watch.health().spaceLow() ? Long.MAX_VALUE : neededFrom;
        deferred = needed != Long.MAX_VALUE;
        storage.purge(summary.base().index(), needed);
    }

    /**
     * Frees space if the last measurement requires that.
     *
     * @param protocol is notified if the log now begins at the newest snapshot
     */
    void review(MemberStorage storage, StorageSummary summary, Consumer<Event> protocol) {
        boolean isTight = storage.isTight();
        LogPoint snapshot = summary.snapshot();
        if (isTight && summary.base().index() < snapshot.index()) {
            summary.compacted(snapshot, snapshot);
            protocol.accept(new Event.SnapshotTaken(snapshot, snapshot));
        }
        if (isTight || deferred) {
            purge(storage, summary);
        }
        snapshotWantedAt = isTight ? storage.prepareCompaction() : Long.MAX_VALUE;
    }
}
