package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.Update;
import io.quorate.spi.Read;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Implements {@link DistributedSemaphore} as a {@link WaitQueue} whose oldest entries hold it, as many as fit into the
 * permits; see {@link SemaphoreRule}. This class adds reading and changing the override of the permits, which is a
 * separate entry.
 */
final class QueueSemaphore extends WaitQueue implements DistributedSemaphore {

    private static final String READ_FIRST = "read them before retrying";

    private final RecipeContext context;
    private final Key permitsKey;
    private final int permitsInCode;

    QueueSemaphore(RecipeContext context, String name, int permits, SuspensionPolicy policy) {
        super(
                WaitQueue.builder(name, RecipeKeys.ofAnyName(context, RecipeRoots.SEMAPHORES, name))
                        .description(describe(name))
                        .rule(new SemaphoreRule())
                        .label(SemaphoreRule.label(1, permits))
                        .setting(permitsKey(context, name))
                        .suspensionPolicy(policy),
                context);
        this.context = context;
        this.permitsKey = permitsKey(context, name);
        this.permitsInCode = permits;
    }

    private static Key permitsKey(RecipeContext context, String name) {
        return RecipeKeys.moved(
                RecipeKeys.ofAnyName(context, RecipeRoots.SEMAPHORES, name),
                RecipeRoots.SEMAPHORES,
                RecipeRoots.SEMAPHORE_PERMITS);
    }

    private static String describe(String name) {
        return "semaphore '" + name + "'";
    }

    @Override
    public Acquirable<LockLease> withPermits(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("an acquisition takes at least 1 permit, not " + permits);
        }
        if (permits > permitsInCode) {
            throw new IllegalArgumentException(printable(this + " has " + permitsInCode
                    + " permits, so an acquisition cannot take " + permits + "; take fewer, or give it more"));
        }
        return withLabel(SemaphoreRule.label(permits, permitsInCode));
    }

    @Override
    public int permits() throws InterruptedException {
        return permitsOverride().orElse(permitsInCode);
    }

    @Override
    public CompletableFuture<Integer> permitsAsync() {
        return context.readAsync(
                "reading the permits of " + this,
                () -> reading().thenApply(override -> override.orElse(permitsInCode)));
    }

    @Override
    public OptionalInt permitsOverride() throws InterruptedException {
        return context.await("reading the permits of " + this, this::reading);
    }

    @Override
    public CompletableFuture<OptionalInt> permitsOverrideAsync() {
        return context.readAsync("reading the permits of " + this, this::reading);
    }

    private CompletableFuture<OptionalInt> reading() {
        return context.call(session -> session.get(permitsKey, Read.LATEST))
                .thenApply(found -> found.isEmpty()
                        ? OptionalInt.empty()
                        : OptionalInt.of(PermitsOverride.of(found.get()).permits()));
    }

    @Override
    public int availablePermits() throws InterruptedException {
        return context.await("counting the free permits of " + this, this::counting);
    }

    @Override
    public CompletableFuture<Integer> availablePermitsAsync() {
        return context.readAsync("counting the free permits of " + this, this::counting);
    }

    private CompletableFuture<Integer> counting() {
        return reading()
                .thenCombine(
                        context.call(this::list), (override, queue) -> free(override.orElse(permitsInCode), queue));
    }

    private static int free(int permits, QueueView queue) {
        long held = queue.holders().stream().mapToLong(Contender::permits).sum();
        return (int) Math.max(0, permits - held);
    }

    @Override
    public void setPermits(int permits) throws InterruptedException {
        refuseNegative(permits);
        context.awaitChange("setting the permits of " + this, READ_FIRST, () -> setting(permits));
    }

    @Override
    public CompletableFuture<Void> setPermitsAsync(int permits) {
        refuseNegative(permits);
        return context.completionOf("setting the permits of " + this, () -> setting(permits));
    }

    private static void refuseNegative(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the permits must not be negative, but are " + permits);
        }
    }

    private CompletableFuture<Boolean> setting(int permits) {
        CompletableFuture<QueueView> listed = context.call(this::list);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        listed.thenCompose(queue -> {
                    CompletableFuture<Boolean> stored = storing(permits, queue);
                    result.whenComplete((done, failure) -> stored.cancel(false));
                    return stored;
                })
                .thenAccept(result::complete)
                .exceptionally(failure -> {
                    result.completeExceptionally(Failures.cause(failure));
                    return null;
                });
        result.whenComplete((done, failure) -> listed.cancel(false));
        return result;
    }

    private CompletableFuture<Boolean> storing(int permits, QueueView queue) {
        long lastHolder =
                queue.holders().stream().mapToLong(Contender::token).max().orElse(0);
        return Update.run(
                context,
                permitsKey,
                found -> Update.put(new PermitsOverride(permits, lastHolder).toBytes(), true)
                        .recordedAs(action("semaphore set", name() + ": " + permits + " permits", found)));
    }

    @Override
    public boolean clearOverride() throws InterruptedException {
        return clearOverride(permits -> {});
    }

    boolean clearOverride(Consumer<Optional<Integer>> check) throws InterruptedException {
        return context.awaitChange(
                "clearing the override of " + this, "it is safe to clear it again", () -> clearing(check));
    }

    @Override
    public CompletableFuture<Boolean> clearOverrideAsync() {
        return context.changeAsync("clearing the override of " + this, () -> clearing(permits -> {}));
    }

    private CompletableFuture<Boolean> clearing(Consumer<Optional<Integer>> check) {
        return Update.run(context, permitsKey, found -> {
            check.accept(found.map(entry -> PermitsOverride.of(entry).permits()));
            return Update.delete(found.isPresent()).recordedAs(action("semaphore clear", name(), found));
        });
    }

    private AuditedAction action(String action, String target, Optional<Entry> before) {
        return context.auditLog()
                .routineAction(action, target)
                .replacing(before.map(entry -> PermitsOverride.of(entry).permits() + " permits")
                        .orElse(""));
    }
}
