package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.StorageCompletion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MemberStore} of a member without a data directory. It keeps the log and the snapshots in memory, so they
 * survive a restart of the member but not of the process. Each operation completes at once. Confined to the member's
 * thread.
 */
final class InMemoryMemberStore implements MemberStore {

    private final StorageSummary summary = new StorageSummary(EpochPromise.NONE, LogPoint.GENESIS, 0);
    private final LogTail log = new LogTail(LogPoint.GENESIS, List.of());
    private LogPoint snapshot = LogPoint.GENESIS;
    private List<byte[]> content = List.of();
    // A leader may have decided to send the snapshot before the newest one.
    private LogPoint previous = LogPoint.GENESIS;
    private List<byte[]> previousContent = List.of();
    /** The content so far of the snapshot that the member is taking. */
    private final List<byte[]> parts = new ArrayList<>();

    private @Nullable Listener listener;

    private Listener listener() {
        return Objects.requireNonNull(listener, "the storage is not open");
    }

    private void done(Event completion) {
        listener().completed(completion);
    }

    @Override
    public void open(Listener newListener) {
        listener = newListener;
        parts.clear();
        long end = summary.end().index();
        List<LogRecord> records = end == snapshot.index() ? List.of() : log.batch(snapshot.index() + 1, end);
        // Like a store on disk, begin the new run with a log that starts at the snapshot.
        log.compact(snapshot.index());
        summary.compacted(snapshot, snapshot);
        StateMachine state = snapshot.index() == 0 ? new StateMachine() : Replica.load(content, snapshot);
        newListener.recovered(new Recovered(summary.state(), state, records, Optional.empty()));
    }

    @Override
    public void settle(long roleNumber) {
        done(new StorageCompletion.Settled(roleNumber, summary.state()));
    }

    @Override
    public void append(long roleNumber, List<LogRecord> records) {
        log.append(records);
        summary.appended(records);
        done(new StorageCompletion.Appended(
                roleNumber, records.get(records.size() - 1).index()));
    }

    @Override
    public void truncate(long roleNumber, long lastIndex) {
        log.truncate(lastIndex);
        summary.truncated(log.pointAt(lastIndex));
        done(new StorageCompletion.Truncated(roleNumber, summary.end()));
    }

    @Override
    public void persistPromise(long roleNumber, EpochPromise promise) {
        summary.promised(promise);
        done(new StorageCompletion.PromisePersisted(roleNumber, promise));
    }

    @Override
    public void install(long roleNumber, Received received) {
        LogPoint point = received.point();
        parts.clear();
        log.restart(point);
        summary.installed(point, received.membership());
        snapshot = point;
        content = received.content();
        done(new StorageCompletion.SnapshotInstalled(roleNumber, point));
    }

    @Override
    public void addToSnapshot(LogPoint point, long digest, List<byte[]> part) {
        parts.addAll(part);
        listener().snapshotPartWritten();
    }

    @Override
    public void keepSnapshot(LogPoint point, long digest, long baseIndex, List<byte[]> lastPart) {
        parts.addAll(lastPart);
        log.compact(baseIndex);
        LogPoint base = log.base();
        summary.compacted(point, base);
        previous = snapshot;
        previousContent = content;
        snapshot = point;
        content = List.copyOf(parts);
        parts.clear();
        done(new Event.SnapshotTaken(point, base));
    }

    @Override
    public void readSnapshot(LogPoint point, long position, long maxBytes, Consumer<Optional<SnapshotPart>> reader) {
        // The chunks are in the heap anyway, and all receivers share them.
        List<byte[]> chunks = point.equals(snapshot) ? content : point.equals(previous) ? previousContent : null;
        reader.accept(Optional.ofNullable(chunks).map(all -> new SnapshotPart(all, 0, true)));
    }

    @Override
    public void readRecords(long from, long to, long maxBytes, Consumer<Optional<List<LogRecord>>> reader) {
        reader.accept(
                from > log.base().index() && to <= log.end() ? Optional.of(log.batch(from, to)) : Optional.empty());
    }

    @Override
    public void close() {
        listener().closed();
    }
}
