package io.quorate.testing.junit;

import io.quorate.embedded.internal.session.ClosableEventLoop;
import io.quorate.embedded.internal.session.SteppedEventLoops;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The event loops of one client in virtual time. A failed task does not affect the others, and is reported to the test.
 */
final class VirtualEventLoops extends SteppedEventLoops {

    private static final Logger log = EscapingLogger.of(VirtualEventLoops.class);

    private final VirtualEnsemble ensemble;

    VirtualEventLoops(VirtualEnsemble ensemble, Ticker ticker, Runnable onWork) {
        super(ticker, onWork, onWork);
        this.ensemble = ensemble;
    }

    @Override
    protected void run(ClosableEventLoop eventLoop, Deque<Runnable> tasks) {
        try {
            super.run(eventLoop, tasks);
        } catch (Throwable e) {
            log.error("A task of {} threw; the event loop continues", eventLoop.name(), e);
            ensemble.uncaught(e);
        }
    }

    /** Lets time pass until the operation is complete, because the waiting thread has to execute all events. */
    @Override
    protected <T extends @Nullable Object> CompletableFuture<T> runUntil(
            Supplier<CompletableFuture<T>> operation, Duration atMost) {
        CompletableFuture<T> begun = operation.get();
        if (!atMost.isZero()) {
            ensemble.await(begun, atMost);
        }
        return begun;
    }
}
