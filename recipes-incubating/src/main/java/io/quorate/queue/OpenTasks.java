package io.quorate.queue;

import io.quorate.QuorateException;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.kit.BackendText;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches the tasks and consumers of a task queue, and applies the changes to the {@link TaskBoard}, this client's copy
 * of them. The {@link TaskTaker} starts and stops the watch as its callers need it. Confined to the taker's serial
 * executor.
 */
final class OpenTasks implements PersistentWatch.Listener {

    private static final Logger log = BackendText.logger(OpenTasks.class);

    private final RecipeContext context;
    private final TaskStore store;
    private final TaskBoard board;
    private final Executor serialExecutor;
    private final Runnable onChange;
    private @Nullable PersistentWatch watch;
    private boolean isCurrent;

    /**
     * Creates an updater that {@link #watch()} starts.
     *
     * @param onChange called on the serial executor when there may be other tasks
     */
    OpenTasks(RecipeContext context, TaskStore store, TaskBoard board, Executor serialExecutor, Runnable onChange) {
        this.context = context;
        this.store = store;
        this.board = board;
        this.serialExecutor = serialExecutor;
        this.onChange = onChange;
    }

    /** Returns whether the board follows the queue. */
    boolean isCurrent() {
        return isCurrent;
    }

    /** Returns whether the board follows the queue on a connected session. */
    boolean isConnected() {
        return watch != null && watch.isConnected();
    }

    /** Reads all tasks and follows them from then on, unless it does so already. */
    void watch() {
        if (watch == null) {
            // The taken tasks are included: a consumer can join, take a task and disappear between two batches.
            PersistentWatch next =
                    new PersistentWatch(context, serialExecutor, store.keys().tasks(), Watch.Scope.SUBTREE, this);
            watch = next;
            next.connect();
        }
    }

    void stop() {
        PersistentWatch current = watch;
        watch = null;
        isCurrent = false;
        if (current != null) {
            current.close();
        }
    }

    @Override
    public void onBatch(WatchBatch batch) {
        isCurrent = true;
        board.apply(batch, context.ticker().nanos());
        onChange.run();
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        log.warn("A consumer of {} cannot read it, and keeps trying: {}", store, cause.getMessage());
    }

    @Override
    public void onClosed(QuorateException cause) {
        // The client loses its ticket as well, and that ends all calls.
    }
}
