package io.quorate.leader.testing;

import io.quorate.leader.Leadership;
import io.quorate.lease.AsyncLeaseTask;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A task that ends when a test says so, and remembers each of its runs. */
final class ManualTask implements AsyncLeaseTask<Leadership> {

    /** One run. */
    static final class Run {
        final Leadership leadership;
        final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
        volatile boolean stopped;
        volatile boolean heldWhenStopped;

        Run(Leadership leadership) {
            this.leadership = leadership;
        }
    }

    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private final List<String> log;
    private final boolean complies;

    /**
     * Creates a task.
     *
     * @param log where it writes down what happens to it
     * @param complies whether it ends at once when it is asked to stop
     */
    ManualTask(List<String> log, boolean complies) {
        this.log = log;
        this.complies = complies;
    }

    @Override
    public CompletionStage<?> run(Leadership leadership) {
        Run run = new Run(leadership);
        log.add("task begins");
        leadership.onStop(() -> {
            log.add("task is asked to stop");
            run.heldWhenStopped = leadership.isHeld();
            run.stopped = true;
            if (complies) {
                log.add("task ends");
                run.end.complete(null);
            }
        });
        runs.add(run);
        return run.end;
    }

    List<Run> runs() {
        return List.copyOf(runs);
    }

    Run last() {
        return runs.get(runs.size() - 1);
    }
}
