package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A semaphore whose holders are the first tickets of a queue, as many as fit into the permits. */
public final class QueueSemaphore extends WaitQueue implements DistributedSemaphore {

    private static final String READ_FIRST = "read them before retrying";

    private final RecipeContext context;
    private final Key permitsKey;
    private final int initialPermits;

    /**
     * Creates the semaphore of the given name.
     *
     * @param queue where its tickets are
     * @param permits where the number of permits is stored
     */
    public QueueSemaphore(RecipeContext context, String name, Key queue, Key permits, SemaphoreOptions options) {
        super(
                WaitQueue.builder(name, queue)
                        .description(describe(name))
                        .rule(new SemaphoreRule(describe(name)))
                        .label(SemaphoreRule.label(1))
                        .setting(permits, SemaphoreRule.setting(options.initialPermits()))
                        .suspensionPolicy(options.suspensionPolicy()),
                context);
        this.context = context;
        this.permitsKey = permits;
        this.initialPermits = options.initialPermits();
    }

    private static String describe(String name) {
        return "semaphore '" + name + "'";
    }

    @Override
    public Acquirable<LockLease> weighing(int weight) {
        if (weight < 1) {
            throw new IllegalArgumentException("at least 1 permit is taken, not " + weight);
        }
        return withLabel(SemaphoreRule.label(weight));
    }

    @Override
    public int permits() throws InterruptedException {
        return context.await("reading the permits of " + this, this::reading);
    }

    @Override
    public CompletableFuture<Integer> permitsAsync() {
        return context.onCallbackExecutor(reading());
    }

    private CompletableFuture<Integer> reading() {
        return context.call(session -> session.get(permitsKey, Read.LATEST).thenApply(this::permits));
    }

    private int permits(Optional<Entry> found) {
        return found.isEmpty()
                ? initialPermits
                : SemaphoreRule.storedPermits(found.get())
                        .orElseThrow(() -> new IllegalStateException(printable(
                                "what is stored at " + permitsKey + " is not a number of permits; set them again")));
    }

    @Override
    public int availablePermits() throws InterruptedException {
        return context.await("counting the free permits of " + this, () -> free(reading(), context.call(this::list)));
    }

    @Override
    public CompletableFuture<Integer> availablePermitsAsync() {
        return context.onCallbackExecutor(free(reading(), context.call(this::list)));
    }

    private static CompletableFuture<Integer> free(CompletableFuture<Integer> all, CompletableFuture<QueueView> queue) {
        return all.thenCombine(queue, QueueSemaphore::free);
    }

    /**
     * Counts the free permits. After the limit was lowered, a contender with more permits than the semaphore has must
     * be a holder from before.
     */
    private static int free(int permits, QueueView queue) {
        boolean overdrawn = queue.waiters().stream().anyMatch(contender -> contender.permits() > permits);
        int held = queue.holders().stream().mapToInt(Contender::permits).sum();
        return overdrawn ? 0 : Math.max(0, permits - held);
    }

    @Override
    public void setPermits(int permits) throws InterruptedException {
        refuseNegative(permits);
        context.awaitChange("setting the permits of " + this, READ_FIRST, () -> changing(Optional.empty(), permits));
    }

    @Override
    public CompletableFuture<Void> setPermitsAsync(int permits) {
        refuseNegative(permits);
        return context.onCallbackExecutor(changing(Optional.empty(), permits).thenAccept(done -> {}));
    }

    @Override
    public boolean compareAndSetPermits(int expected, int permits) throws InterruptedException {
        refuseNegative(permits);
        return context.awaitChange(
                "setting the permits of " + this, READ_FIRST, () -> changing(Optional.of(expected), permits));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSetPermitsAsync(int expected, int permits) {
        refuseNegative(permits);
        return context.onCallbackExecutor(changing(Optional.of(expected), permits));
    }

    private CompletableFuture<Boolean> changing(Optional<Integer> expected, int permits) {
        return context.call(session -> change(session, expected, permits));
    }

    private static void refuseNegative(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the permits must not be negative, but are " + permits);
        }
    }

    /** Compares and sets the permits. Repeats it if another client has changed them in between. */
    private CompletableFuture<Boolean> change(Session session, Optional<Integer> expected, int permits) {
        return session.get(permitsKey, Read.LATEST).thenCompose(found -> {
            if (expected.isPresent() && expected.get() != permits(found)) {
                return CompletableFuture.completedFuture(false);
            }
            Commit.Builder commit = Commit.builder();
            found.ifPresentOrElse(
                    read -> commit.update(read, SemaphoreRule.setting(permits)),
                    () -> commit.create(permitsKey, SemaphoreRule.setting(permits)));
            return session.commit(commit.build())
                    .thenApply(done -> true)
                    .exceptionallyCompose(Failures.ifOutdated(() -> change(session, expected, permits)));
        });
    }
}
