package io.quorate.config.internal.watching;

import io.quorate.recipe.RecipeContext;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Runs the checks of one watcher on its callback executor, between its listeners. A listener that publishes to the same
 * configuration would therefore wait for a check that cannot begin. So the publisher runs the checks on that listener's
 * thread while it waits. Either way, the user's codec runs on one thread at a time.
 */
public final class CheckExecutor implements Executor {

    /** The threads of one client that are inside a listener, each with the checks that it holds up. */
    private record InListeners(Map<Thread, CheckExecutor> threads) {

        static Map<Thread, CheckExecutor> of(RecipeContext context) {
            return context.shared(InListeners.class, any -> new InListeners(new ConcurrentHashMap<>()))
                    .threads();
        }
    }

    private final String name;
    private final Executor callbacks;
    private final Map<Thread, CheckExecutor> inListeners;
    private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Boolean> arrival = new CompletableFuture<>();

    CheckExecutor(RecipeContext context, String name, Executor callbacks) {
        this.name = name;
        this.callbacks = callbacks;
        this.inListeners = InListeners.of(context);
    }

    /** Returns the checks of a configuration that cannot run because this thread is inside a listener. */
    public static Optional<CheckExecutor> heldUpByThisThread(RecipeContext context, String name) {
        return Optional.ofNullable(InListeners.of(context).get(Thread.currentThread()))
                .filter(checks -> checks.name.equals(name));
    }

    @Override
    public void execute(Runnable check) {
        pending.add(check);
        arrival.complete(true);
        callbacks.execute(this::runPending);
    }

    /** Calls one of the user's listeners. Only the watcher's callback executor may call this method. */
    void callListener(Runnable listener) {
        Thread thread = Thread.currentThread();
        // In virtual time, a listener that blocks runs the listeners of other watchers.
        CheckExecutor outer = inListeners.put(thread, this);
        try {
            listener.run();
        } finally {
            inListeners.compute(thread, (same, own) -> outer);
        }
    }

    /** Runs the checks that have arrived, and returns a future that completes when the next one arrives. */
    public CompletableFuture<Boolean> runPending() {
        // Replace the future first, so that no check arrives unnoticed.
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        arrival = next;
        for (Runnable check = pending.poll(); check != null; check = pending.poll()) {
            check.run();
        }
        return next;
    }
}
