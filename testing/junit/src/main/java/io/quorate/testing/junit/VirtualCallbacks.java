package io.quorate.testing.junit;

import io.quorate.Subscription;
import io.quorate.internal.SimulatedThreads;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The callback executor of a process in virtual time. It gives the client its clock and the threads of its tasks. */
record VirtualCallbacks(EventLoop loop, Turns turns, VirtualClient process) implements EventLoop, SimulatedThreads {

    @Override
    public void startThread(Runnable task) {
        turns.start(process, task);
    }

    @Override
    public boolean ownsCurrentThread() {
        return turns.isInTaskOf(process);
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Subscription schedule(Runnable task, Duration delay) {
        return loop.schedule(task, delay);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runUntil(
            Supplier<CompletableFuture<T>> operation, Duration atMost) {
        return loop.runUntil(operation, atMost);
    }

    @Override
    public Ticker ticker() {
        return loop.ticker();
    }

    @Override
    public boolean inEventLoop() {
        return !turns.isInTask() && loop.inEventLoop();
    }
}
