package io.quorate.breaker.internal.sharing;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.Printable;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.Update;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sets and ends the override of one name. It needs no breaker, so a tool takes no part in any decision. */
public final class Overrides {

    private static final String ADVICE = "check its state before you retry";

    private final RecipeContext context;
    private final String name;
    private final Key key;
    private final String description;
    private final Consumer<BreakerSnapshot> check;

    public Overrides(RecipeContext context, String name) {
        this(context, name, stored -> {});
    }

    /**
     * Creates conditional changes.
     *
     * @param check receives the override that a change would replace, without the open instances, and throws to refuse
     *     the change. It runs on the event loop, and again if another client was faster
     */
    public Overrides(RecipeContext context, String name, Consumer<BreakerSnapshot> check) {
        this.check = check;
        this.context = context;
        this.name = name;
        this.key = BreakerEntries.overrideKey(BreakerEntries.rootOf(context, requireNonNull(name, "name")));
        this.description = printable("circuit breaker '" + name + "'");
    }

    CompletableFuture<Void> setAsync(ManualOverride override) {
        return context.completionOf("overriding " + description, () -> write(requireNonNull(override, "override")));
    }

    CompletableFuture<Void> clearAsync() {
        return context.completionOf("ending the override of " + description, this::delete);
    }

    public void set(ManualOverride override) throws InterruptedException {
        requireNonNull(override, "override");
        context.awaitChange("overriding " + description, ADVICE, () -> write(override));
    }

    public void clear() throws InterruptedException {
        context.awaitChange("ending the override of " + description, ADVICE, this::delete);
    }

    private CompletableFuture<Boolean> write(ManualOverride override) {
        return Update.run(context, key, entry -> {
            check.accept(snapshotOf(entry));
            long now = BreakerWatch.of(context).ticker().wallMillis();
            return Update.put(new StoredOverride(override, now).encode(), true)
                    .recordedAs(context.auditLog()
                            .action("breaker override", name + ": " + describe(override))
                            .because(override.reason())
                            .replacing(describe(entry)));
        });
    }

    /** Also deletes the keys of an unused breaker, because the audit record takes the room that the override frees. */
    private CompletableFuture<Void> delete() {
        List<Key> parents = List.of(key.parent().orElseThrow());
        CompletableFuture<Boolean> deletion = Update.run(context, key, entry -> {
            check.accept(snapshotOf(entry));
            return Update.delete(true)
                    .recordedAs(context.auditLog().action("breaker clear", name).replacing(describe(entry)));
        });
        CompletableFuture<Void> result =
                deletion.thenCompose(done -> context.call(session -> RecipeKeys.removeEmpty(session, parents)));
        // A caller that has left must cause no further change.
        result.whenComplete((done, failure) -> deletion.cancel(false));
        return result;
    }

    private static BreakerSnapshot snapshotOf(Optional<Entry> entry) {
        Optional<StoredOverride> stored = entry.flatMap(present -> StoredOverride.decode(present.value()));
        return new BreakerSnapshot(stored.map(StoredOverride::override), stored.map(StoredOverride::endsAt), List.of());
    }

    private static String describe(Optional<Entry> entry) {
        return entry.flatMap(present -> StoredOverride.decode(present.value()))
                .map(old -> describe(old.override()) + ": " + old.override().reason())
                .orElse("no override");
    }

    private static String describe(ManualOverride override) {
        return Printable.nameOf(override.mode()) + " for "
                + override.timeToLive().toSeconds() + " s";
    }
}
