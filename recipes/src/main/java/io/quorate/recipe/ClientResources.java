package io.quorate.recipe;

import io.quorate.ForAuthors;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * The resources that a client holds for itself, and that its user cannot close. The test kit needs them to distinguish
 * leaks from caches. Each client has one instance among its shared objects. Safe for use by many threads.
 */
@ForAuthors
public final class ClientResources {

    private final List<Runnable> releases = new CopyOnWriteArrayList<>();
    private final List<String> roots = new CopyOnWriteArrayList<>();
    private final Predicate<Thread> threads;

    /** Creates the resources of a client, given a test for its threads. */
    public ClientResources(Predicate<Thread> threads) {
        this.threads = threads;
    }

    /** Creates the resources of a context that has no threads. Fits the factory of a shared object. */
    public static ClientResources withoutThreads(Object context) {
        return new ClientResources(thread -> false);
    }

    /** Adds an action that releases what the user no longer uses. It must be idempotent, and must not block. */
    public void onRelease(Runnable action) {
        releases.add(action);
    }

    /** Declares that the client's entries below a path of its namespace may last as long as its session. */
    public void keepEntriesBelow(String root) {
        roots.add(root);
    }

    /** Begins to release the resources that the user no longer uses. Call it only when the client's work is over. */
    public void release() {
        releases.forEach(Runnable::run);
    }

    /** Returns whether an entry, given by its path in the namespace, may last as long as the session. */
    public boolean keepsEntry(String path) {
        return roots.stream().anyMatch(root -> path.startsWith(root + "/"));
    }

    /** Returns whether the client has created a thread. */
    public boolean hasCreated(Thread thread) {
        return threads.test(thread);
    }
}
