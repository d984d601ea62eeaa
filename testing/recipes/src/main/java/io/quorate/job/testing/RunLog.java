package io.quorate.job.testing;

import io.quorate.job.JobRun;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.LeaseTask;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Remembers the runs of a job on all instances, in the order in which they began, and lets a test end them. */
final class RunLog {

    /** One run on one instance. */
    static final class Entry {
        final String instance;
        final JobRun run;
        final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
        volatile boolean stopped;
        volatile boolean heldWhenStopped;

        /** How many runs had begun when this one was asked to stop. */
        volatile int begunWhenStopped;

        Entry(String instance, JobRun run) {
            this.instance = instance;
            this.run = run;
        }
    }

    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    /** Returns a task whose runs end at once. */
    AsyncLeaseTask<JobRun> brief(String instance) {
        return run -> {
            entries.add(new Entry(instance, run));
            return CompletableFuture.completedFuture(null);
        };
    }

    /** Returns a task whose runs last until the test ends them, even after the request to stop. */
    AsyncLeaseTask<JobRun> lasting(String instance) {
        return run -> {
            Entry entry = new Entry(instance, run);
            run.onStop(() -> {
                entry.heldWhenStopped = run.isHeld();
                entry.begunWhenStopped = entries.size();
                entry.stopped = true;
            });
            entries.add(entry);
            return entry.end;
        };
    }

    /** Returns a task whose runs last until they are asked to stop, and then give up. */
    AsyncLeaseTask<JobRun> obedient(String instance) {
        AsyncLeaseTask<JobRun> lasting = lasting(instance);
        return run -> {
            CompletableFuture<?> end = lasting.run(run).toCompletableFuture();
            run.onStop(() -> end.cancel(false));
            return end;
        };
    }

    /** Returns a task whose runs block a thread until it is interrupted. */
    LeaseTask<JobRun> blocking(String instance) {
        return run -> {
            entries.add(new Entry(instance, run));
            new CountDownLatch(1).await();
        };
    }

    List<Entry> all() {
        return List.copyOf(entries);
    }

    Entry last() {
        return entries.get(entries.size() - 1);
    }

    int size() {
        return entries.size();
    }

    /** Returns the due times in the order in which the runs began. */
    List<Instant> dueTimes() {
        return entries.stream().map(entry -> entry.run.dueAt()).toList();
    }
}
