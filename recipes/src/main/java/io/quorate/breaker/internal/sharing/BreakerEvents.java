package io.quorate.breaker.internal.sharing;

import static io.quorate.internal.Printable.printable;

import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.Change;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.CallbackLock;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.Printable;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Reports the changes and the calls of one breaker to its listeners, the log and the client's listener. Any thread
 * counts calls. Changes arrive under the breaker's lock, and are delivered after its release.
 */
final class BreakerEvents {

    private static final Logger log = EscapingLogger.of(CircuitBreaker.class);

    private final String name;
    private final String family;
    private final RecipeContext context;
    private final CallbackLock lock;
    private final Listeners<Change> listeners;
    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder rejected = new LongAdder();

    // The breaker's lock guards what was reported last.
    private State state = State.CLOSED;
    private Optional<ManualOverride> override = Optional.empty();
    private BreakerEvent.Calls totals;
    private long nextReportNanos = Long.MIN_VALUE;
    private boolean isDiscarded;

    BreakerEvents(String name, RecipeContext context, CallbackLock lock) {
        this.name = name;
        this.family = QuorateListener.Event.familyOf(name);
        this.context = context;
        this.lock = lock;
        this.listeners = lock.newListeners(printable("circuit breaker '" + name + "'"), context.callbackExecutor());
        this.totals = new BreakerEvent.Calls(family, 0, 0, 0, 0);
    }

    /** Adds a listener. Called under the lock. */
    Subscription addListener(Consumer<? super Change> listener) {
        return listeners.add(listener);
    }

    void onCreated() {
        lock.run(() -> emit(new BreakerEvent.Created(family)));
    }

    /** Reports the last state to the client's listener, which receives no change afterwards. Idempotent. */
    void onDiscarded() {
        lock.run(() -> {
            if (!isDiscarded) {
                isDiscarded = true;
                emit(new BreakerEvent.Discarded(family, state));
            }
        });
    }

    /** Reports a state, if users can tell it from the one before. Called under the lock. */
    void onState(State next, Optional<ManualOverride> nextOverride) {
        State before = state;
        boolean isSame = before == next && override.equals(nextOverride);
        state = next;
        override = nextOverride;
        // The callback executor of a closed client takes no tasks.
        if (isSame || context.isClosed()) {
            return;
        }
        String reason = nextOverride.map(seen -> "overridden: " + seen.reason()).orElse("decided by this instance");
        if (before != next) {
            lock.report(() -> log.info(
                    "Circuit breaker '{}' is {} now, and was {}; {}",
                    name,
                    Printable.nameOf(next),
                    Printable.nameOf(before),
                    reason));
        }
        listeners.notify(new Change(name, before, next, nextOverride));
        if (!isDiscarded) {
            emit(new BreakerEvent.Changed(family, before, next, reason));
        }
    }

    void countCall(boolean hasFailed, boolean isSlow) {
        (hasFailed ? failed : succeeded).increment();
        if (isSlow) {
            slow.increment();
        }
    }

    void countRejection() {
        rejected.increment();
    }

    long rejected() {
        return rejected.sum();
    }

    /** Reports the calls since the last report, if there are any and that is a second old. */
    void reportCalls(long now) {
        lock.run(() -> {
            if (now < nextReportNanos) {
                return;
            }
            BreakerEvent.Calls before = totals;
            totals = new BreakerEvent.Calls(family, succeeded.sum(), failed.sum(), slow.sum(), rejected.sum());
            if (!totals.equals(before)) {
                nextReportNanos = now + BreakerWatch.TICK.toNanos();
                emit(new BreakerEvent.Calls(
                        family,
                        totals.succeeded() - before.succeeded(),
                        totals.failed() - before.failed(),
                        totals.slow() - before.slow(),
                        totals.rejected() - before.rejected()));
            }
        });
    }

    private void emit(BreakerEvent event) {
        if (!context.isClosed()) {
            lock.report(() -> context.emit(event));
        }
    }
}
