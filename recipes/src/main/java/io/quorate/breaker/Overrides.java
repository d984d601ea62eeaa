package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Update;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Sets and ends the override of one name. It needs no breaker, so a tool takes no part in any decision. */
final class Overrides {

    private static final String ADVICE = "check its state before you retry";

    private final RecipeContext context;
    private final String name;
    private final Key stateKey;
    private final String description;

    Overrides(RecipeContext context, String name) {
        this.context = context;
        this.name = name;
        this.stateKey = BreakerEntries.stateKey(BreakerEntries.rootOf(requireNonNull(name, "name")));
        this.description = printable("circuit breaker '" + name + "'");
    }

    CompletableFuture<Void> setAsync(ManualOverride override) {
        return context.completionOf(update(overriding(override)));
    }

    CompletableFuture<Void> clearAsync() {
        return context.completionOf(update(SharedState::withoutOverride));
    }

    void set(ManualOverride override) throws InterruptedException {
        UnaryOperator<SharedState> change = overriding(override);
        context.awaitChange("overriding " + description, ADVICE, () -> update(change));
    }

    void clear() throws InterruptedException {
        context.awaitChange(
                "ending the override of " + description, ADVICE, () -> update(SharedState::withoutOverride));
    }

    private UnaryOperator<SharedState> overriding(ManualOverride override) {
        requireNonNull(override, "override");
        return seen ->
                seen.overriddenBy(override, BreakerRegistry.of(context).watch().wallMillis());
    }

    /** Changes the shared state. The future completes with the new one, on the event loop. */
    private CompletableFuture<SharedState> update(UnaryOperator<SharedState> change) {
        return Update.run(context, stateKey, entry -> {
            SharedState seen = entry.map(this::decode).orElse(SharedState.INITIAL);
            SharedState next = change.apply(seen);
            return next.equals(seen)
                    ? Update.keep(seen)
                    : Update.put(next.encode(), next).recordedAs(action(seen, next));
        });
    }

    private AuditedAction action(SharedState seen, SharedState next) {
        AuditLog log = context.auditLog();
        return Optional.ofNullable(next.override())
                .map(override -> log.action("breaker override", name + ": " + describe(override))
                        .because(override.reason()))
                .orElseGet(() -> log.action("breaker clear", name))
                .replacing(Optional.ofNullable(seen.override())
                        .map(old -> describe(old) + ": " + old.reason())
                        .orElse("no override"));
    }

    private static String describe(ManualOverride override) {
        return override.mode().name().toLowerCase(Locale.ROOT).replace('_', '-') + " for "
                + override.timeToLive().toSeconds() + " s";
    }

    private SharedState decode(Entry entry) {
        try {
            return SharedState.decode(entry.value());
        } catch (IllegalArgumentException e) {
            throw new BackendUnavailableException(
                    "this version does not understand the shared state of " + description + "; nothing was changed", e);
        }
    }
}
