package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The log of a simulated member from the member's point of view, including records that are not durable. */
final class WrittenLog {

    private final List<LogRecord> records = new ArrayList<>();
    private LogPoint base = LogPoint.GENESIS;

    /** Returns the point after which the log begins. */
    LogPoint base() {
        return base;
    }

    LogPoint end() {
        return records.isEmpty() ? base : records.get(records.size() - 1).point();
    }

    LogRecord record(long index) {
        return records.get((int) (index - base.index() - 1));
    }

    /** Returns the members and disks that count before a record, given those that count at the base. */
    MembershipState membershipBefore(long index, MembershipState atBase) {
        MembershipState membership = atBase;
        for (LogRecord record : records) {
            membership = record.index() < index ? membership.after(record) : membership;
        }
        return membership;
    }

    /** Returns the last record of a type before an index, or {@code null} if there is none after the base. */
    @Nullable
    LogRecord last(RecordType type, long before) {
        for (int i = records.size() - 1; i >= 0; i--) {
            if (records.get(i).type() == type && records.get(i).index() < before) {
                return records.get(i);
            }
        }
        return null;
    }

    void append(List<LogRecord> batch) {
        records.addAll(batch);
    }

    void truncate(long lastIndex) {
        records.subList((int) (lastIndex - base.index()), records.size()).clear();
    }

    /** Removes the records up to a point. */
    void compact(LogPoint newBase) {
        records.subList(0, (int) (newBase.index() - base.index())).clear();
        base = newBase;
    }

    /** Replaces the whole log. */
    void restart(LogPoint newBase, List<LogRecord> after) {
        records.clear();
        records.addAll(after);
        base = newBase;
    }
}
