package io.quorate.lock;

import io.quorate.ForAuthors;
import io.quorate.Watcher;
import io.quorate.lease.GrantRule;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeRoots;
import java.util.SortedMap;

/** Starts watchers of all locks or semaphores in a namespace, for tools. */
@ForAuthors
public final class LockWatchers {

    private LockWatchers() {}

    /** Watches the holders and waiters of all locks, by their names. */
    public static Watcher<SortedMap<String, QueueView>> locks(RecipeHost host) {
        return WaitQueue.watchAll(host, RecipeRoots.LOCKS, GrantRule.FIRST_ONLY);
    }

    /** Watches the holders and waiters of all read-write locks, by their names. */
    public static Watcher<SortedMap<String, QueueView>> readWriteLocks(RecipeHost host) {
        return WaitQueue.watchAll(host, RecipeRoots.READ_WRITE_LOCKS, new ReadWriteRule());
    }

    /** Watches the holders and waiters of all semaphores, by their names. */
    public static Watcher<SortedMap<String, QueueView>> semaphores(RecipeHost host) {
        return WaitQueue.watchAll(host, RecipeRoots.SEMAPHORES, RecipeRoots.SEMAPHORE_PERMITS, new SemaphoreRule());
    }

    /** Watches the permits of all semaphores that have an override, by their names. */
    public static Watcher<SortedMap<String, Integer>> permitOverrides(RecipeHost host) {
        return CachingWatcher.start(
                host,
                "overrides below",
                RecipeRoots.SEMAPHORE_PERMITS.toString(),
                RecipeRoots.SEMAPHORE_PERMITS,
                new OverridesProjection());
    }
}
