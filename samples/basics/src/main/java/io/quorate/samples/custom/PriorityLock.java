package io.quorate.samples.custom;

import io.quorate.Key;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A lock that goes to the waiter with the highest priority, and among equal ones to the waiter that came first.
 *
 * <p>It is an ordinary first-come lock, except that a waiter passes its grant on if a better one waits.
 */
public final class PriorityLock {

    /** The key above the queues of all priority locks. */
    public static final Key ROOT = Key.of("/priority-locks");

    private final RecipeContext context;
    private final WaitQueue queue;

    /** Creates the lock of a name. Sends no request. */
    public PriorityLock(RecipeHost host, String name) {
        this.context = host.context();
        this.queue = WaitQueue.of(host, ROOT, name, GrantRule.FIRST_ONLY);
    }

    /** Acquires the lock with a priority from 0 to 9, or throws {@link TimeoutExceededException}. */
    public LockLease acquire(int priority, Duration timeout) throws InterruptedException {
        return context.await(
                timeout,
                () -> new Request(Runnable::run).begin(priority),
                () -> new TimeoutExceededException("acquiring " + queue, timeout, "the lock was not granted"));
    }

    /** Acquires the lock without blocking. Cancel the future to give up. */
    public CompletableFuture<LockLease> acquireAsync(int priority) {
        return new Request(context.callbackExecutor()).begin(priority);
    }

    /** One acquisition, which may take several tickets. */
    private final class Request {

        private final CompletableFuture<LockLease> result = new CompletableFuture<>();
        private final Executor completion;

        Request(Executor completion) {
            this.completion = completion;
        }

        CompletableFuture<LockLease> begin(int priority) {
            if (priority < 0 || priority > 9) {
                throw new IllegalArgumentException("the priority must be from 0 to 9, but is " + priority);
            }
            enqueue(Integer.toString(priority));
            return result;
        }

        private void enqueue(String label) {
            var grant = queue.withLabel(label).attempt(WaitQueue.Observer.NONE).lease();
            grant.thenCompose(lease -> context.call(queue::list))
                    .thenAcceptAsync(view -> keepOrPassOn(grant.join(), label, view), completion)
                    .exceptionallyAsync(this::fail, completion);
            // Removes the ticket unless the caller has received its lease, for example after a timeout.
            result.whenComplete((received, failure) -> {
                grant.cancel(false);
                if (!grant.isCompletedExceptionally() && !grant.join().equals(received)) {
                    grant.join().close();
                }
            });
        }

        private void keepOrPassOn(LockLease lease, String label, QueueView view) {
            Rank own = Rank.of(label, lease.token());
            boolean isBest = view.waiters().stream()
                    .noneMatch(other -> Rank.of(other.label(), other.token()).isBefore(own));
            if (isBest && lease.isHeld()) {
                result.complete(lease);
            } else if (!result.isDone()) {
                // The new ticket comes first, so that the other waiters see this one at all times.
                enqueue(own.label());
                lease.close();
            }
        }

        private @Nullable Void fail(Throwable failure) {
            result.completeExceptionally(Failures.cause(failure));
            return null;
        }
    }

    /**
     * The position of a waiter, which its label stores.
     *
     * @param arrival the token of the waiter's first ticket
     */
    private record Rank(int priority, long arrival) {

        /** The label of a first ticket is only the priority, because its token is not known in advance. */
        static Rank of(String label, long token) {
            long arrival = label.length() == 1 ? token : Long.parseLong(label.substring(1), Character.MAX_RADIX);
            return new Rank(label.charAt(0) - '0', arrival);
        }

        String label() {
            return priority + Long.toString(arrival, Character.MAX_RADIX);
        }

        boolean isBefore(Rank other) {
            return priority > other.priority || (priority == other.priority && arrival < other.arrival);
        }
    }
}
