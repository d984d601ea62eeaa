package io.quorate.queue;

import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.recipe.ClientResources;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state that all task queues of one client share: the counter for task ids, and one {@link TaskTaker} for each
 * queue from which the client takes tasks. Safe for use by many threads.
 */
final class TaskQueues {

    private final RecipeContext context;
    private final AtomicLong ids = new AtomicLong();

    /** The takers that have something to do, or had until a moment ago, by the root of their queue. */
    private final ConcurrentMap<Key, TaskTaker> takers = new ConcurrentHashMap<>();

    TaskQueues(RecipeContext context) {
        this.context = context;
        context.shared(ClientResources.class, ClientResources::withoutThreads)
                .onRelease(() -> takers.values().forEach(TaskTaker::skipIdleTimeout));
    }

    /** Returns the store of a queue. */
    TaskStore store(String name) {
        return new TaskStore(
                context,
                name,
                new TaskKeys(RecipeKeys.ofQueue(context, TaskQueue.ROOT, name, TaskKeys.LONGEST_PATH)),
                ids);
    }

    /** Passes a request to the client's only taker of a queue, and starts one if there is none. */
    CompletableFuture<TaskLease> submit(TaskStore store, TakeRequest request) {
        try {
            takerOf(store).submit(request);
        } catch (SessionClosedException e) {
            request.fail(e);
        }
        return request.result();
    }

    private TaskTaker takerOf(TaskStore store) {
        Key root = store.keys().root();
        TaskTaker known = takers.get(root);
        if (known != null) {
            return known;
        }
        TaskTaker created = new TaskTaker(context, this, store);
        known = takers.putIfAbsent(root, created);
        if (known != null) {
            return known;
        }
        created.start();
        return created;
    }

    /** Forgets the taker of a queue, which is about to close because it is idle. */
    void forgetTaker(TaskStore store) {
        takers.remove(store.keys().root());
    }
}
