package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.zab.DurableState;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.History;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import java.util.ArrayList;
import java.util.List;

/**
 * Summarizes a member's storage without the records: the promised epoch, the last snapshot, where the log and each of
 * its epochs begin, where it ends, and the {@link MembershipState}: the members, the disk of each that counts in
 * quorums, and the format. A {@link MemberStore} keeps it, and reports it to the ZAB protocol at the start and after
 * each change of role.
 *
 * <p>The store updates it only after an operation that a power cut cannot undo. Confined to the store's thread.
 */
final class StorageSummary {

    private EpochPromise promise;
    private LogPoint snapshot;

    /** The point after which the log begins. It may precede the snapshot, because lagging followers need records. */
    private LogPoint base;

    private LogPoint end;
    private final List<LogPoint> epochStarts = new ArrayList<>();

    /** The number of the member's disk, which changes whenever its content is lost. */
    private final long disk;

    private MembershipState membershipAtBase = MembershipState.EMPTY;
    /** The records after the base that change the membership. They stay separate: a truncation may undo them. */
    private final List<LogRecord> membershipRecords = new ArrayList<>();

    /** Creates the summary of a storage with an empty log. */
    StorageSummary(EpochPromise promise, LogPoint snapshot, long disk) {
        this.promise = promise;
        this.disk = disk;
        this.snapshot = snapshot;
        this.base = snapshot;
        this.end = snapshot;
    }

    DurableState state() {
        return new DurableState(promise, new History(base, epochStarts, end), snapshot, disk, membership());
    }

    private MembershipState membership() {
        MembershipState membership = membershipAtBase;
        for (LogRecord record : membershipRecords) {
            membership = membership.after(record);
        }
        return membership;
    }

    /** Sets the members and disks that counted at the snapshot. Call this before any later record is added. */
    void begunWith(MembershipState membership) {
        membershipAtBase = membership;
    }

    LogPoint snapshot() {
        return snapshot;
    }

    LogPoint base() {
        return base;
    }

    LogPoint end() {
        return end;
    }

    void promised(EpochPromise newPromise) {
        promise = newPromise;
    }

    void appended(List<LogRecord> records) {
        for (LogRecord record : records) {
            // Each epoch begins with a NEWLEADER record. All other types but TXN change the membership.
            if (record.type() == RecordType.NEWLEADER) {
                epochStarts.add(record.point());
            } else if (record.type() != RecordType.TXN) {
                membershipRecords.add(record);
            }
        }
        if (!records.isEmpty()) {
            // Create a point for the last record only: this runs for every commit.
            end = records.get(records.size() - 1).point();
        }
    }

    void truncated(LogPoint newEnd) {
        end = newEnd;
        epochStarts.removeIf(start -> start.index() > newEnd.index());
        membershipRecords.removeIf(record -> record.index() > newEnd.index());
    }

    void installed(LogPoint point, MembershipState membership) {
        snapshot = point;
        base = point;
        end = point;
        epochStarts.clear();
        membershipAtBase = membership;
        membershipRecords.clear();
    }

    void compacted(LogPoint newSnapshot, LogPoint newBase) {
        snapshot = newSnapshot;
        base = newBase;
        epochStarts.removeIf(start -> start.index() <= newBase.index());
        while (!membershipRecords.isEmpty() && membershipRecords.get(0).index() <= newBase.index()) {
            membershipAtBase = membershipAtBase.after(membershipRecords.remove(0));
        }
    }
}
