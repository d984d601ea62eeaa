package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker.Change;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Reports the changes and the calls of one breaker to its listeners, the log and the client's listener. Called under
 * the breakers' lock; the reports run after its release.
 */
final class CircuitReports {

    private static final Logger log = EscapingLogger.of(CircuitBreaker.class);

    private final String name;
    private final RecipeContext context;
    private final CallbackLock lock;
    private final Listeners<Change> listeners;

    CircuitReports(String name, RecipeContext context, CallbackLock lock) {
        this.name = name;
        this.context = context;
        this.lock = lock;
        this.listeners = lock.newListeners(printable("circuit breaker '" + name + "'"), context.callbackExecutor());
    }

    /** Adds a listener, which receives the current state first. */
    Subscription addListener(Consumer<? super Change> listener, Gate current) {
        return listeners.add(listener, change(current, current));
    }

    /** Reports a new gate, if users can tell it from the one before. */
    void onGate(Gate before, Gate after) {
        ManualOverride seen = after.override();
        // The callback executor of a closed client takes no tasks.
        if ((before.sameStateAs(after) && Objects.equals(seen, before.override())) || context.isClosed()) {
            return;
        }
        String reason = BreakerText.of(after.authority()) + (seen == null ? "" : ", overridden: " + seen.reason());
        if (before.state() != after.state()) {
            lock.report(() -> log.info(
                    "Circuit breaker '{}' is {} now, and was {}; {}",
                    name,
                    BreakerText.of(after.state()),
                    BreakerText.of(before.state()),
                    reason));
        }
        listeners.notify(change(before, after));
        emit(new BreakerEvent.Changed(family(), before.state(), after.state(), after.epoch(), reason));
    }

    /** Reports the calls of a second. */
    void onCalls(CallTotals calls) {
        emit(new BreakerEvent.Calls(family(), calls.succeeded(), calls.failed(), calls.slow(), calls.rejected()));
    }

    private Change change(Gate before, Gate after) {
        return new Change(
                name,
                before.state(),
                after.state(),
                after.authority(),
                after.epoch(),
                Optional.ofNullable(after.override()));
    }

    private String family() {
        return QuorateListener.Event.familyOf(name);
    }

    private void emit(BreakerEvent event) {
        if (!context.isClosed()) {
            lock.report(() -> context.emit(event));
        }
    }
}
