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
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.Update;
import io.quorate.spi.Read;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link DistributedSemaphore} as a {@link WaitQueue} whose oldest entries hold it, as many as fit into the
 * permits; see {@link SemaphoreRule}. This class adds reading and changing the number of permits, which is a separate
 * entry.
 */
final class QueueSemaphore extends WaitQueue implements DistributedSemaphore {

    private static final String READ_FIRST = "read them before retrying";

    private final RecipeContext context;
    private final Key permitsKey;
    private final int initialPermits;

    QueueSemaphore(RecipeContext context, String name, int initialPermits, SuspensionPolicy policy) {
        super(
                WaitQueue.builder(name, RecipeKeys.ofAnyName(context, ROOT, name))
                        .description(describe(name))
                        .rule(new SemaphoreRule(describe(name)))
                        .label(SemaphoreRule.label(1))
                        .setting(permitsKey(context, name), SemaphoreRule.setting(initialPermits))
                        .suspensionPolicy(policy),
                context);
        this.context = context;
        this.permitsKey = permitsKey(context, name);
        this.initialPermits = initialPermits;
    }

    private static Key permitsKey(RecipeContext context, String name) {
        return RecipeKeys.moved(RecipeKeys.ofAnyName(context, ROOT, name), ROOT, PERMITS_ROOT);
    }

    private static String describe(String name) {
        return "semaphore '" + name + "'";
    }

    @Override
    public Acquirable<LockLease> withPermits(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("an acquisition takes at least 1 permit, not " + permits);
        }
        return withLabel(SemaphoreRule.label(permits));
    }

    @Override
    public int permits() throws InterruptedException {
        return permits(context.await("reading the permits of " + this, this::reading));
    }

    @Override
    public CompletableFuture<Integer> permitsAsync() {
        return context.onCallbackExecutor(reading().thenApply(this::permits));
    }

    private CompletableFuture<Optional<Entry>> reading() {
        return context.call(session -> session.get(permitsKey, Read.LATEST));
    }

    private int permits(Optional<Entry> found) {
        return found.isEmpty()
                ? initialPermits
                : SemaphoreRule.storedPermits(found.get())
                        .orElseThrow(() -> new IllegalStateException(printable(
                                "the value of " + permitsKey + " is not a number of permits; set them again")));
    }

    @Override
    public int availablePermits() throws InterruptedException {
        return context.await("counting the free permits of " + this, this::counting);
    }

    @Override
    public CompletableFuture<Integer> availablePermitsAsync() {
        return context.onCallbackExecutor(counting());
    }

    private CompletableFuture<Integer> counting() {
        return reading().thenCombine(context.call(this::list), (found, queue) -> free(permits(found), queue));
    }

    /**
     * Counts the free permits. A waiter that asks for more than the semaphore has is refused. If the view lists one all
     * the same, it is a holder from before the limit was lowered, and nothing is free.
     */
    private static int free(int permits, QueueView queue) {
        boolean overdrawn = queue.waiters().stream().anyMatch(contender -> contender.permits() > permits);
        int held = queue.holders().stream().mapToInt(Contender::permits).sum();
        return overdrawn ? 0 : Math.max(0, permits - held);
    }

    @Override
    public void setPermits(int permits) throws InterruptedException {
        refuseNegative(permits);
        context.awaitChange("setting the permits of " + this, READ_FIRST, () -> changing(OptionalInt.empty(), permits));
    }

    @Override
    public CompletableFuture<Void> setPermitsAsync(int permits) {
        refuseNegative(permits);
        return context.completionOf(changing(OptionalInt.empty(), permits));
    }

    @Override
    public boolean compareAndSetPermits(int expected, int permits) throws InterruptedException {
        refuseNegative(permits);
        return context.awaitChange(
                "setting the permits of " + this, READ_FIRST, () -> changing(OptionalInt.of(expected), permits));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSetPermitsAsync(int expected, int permits) {
        refuseNegative(permits);
        return context.onCallbackExecutor(changing(OptionalInt.of(expected), permits));
    }

    private CompletableFuture<Boolean> changing(OptionalInt expected, int permits) {
        return Update.run(
                context,
                permitsKey,
                found -> expected.isPresent() && expected.getAsInt() != permits(found)
                        ? Update.keep(false)
                        : Update.put(SemaphoreRule.setting(permits), true).recordedAs(action(found, permits)));
    }

    private AuditedAction action(Optional<Entry> found, int permits) {
        OptionalInt before = found.map(SemaphoreRule::storedPermits).orElse(OptionalInt.empty());
        return context.auditLog()
                .routineAction("semaphore set", name() + ": " + permits + " permits")
                .replacing(before.isPresent() ? before.getAsInt() + " permits" : "");
    }

    static void refuseNegative(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the permits must not be negative, but are " + permits);
        }
    }
}
