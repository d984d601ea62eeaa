package io.quorate.recipes.testing;

import io.quorate.Subscription;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.UserFailure;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A user's executor that refuses tasks: all of them, or some at random. At random it may also take a task and throw all
 * the same.
 */
class HostileExecutor implements Executor {

    private static final List<UserFailure> FAILURES = List.of(UserFailure.values());

    private final Executor executor;
    private final Random random;
    private volatile @Nullable UserFailure refusal;
    private volatile boolean dropping;
    private volatile boolean erratic;

    private HostileExecutor(Executor executor, long seed) {
        this.executor = executor;
        this.random = new Random(seed);
    }

    /**
     * Returns one that runs the tasks that it takes on an executor. If that decides what time it is, this one does so
     * as well.
     */
    static HostileExecutor on(Executor executor, long seed) {
        return executor instanceof EventLoop eventLoop
                ? new HostileEventLoop(eventLoop, seed)
                : new HostileExecutor(executor, seed);
    }

    /** Refuses every task from now on. */
    void refuse(UserFailure with) {
        refusal = with;
    }

    /** Takes tasks from now on and runs none of them. */
    void drop() {
        dropping = true;
    }

    /** Refuses half of the tasks from now on. */
    void beErratic() {
        erratic = true;
    }

    /** Runs every task from now on. */
    void behave() {
        refusal = null;
        dropping = false;
        erratic = false;
    }

    @Override
    public void execute(Runnable task) {
        UserFailure thrown = refusal;
        if (thrown != null) {
            thrown.raise();
        }
        int choice = erratic ? random.nextInt(8) : 0;
        if (choice > 3) {
            FAILURES.get(choice % FAILURES.size()).raise();
        }
        if (!dropping) {
            executor.execute(task);
        }
        if (choice == 3) {
            UserFailure.EXCEPTION.raise();
        }
    }

    /** One for a world in virtual time. */
    private static final class HostileEventLoop extends HostileExecutor implements EventLoop {

        private final EventLoop eventLoop;

        HostileEventLoop(EventLoop eventLoop, long seed) {
            super(eventLoop, seed);
            this.eventLoop = eventLoop;
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            return eventLoop.schedule(task, delay);
        }

        @Override
        public boolean inEventLoop() {
            return eventLoop.inEventLoop();
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> runUntil(
                Supplier<CompletableFuture<T>> operation, Duration atMost) {
            return eventLoop.runUntil(operation, atMost);
        }

        @Override
        public Ticker ticker() {
            return eventLoop.ticker();
        }
    }
}
