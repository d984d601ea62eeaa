package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** All records that leaders have committed. A record never changes. */
final class CommittedHistory {

    private final List<LogRecord> records = new ArrayList<>();
    private MembershipState membership = MembershipState.EMPTY;
    private final NavigableMap<Long, Long> lastByEpoch = new TreeMap<>();

    /** Returns the disks that count according to the committed records. */
    MembershipState membership() {
        return membership;
    }

    long lastIndex() {
        return records.size();
    }

    LogRecord at(long index) {
        return records.get((int) index - 1);
    }

    long hashAt(long index) {
        return index == 0 ? 0 : at(index).hash();
    }

    /** Adds a record that a leader has committed. The record may belong to an older epoch. */
    void add(LogRecord record, long committingEpoch) {
        records.add(record);
        membership = membership.after(record);
        lastByEpoch.put(committingEpoch, record.index());
    }

    /** Returns the last index that leaders before an epoch have committed. */
    long lastIndexBefore(long epoch) {
        long last = 0;
        for (long index : lastByEpoch.headMap(epoch).values()) {
            last = Math.max(last, index);
        }
        return last;
    }

    /** Returns the disks that counted at an index. */
    MembershipState membershipAt(long index) {
        MembershipState at = MembershipState.EMPTY;
        for (LogRecord record : records.subList(0, (int) index)) {
            at = at.after(record);
        }
        return at;
    }

    List<LogRecord> records() {
        return records;
    }
}
