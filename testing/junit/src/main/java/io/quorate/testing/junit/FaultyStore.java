package io.quorate.testing.junit;

import io.quorate.embedded.internal.log.disk.FreeSpace;
import io.quorate.embedded.internal.member.MemberStore;
import io.quorate.embedded.internal.member.StoreHealth;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the storage of a member, and fails as the test's {@link DiskFaults} demand. A failed fsync is reported to the
 * listener once. All later writes are dropped without an answer, so a restart finds only what was durable before.
 *
 * <p>Each start of a member gets a new object. Not thread-safe: only the thread that runs the member may write.
 */
final class FaultyStore implements MemberStore {

    /** The space that {@link #health} reports while the test has filled the disk. Writes still succeed. */
    private static final FreeSpace FILLED =
            new FreeSpace("the disk that the test has filled", 0, 64 << 20, true, Optional.empty());

    private final MemberStore store;
    private final DiskFaults faults;
    private @Nullable Listener listener;
    private boolean failed;

    FaultyStore(MemberStore store, DiskFaults faults) {
        this.store = store;
        this.faults = faults;
    }

    @Override
    public void open(Listener target) {
        listener = target;
        store.open(target);
    }

    /** Runs an operation that needs an fsync, unless the fsync fails. */
    private void force(Runnable operation) {
        Listener reported = listener;
        if (!failed && faults.failsForce() && reported != null) {
            failed = true;
            reported.failed(new IOException("fsync: Input/output error (a fault that the test has injected)"));
        } else if (!failed) {
            operation.run();
        }
    }

    @Override
    public void settle(long roleNumber) {
        force(() -> store.settle(roleNumber));
    }

    @Override
    public void append(long roleNumber, List<LogRecord> records) {
        force(() -> store.append(roleNumber, records));
    }

    @Override
    public void truncate(long roleNumber, long lastIndex) {
        force(() -> store.truncate(roleNumber, lastIndex));
    }

    @Override
    public void persistPromise(long roleNumber, EpochPromise promise) {
        force(() -> store.persistPromise(roleNumber, promise));
    }

    @Override
    public void install(long roleNumber, Received snapshot) {
        force(() -> store.install(roleNumber, snapshot));
    }

    @Override
    public void addToSnapshot(LogPoint point, long digest, List<byte[]> part) {
        if (!failed) {
            store.addToSnapshot(point, digest, part);
        }
    }

    @Override
    public void keepSnapshot(LogPoint point, long digest, long baseIndex, List<byte[]> lastPart) {
        force(() -> store.keepSnapshot(point, digest, baseIndex, lastPart));
    }

    @Override
    public void readSnapshot(LogPoint point, long position, long maxBytes, Consumer<Optional<SnapshotPart>> reader) {
        store.readSnapshot(point, position, maxBytes, reader);
    }

    @Override
    public void retainFrom(long index) {
        store.retainFrom(index);
    }

    @Override
    public long snapshotWantedAt() {
        return store.snapshotWantedAt();
    }

    @Override
    public void readRecords(long from, long to, long maxBytes, Consumer<Optional<List<LogRecord>>> reader) {
        store.readRecords(from, to, maxBytes, reader);
    }

    @Override
    public StoreHealth health() {
        StoreHealth health = store.health();
        return faults.isFull()
                ? new StoreHealth(FILLED, health.full(), health.stalled(), health.slow(), health.metrics())
                : health;
    }

    @Override
    public void invalidate(String reason) {
        store.invalidate(reason);
    }

    @Override
    public void close() {
        store.close();
    }
}
