package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.RecoveryReport;
import io.quorate.embedded.internal.zab.DurableState;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The data that a member's disk must hold after a power cut. It changes when a storage operation has returned, and a
 * recovery replaces it by the data that it found.
 */
public final class RecordedImage {

    private EpochPromise promise = EpochPromise.NONE;
    private LogPoint base = LogPoint.GENESIS;
    private LogPoint snapshot = LogPoint.GENESIS;
    private long disk;
    private final List<LogRecord> records = new ArrayList<>();

    /** Returns an image that continues from here by itself. */
    public RecordedImage copy() {
        RecordedImage copy = new RecordedImage();
        copy.promise = promise;
        copy.base = base;
        copy.snapshot = snapshot;
        copy.disk = disk;
        copy.records.addAll(records);
        return copy;
    }

    /** Returns the number of the disk. */
    public long disk() {
        return disk;
    }

    /** Returns the durable promise. */
    public EpochPromise promise() {
        return promise;
    }

    /** Returns the point that the log starts after. */
    public LogPoint base() {
        return base;
    }

    /** Returns the point of the newest snapshot. */
    public LogPoint snapshot() {
        return snapshot;
    }

    /** Returns the point of the last record. */
    public LogPoint end() {
        return records.isEmpty() ? base : records.get(records.size() - 1).point();
    }

    /** Returns the records after the base. */
    public List<LogRecord> records() {
        return records;
    }

    /** Returns the record at an index that the log holds. */
    public LogRecord record(long index) {
        return records.get((int) (index - base.index() - 1));
    }

    /** Returns the chain hash at an index from base to end. */
    public long hashAt(long index) {
        return index == base.index() ? base.hash() : record(index).hash();
    }

    void promised(EpochPromise newPromise) {
        promise = newPromise;
    }

    void appended(List<LogRecord> batch) {
        records.addAll(batch);
    }

    void truncated(long lastIndex) {
        records.subList((int) (lastIndex - base.index()), records.size()).clear();
    }

    void installed(LogPoint point) {
        records.clear();
        base = point;
        snapshot = point;
    }

    void compacted(LogPoint newSnapshot, LogPoint newBase) {
        if (newBase.index() > base.index()) {
            records.subList(0, (int) (newBase.index() - base.index())).clear();
            base = newBase;
        }
        snapshot = newSnapshot;
    }

    /**
     * Fails if a recovery has lost data of this image.
     *
     * @param change the change that was under way when the last run ended, or {@code null}
     * @param lost creates the failure from a description of the loss
     */
    void compareWith(
            DurableRecovery.Found opened,
            MemberStore.Recovered recovered,
            SteppedStore.@Nullable Interrupted change,
            Function<String, RuntimeException> lost) {
        EpochPromise found = recovered.state().promise();
        if (opened.storage().report().outcome() == RecoveryReport.Outcome.QUARANTINED || !found.voter()) {
            return;
        }
        if (found.epoch() < promise.epoch()) {
            throw lost.apply("promise " + promise + ", found " + found);
        }
        LogPoint installed = change == null ? null : change.installed();
        if (installed != null && recovered.state().snapshot().index() == installed.index()) {
            return;
        }
        long through = change == null ? end().index() : Math.min(change.keptThrough(), end().index());
        LogPoint last = recovered.state().history().end();
        if (last.index() < through
                || (through > base.index()
                        && through >= opened.storage().log().firstIndex() - 1
                        && opened.storage().log().pointAt(through).hash() != hashAt(through))) {
            throw lost.apply("log up to " + end() + ", found one up to " + last);
        }
    }

    void recovered(DurableState found, List<LogRecord> after) {
        promise = found.promise();
        base = found.snapshot();
        snapshot = found.snapshot();
        disk = found.disk();
        records.clear();
        records.addAll(after);
    }
}
