package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of a replicated log, in memory: the consecutive records after a position, the <em>base</em>. Moving the base
 * drops older records. {@link Replica} keeps the unapplied records in one, and {@link InMemoryMemberStore} its whole
 * log. Not thread-safe.
 */
final class LogTail {

    private LogPoint base;
    private final List<LogRecord> records = new ArrayList<>();
    private long appendedBytes;

    LogTail(LogPoint base, List<LogRecord> records) {
        this.base = base;
        append(records);
    }

    LogPoint base() {
        return base;
    }

    /** Returns the index of the last record. */
    long end() {
        return base.index() + records.size();
    }

    /**
     * Returns the size of all payloads that were added since the log began at a snapshot, those that were dropped
     * included.
     */
    long appendedBytes() {
        return appendedBytes;
    }

    LogPoint pointAt(long index) {
        return index == base.index() ? base : get(index).point();
    }

    LogRecord get(long index) {
        return records.get((int) (index - base.index() - 1));
    }

    List<LogRecord> batch(long from, long to) {
        return List.copyOf(records.subList((int) (from - base.index() - 1), (int) (to - base.index())));
    }

    void append(List<LogRecord> more) {
        records.addAll(more);
        for (LogRecord record : more) {
            appendedBytes += record.payload().length;
        }
    }

    void truncate(long lastIndex) {
        records.subList((int) (lastIndex - base.index()), records.size()).clear();
    }

    void compact(long newBase) {
        LogPoint point = pointAt(newBase);
        records.subList(0, (int) (newBase - base.index())).clear();
        base = point;
    }

    void restart(LogPoint point) {
        records.clear();
        base = point;
        appendedBytes = 0;
    }
}
