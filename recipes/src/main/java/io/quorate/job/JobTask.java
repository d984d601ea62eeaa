package io.quorate.job;

import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.AsyncRun;
import io.quorate.lease.LeaseTask;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Adapts the user's task of a scheduled job, blocking or asynchronous, to one form. Safe for use by many threads. */
interface JobTask {

    /**
     * Starts the task. The job's serial executor calls it.
     *
     * @param onBegin runs right before the user's code; never if the request to stop comes first
     */
    CompletableFuture<?> start(JobRun run, Runnable onBegin);

    /** Returns whether the calling thread was started for this task. */
    default boolean isCurrent() {
        return false;
    }

    static JobTask async(AsyncLeaseTask<? super JobRun> task) {
        return (run, onBegin) -> {
            onBegin.run();
            return AsyncRun.call(task, run, run::onStop);
        };
    }

    static JobTask blocking(LeaseTask<? super JobRun> task) {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        return new JobTask() {
            @Override
            public CompletableFuture<?> start(JobRun run, Runnable onBegin) {
                return run.runOnThread(term -> {
                    threads.add(Thread.currentThread());
                    try {
                        onBegin.run();
                        task.run(run);
                    } finally {
                        threads.remove(Thread.currentThread());
                    }
                });
            }

            @Override
            public boolean isCurrent() {
                return threads.contains(Thread.currentThread());
            }
        };
    }
}
