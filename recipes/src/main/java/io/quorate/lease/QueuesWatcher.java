package io.quorate.lease;

import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.Timer;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Publishes the states of a {@link QueuesProjection}.
 *
 * <p>The event loop usually builds each state, in a time that grows with its size. So a large state is not built for
 * each change, but after a pause in proportion to its size. That leaves the event loop time to renew the session.
 */
final class QueuesWatcher extends CachingWatcher<SortedMap<String, QueueView>> {

    /** The largest state that is built without a pause, in queues and tickets. */
    private static final int SMALL = 256;

    private static final Duration PAUSE_PER_ITEM = Duration.ofNanos(100_000);

    private final Timer timer;

    /** Whether the rule threw after the last pause. Only a batch can report that, and have the queues read again. */
    private boolean hasFailed;

    private QueuesWatcher(RecipeHost host, Key root, Pacing pacing) {
        super(host, "queues below", root.toString(), root, pacing);
        this.timer = new Timer(context(), serialExecutor());
    }

    static Watcher<SortedMap<String, QueueView>> start(RecipeHost host, Key root, QueuesProjection projection) {
        Pacing pacing = new Pacing(projection);
        QueuesWatcher watcher = new QueuesWatcher(host, root, pacing);
        pacing.onPause = pause -> watcher.timer.set(pause, () -> watcher.resume(pacing));
        pacing.mayPause = () -> watcher.isConnected() && !watcher.hasFailed;
        watcher.begin();
        return watcher;
    }

    private void resume(Pacing pacing) {
        pacing.isPausing = false;
        if (pacing.queues.hasChanged()) {
            hasFailed = true;
            publish(pacing.queues.state());
            hasFailed = false;
        }
    }

    @Override
    protected void adopt(SortedMap<String, QueueView> state) {
        hasFailed = false;
    }

    @Override
    protected CompletableFuture<?> onClose() {
        timer.cancel();
        return super.onClose();
    }

    /**
     * Returns the previous state during a pause. The first batch of a session or a connection never waits, because the
     * watcher counts as up to date after it.
     */
    private static final class Pacing implements Projection<SortedMap<String, QueueView>> {

        private final QueuesProjection queues;
        private Consumer<Duration> onPause = pause -> {};
        private BooleanSupplier mayPause = () -> false;
        private boolean isPausing;

        Pacing(QueuesProjection queues) {
            this.queues = queues;
        }

        @Override
        public SortedMap<String, QueueView> empty() {
            return queues.empty();
        }

        @Override
        public SortedMap<String, QueueView> apply(WatchBatch batch) {
            queues.collect(batch);
            if (batch.initial() || !mayPause.getAsBoolean() || (!isPausing && queues.sizeOfNextState() <= SMALL)) {
                return queues.state();
            }
            if (!isPausing && queues.hasChanged()) {
                isPausing = true;
                onPause.accept(PAUSE_PER_ITEM.multipliedBy(queues.sizeOfNextState()));
            }
            return queues.previousState();
        }
    }
}
