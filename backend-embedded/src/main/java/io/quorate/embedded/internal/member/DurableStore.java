package io.quorate.embedded.internal.member;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.TransactionLog;
import io.quorate.embedded.internal.log.disk.DiskFullException;
import io.quorate.embedded.internal.log.disk.FreeSpace;
import io.quorate.embedded.internal.log.disk.StorageFullException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.StorageCompletion;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a member's data in a directory.
 *
 * <p>It has no thread of its own. Its {@link Runner} calls {@link #take} and {@link #perform} alternately. Each
 * iteration takes all waiting tasks, appends their records, makes them durable by one fsync, and then reports them. The
 * methods of {@link MemberStore} only queue tasks. Other threads write snapshots and read them back (<i>beside</i> the
 * storage's thread), so that appends need not wait. After a failure the store writes nothing more: only recovery at the
 * next start can find out which records are durable.
 *
 * <p>The role number rises with each change of the member's role. The store returns it with each completion, so that
 * the protocol can drop those of an earlier role. The member passes its own snapshot in parts, and sends the next one
 * only after the answer to the last.
 */
final class DurableStore implements MemberStore {

    private static final Logger log = EscapingLogger.of(DurableStore.class);

    private interface Task {
        void run() throws IOException;
    }

    /** A task that the store repeats later if the disk is full. */
    private interface Storing extends Task {

        /** Returns the size of the data that it writes. */
        long bytes();
    }

    private record Install(long bytes, Task task) implements Storing {

        @Override
        public void run() throws IOException {
            task.run();
        }
    }

    /** Appends have a type of their own, because several share one fsync. */
    private record Append(long roleNumber, List<LogRecord> records) implements Storing {

        long lastIndex() {
            return records.get(records.size() - 1).index();
        }

        @Override
        public long bytes() {
            return records.stream().mapToLong(record -> record.payload().length).sum();
        }

        @Override
        public void run() {
            throw new IllegalStateException("appends are done together");
        }
    }

    /** Runs a store, on threads or step by step in a simulation. */
    interface Runner {

        /**
         * Begins to call {@link #take} and {@link #perform} on one thread, the storage's, until the store has ended.
         */
        void begin(DurableStore store);

        /** Called by any thread after it has added a task. */
        default void offered() {}

        /** Called on the storage's thread before it reports durable records; {@code idle} if no other task waits. */
        default void beforeReporting(boolean idle) {}

        /** Starts work that may run at the same time as the storage's thread, which calls this. */
        void beside(Runnable work);

        /** Waits until all work beside the storage's thread has ended. */
        void awaitBeside() throws InterruptedException;
    }

    private final DurableRecovery recovery;
    private final DiskWatch watch;
    private final Retention retention;
    private final Runner runner;
    private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
    private @Nullable Listener listener;

    /** Whether the member has called {@link #close}. {@code closed} follows on the storage's thread. */
    private volatile boolean closing;

    // Confined to the storage's thread.
    private final ArrayDeque<Task> taken = new ArrayDeque<>();
    // Whether the first taken task found the disk full, and is to be repeated.
    private boolean waiting;
    private @Nullable MemberStorage storage;

    /** A summary of the durable data, which {@link #settle} reports once all earlier tasks are complete. */
    private StorageSummary summary = new StorageSummary(EpochPromise.NONE, LogPoint.GENESIS, 0);

    private boolean failed;

    /** The member's own snapshot, from its first part until it is published or abandoned. */
    private @Nullable SnapshotFileWriter own;

    /** A snapshot that was deleted without the member knowing yet. Its next part must not begin a new file. */
    private @Nullable SnapshotInfo discarded;

    /** The failure that has not been reported to the member yet. */
    private @Nullable Throwable unreported;

    private boolean closed;

    DurableStore(DurableRecovery recovery, DiskWatch watch, Runner runner) {
        this.recovery = recovery;
        this.watch = watch;
        this.retention = new Retention(watch);
        this.runner = runner;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener, "the storage is not open");
    }

    private MemberStorage storage() {
        return Objects.requireNonNull(storage, "the storage is not open");
    }

    // ---- asked by the member

    private void offer(Task task) {
        tasks.add(task);
        runner.offered();
    }

    @Override
    public void open(Listener newListener) {
        listener = newListener;
        tasks.add(this::recover);
        runner.begin(this);
    }

    @Override
    public void settle(long roleNumber) {
        offer(() -> listener().completed(new StorageCompletion.Settled(roleNumber, summary.state())));
    }

    @Override
    public void append(long roleNumber, List<LogRecord> records) {
        offer(new Append(roleNumber, records));
    }

    @Override
    public void truncate(long roleNumber, long lastIndex) {
        offer(() -> {
            summary.truncated(storage().truncate(lastIndex));
            listener().completed(new StorageCompletion.Truncated(roleNumber, summary.end()));
        });
    }

    @Override
    public void persistPromise(long roleNumber, EpochPromise promise) {
        offer(() -> {
            MemberStorage open = storage();
            recovery.beforePromise();
            if (!open.meta().bootstrapped()) {
                // The first promise is the first time that others may count on what this member keeps.
                open.markBootstrapped();
            }
            open.accept(promise);
            if (promise.voter() && !open.mayVote()) {
                open.markResynchronized();
            }
            summary.promised(promise);
            listener().completed(new StorageCompletion.PromisePersisted(roleNumber, promise));
        });
    }

    @Override
    public void install(long roleNumber, Received snapshot) {
        Task installation = () -> {
            discardOwn();
            LogPoint point = snapshot.point();
            SnapshotFileWriter writer =
                    fill(storage().beginReceiving(new SnapshotInfo(point, snapshot.digest())), snapshot.content());
            recovery.note(storage(), snapshot.membership());
            storage().install(writer);
            summary.installed(point, recovery.complete(snapshot.membership()));
            listener().completed(new StorageCompletion.SnapshotInstalled(roleNumber, point));
        };
        offer(new Install(
                snapshot.content().stream().mapToLong(chunk -> chunk.length).sum(), installation));
    }

    /** Finishes a snapshot, or gives it up and holds no file open for it. */
    private static SnapshotFileWriter fill(SnapshotFileWriter writer, List<byte[]> content) throws IOException {
        try (writer) {
            for (byte[] chunk : content) {
                SnapshotChunks.write(writer, chunk);
            }
            writer.finish();
            return writer;
        }
    }

    @Override
    public void readSnapshot(LogPoint point, long position, long maxBytes, Consumer<Optional<SnapshotPart>> reader) {
        offer(() -> reader.accept(recovery.part(storage(), point, position, maxBytes)));
    }

    @Override
    public void readRecords(long from, long to, long maxBytes, Consumer<Optional<List<LogRecord>>> reader) {
        offer(() -> {
            TransactionLog file = storage().log();
            boolean isKept = from >= file.firstIndex() && to <= file.durable().index();
            reader.accept(isKept ? Optional.of(file.read(from, to, maxBytes)) : Optional.empty());
        });
    }

    @Override
    public void retainFrom(long index) {
        retention.neededFrom = index;
    }

    @Override
    public long snapshotWantedAt() {
        return retention.snapshotWantedAt();
    }

    @Override
    public StoreHealth health() {
        return watch.health();
    }

    @Override
    public void invalidate(String reason) {
        offer(() -> storage().invalidate(reason));
    }

    @Override
    public void close() {
        // In this order: the thread that takes the task must see the flag.
        closing = true;
        offer(() -> closed = true);
    }

    // ---- snapshots

    @Override
    public void addToSnapshot(LogPoint point, long digest, List<byte[]> part) {
        SnapshotInfo snapshot = new SnapshotInfo(point, digest);
        offer(() -> writeBeside(snapshot, part, false, writer -> listener().snapshotPartWritten()));
    }

    @Override
    public void keepSnapshot(LogPoint point, long digest, long baseIndex, List<byte[]> lastPart) {
        SnapshotInfo snapshot = new SnapshotInfo(point, digest);
        offer(() -> writeBeside(snapshot, lastPart, true, writer -> publish(writer, baseIndex)));
    }

    /**
     * Lets another thread write a part. {@code then} runs on the storage's thread, unless the snapshot is abandoned.
     */
    private void writeBeside(
            SnapshotInfo snapshot, List<byte[]> part, boolean isLast, Consumer<SnapshotFileWriter> then)
            throws IOException {
        if (snapshot.equals(discarded)) {
            reportAbandoned();
            return;
        }
        try {
            SnapshotFileWriter writer = own == null ? storage().beginSnapshot(snapshot) : own;
            own = writer;
            runner.beside(() -> write(writer, part, isLast, then));
        } catch (StorageFullException | OutOfMemoryError e) {
            // The error means that the process can start no thread now.
            abandon(e);
        }
    }

    /** Runs beside the storage's thread. */
    private void write(
            SnapshotFileWriter writer, List<byte[]> part, boolean isLast, Consumer<SnapshotFileWriter> then) {
        try {
            for (byte[] chunk : part) {
                if (closing) {
                    return;
                }
                SnapshotChunks.write(writer, chunk);
            }
            if (isLast) {
                writer.finish();
            }
            offer(() -> onWritten(writer, then));
        } catch (DiskFullException e) {
            offer(() -> abandon(e));
        } catch (IOException | RuntimeException | VirtualMachineError | LinkageError e) {
            offer(() -> {
                throw new IOException(printable("writing " + writer.snapshot() + " failed: " + e.getMessage()), e);
            });
        }
    }

    private void onWritten(SnapshotFileWriter writer, Consumer<SnapshotFileWriter> then) {
        if (writer == own) {
            then.accept(writer);
        } else {
            reportAbandoned();
        }
    }

    /** Deletes the unpublished snapshot, if any. The member learns of that in answer to its next or current part. */
    private void discardOwn() throws InterruptedIOException {
        SnapshotFileWriter writer = own;
        if (writer == null) {
            return;
        }
        try {
            runner.awaitBeside();
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while a part of a snapshot was being written");
        }
        writer.abandon();
        discarded = writer.snapshot();
        own = null;
    }

    private void reportAbandoned() {
        discarded = null;
        listener().snapshotAbandoned();
    }

    /** Adds the finished snapshot to the directory. The log must keep the records after {@code baseIndex}. */
    private void publish(SnapshotFileWriter writer, long baseIndex) {
        own = null;
        MemberStorage open = storage();
        open.publish(writer);
        LogPoint point = writer.snapshot().point();
        LogPoint base = open.log().pointAt(baseIndex);
        summary.compacted(point, base);
        listener().completed(new Event.SnapshotTaken(point, base));
        purgeBeside(open);
    }

    /**
     * Deletes old snapshots and segments: first the newer snapshots are read back, to prove that they can replace them.
     */
    private void purgeBeside(MemberStorage open) {
        try {
            runner.beside(() -> {
                open.verifyKept();
                offer(() -> retention.purge(open, summary));
            });
        } catch (OutOfMemoryError e) {
            log.warn("member {} keeps superfluous files until its next snapshot: {}", recovery.member, e.getMessage());
        }
    }

    private void abandon(Throwable cause) throws IOException {
        discardOwn();
        log.warn(
                "member {} can take no snapshot now, and keeps its log instead: {}",
                recovery.member,
                cause.getMessage());
        reportAbandoned();
    }

    // ---- on the storage's thread

    /**
     * Takes all waiting tasks.
     *
     * @param millis how long to wait for the first one, at most
     * @return whether there is anything to perform
     */
    boolean take(long millis) throws InterruptedException {
        Task first = tasks.poll(millis, TimeUnit.MILLISECONDS);
        if (first == null) {
            return false;
        }
        taken.add(first);
        tasks.drainTo(taken);
        if (taken.stream().anyMatch(Storing.class::isInstance)) {
            watch.begin();
        }
        return true;
    }

    /** Performs the taken tasks until the disk is full, and measures the free space. */
    void perform() {
        if (closed) {
            return;
        }
        reportFailure();
        try {
            if (storage != null && !failed && watch.measureSpace(storage)) {
                retention.review(storage, summary, listener()::completed);
            }
            if (!failed && (!waiting || mayTryAgain())) {
                performTaken();
                waiting = false;
                watch.end();
            }
        } catch (DiskFullException | StorageFullException e) {
            if (taken.peek() instanceof Storing) {
                // Keep the task and those after it, in order, and repeat it later.
                waiting = true;
                watch.full(String.valueOf(e.getMessage()));
            } else {
                fail(e);
            }
        } catch (IOException | RuntimeException | VirtualMachineError | LinkageError e) {
            // Also an error, such as a lack of memory: this thread must continue, to report it and to release the
            // directory.
            fail(e);
        }
        // A failed store performs no more tasks. One that waits for space gives up once its member closes it.
        closed |= closing && (failed || waiting);
        if (failed || closed) {
            taken.clear();
        }
        if (closed) {
            release();
            listener().closed();
        }
    }

    private void fail(Throwable cause) {
        failed = true;
        unreported = cause;
        watch.end();
        reportFailure();
    }

    /** Reports a failure. If there is not even memory for the report, it follows in the next iteration. */
    private void reportFailure() {
        Throwable cause = unreported;
        if (cause != null) {
            listener().failed(cause);
            unreported = null;
        }
    }

    /** Returns how long the runner may wait for a task before it calls {@link #perform}. */
    long pauseMillis() {
        return watch.pauseMillis();
    }

    boolean hasEnded() {
        return closed;
    }

    /**
     * Returns whether the taken tasks wait for space on the disk. The runner calls {@link #perform} again after a
     * while.
     */
    boolean waitsForRoom() {
        return waiting && !closed;
    }

    /** Returns whether the waiting task fits. It may use the reserve, because deletions may wait behind it. */
    private boolean mayTryAgain() {
        FreeSpace space = watch.health().space();
        if (space.isLow() && taken.peek() instanceof Storing task && !space.fits(task.bytes())) {
            return false;
        }
        watch.begin();
        return true;
    }

    private void release() {
        MemberStorage open = storage;
        if (open == null) {
            return;
        }
        try {
            runner.awaitBeside();
            try (open) {
                discardOwn();
            }
        } catch (InterruptedException | InterruptedIOException e) {
            log.warn("the storage of member {} was interrupted while it waited for a snapshot", recovery.member);
        } catch (RuntimeException | Error e) {
            if (!failed) {
                log.error("the data directory of member {} could not be closed in good order", recovery.member, e);
            }
        }
    }

    private void performTaken() throws IOException {
        try {
            while (!closed && !taken.isEmpty()) {
                if (taken.peek() instanceof Append) {
                    force();
                } else {
                    taken.element().run();
                    taken.remove();
                }
            }
        } catch (DiskFullException | StorageFullException e) {
            // The task needs the space of an unfinished snapshot, whose further parts would wait behind it.
            discardOwn();
            throw e;
        }
    }

    /** Performs the appends at the head of the taken tasks with one fsync. */
    private void force() throws IOException {
        watch.beginIfIdle();
        List<Append> appends = new ArrayList<>();
        for (Task task : taken) {
            if (!(task instanceof Append append)) {
                break;
            }
            recovery.note(storage(), append.records());
            append(append.records());
            appends.add(append);
        }
        storage().log().sync();
        watch.end();
        for (Append append : appends) {
            recovery.noteDurable(append.records());
            taken.remove();
            summary.appended(append.records());
        }
        runner.beforeReporting(taken.isEmpty() && tasks.isEmpty());
        report(appends);
    }

    /** Appends records, except those that were appended before the disk was full. */
    private void append(List<LogRecord> records) {
        TransactionLog file = storage().log();
        long end = file.end().index();
        file.append(
                waiting
                        ? records.stream()
                                .filter(record -> record.index() > end)
                                .toList()
                        : records);
    }

    /** Reports only the last append of each role, because a completion covers all earlier records. */
    private void report(List<Append> appends) {
        for (int i = 0; i < appends.size(); i++) {
            Append append = appends.get(i);
            if (i + 1 == appends.size() || appends.get(i + 1).roleNumber() != append.roleNumber()) {
                listener().completed(new StorageCompletion.Appended(append.roleNumber(), append.lastIndex()));
            }
        }
    }

    private void recover() throws IOException {
        DurableRecovery.Found found = recovery.open();
        storage = found.storage();
        summary = found.summary();
        listener().recovered(recovery.read(found));
        if (found.storage().keepsMoreThanNeeded()) {
            // A member that often dies before it purges would otherwise keep all its snapshots.
            purgeBeside(found.storage());
        }
    }
}
