package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** While a callback calls {@code watchConfig}, an executor with one thread runs no other task. */
final class WatchInCallbackTest extends RecipeContract {

    record Pool(int size) {}

    private final Queue<Runnable> queued = new ArrayDeque<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @Test
    void timeoutNamesTheBusyExecutor() {
        Quorate client = openWithBusyExecutor();

        assertThatThrownBy(() -> client.watchConfig("pool"))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("callbackExecutor needs a second thread")
                .hasMessageNotContaining("has not answered");
    }

    @Test
    void watcherOfARecordNamesTheBusyExecutorAndRecovers() throws InterruptedException {
        await(open("b")
                .configPublisher("pool")
                .publishAsync(ConfigUpdate.create().set("size", "8")));
        ConfigWatcher<Pool> watcher = openWithBusyExecutor().watchConfig("pool", Pool.class);

        assertThatThrownBy(watcher::current)
                .hasMessageContaining("callbackExecutor needs a second thread")
                .hasMessageNotContaining("has not answered");

        while (!queued.isEmpty()) {
            queued.remove().run();
        }
        assertThat(watcher.current().value()).isEqualTo(new Pool(8));
    }

    private Quorate openWithBusyExecutor() {
        EventLoop time = (EventLoop) virtualCallbacks("a").orElseThrow();
        return open("a", options -> options.callbackExecutor(new BusyExecutor(time, queued)));
    }

    /** Only queues its tasks. It is an event loop, so that the client waits in virtual time. */
    private record BusyExecutor(EventLoop time, Queue<Runnable> queued) implements EventLoop {

        @Override
        public void execute(Runnable task) {
            queued.add(task);
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            return time.schedule(task, delay);
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> runUntil(
                Supplier<CompletableFuture<T>> operation, Duration atMost) {
            return time.runUntil(operation, atMost);
        }

        @Override
        public Ticker ticker() {
            return time.ticker();
        }

        @Override
        public boolean inEventLoop() {
            return false;
        }
    }
}
