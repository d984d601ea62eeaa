package io.quorate.queue;

import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** The task queues of one client. All callers that take tasks of the same queue share one place among its consumers. */
public final class TaskQueues {

    private final RecipeContext context;
    private final AtomicLong ids = new AtomicLong();

    /** The takers that have something to do, or had until a moment ago, by the root of their queue. */
    private final ConcurrentMap<Key, TaskTaker> takers = new ConcurrentHashMap<>();

    /** Creates it without a queue. */
    public TaskQueues(RecipeContext context) {
        this.context = context;
    }

    /** Returns the queue of a name. */
    public TaskQueue get(String name, TaskKeys keys, TaskQueueOptions options) {
        return new StoredTaskQueue(context, this, new TaskStore(context, name, keys, ids), options);
    }

    /**
     * Waits for a task and takes it.
     *
     * @param completion completes the future
     */
    CompletableFuture<TaskLease> take(TaskStore store, TaskQueueOptions options, Executor completion) {
        Key root = store.keys().root();
        try {
            return takers.computeIfAbsent(
                            root, key -> new TaskTaker(context, store, taker -> takers.remove(key, taker)))
                    .take(options, completion);
        } catch (SessionClosedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
