package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.LockBusyException;
import io.quorate.OwnershipLostException;
import io.quorate.TimeoutExceededException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock or permits that a client acquires by waiting in a fair queue or by trying once.
 *
 * <p>Each acquisition returns its own lease; this object holds nothing. After a timeout, an interrupt or a
 * cancellation, the client removes its ticket from the queue and repeats that until it succeeds or the session ends.
 * Waiters survive a lost connection. If their session ends, they join the queue again with the next one.
 *
 * <p><b>Nested calls.</b> For locks, {@link #run}, {@link #tryRun} and {@link #call} are re-entrant: a nested call of
 * the same thread, client and lock shares the token of the outer call, which releases the lock. A thread that writes
 * may also read. A lease from {@link #acquire()} belongs to no thread, so a second acquisition waits for it. Semaphores
 * and {@link #callAsync} are never re-entrant.
 *
 * <p>Safe for use by many threads. Blocking methods must not be called on an event loop and throw
 * {@link IllegalStateException} there. The callbacks of leases do not run on one.
 *
 * @param <L> the lease
 */
@SuppressWarnings("overloads") // Action extends LeaseTask, so a lambda is never ambiguous.
public interface Acquirable<L extends LockLease> {

    /**
     * Acquires a lease that is not re-entrant and that you must close, and waits as long as it takes.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     * @throws BackendUnavailableException if no session could be opened
     * @throws IllegalStateException if this thread holds the lock by a re-entrant call, and would wait for ever
     */
    L acquire() throws InterruptedException;

    /**
     * Acquires a lease that is not re-entrant and that you must close, and throws at the timeout. A free lock is
     * granted however short the time is. When the time is over, one read confirms that others are still ahead.
     *
     * <p>If the backend is down, the call fails after the given time or the operation timeout, whichever is longer. If
     * it falls silent unnoticed during the wait, the call fails one operation timeout after the given time.
     *
     * @param atMost how long to wait for others, counted from the call; zero or less tries as {@link #tryAcquire()}
     *     does
     * @throws InterruptedException if the thread is interrupted while it waits
     * @throws LockBusyException if others hold it or wait for it
     * @throws TimeoutExceededException with a {@link BackendUnavailableException} as its cause if the backend did not
     *     answer
     * @throws BackendUnavailableException if no session could be opened
     * @throws IllegalStateException if the time is positive, and this thread would wait for its own re-entrant call
     */
    L acquire(Duration atMost) throws InterruptedException;

    /**
     * Acquires a lease if one is free. Otherwise this takes one round trip, and does not join the queue.
     *
     * @return the lease, or empty if others hold it or wait for it
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws BackendUnavailableException if no session could be opened
     */
    Optional<L> tryAcquire() throws InterruptedException;

    /**
     * Acquires a lease as {@link #acquire(Duration)} does, but returns empty if the lock stays busy.
     *
     * @return the lease, or empty if the backend has confirmed that others hold it or wait for it
     * @throws InterruptedException if the thread is interrupted while it waits
     * @throws TimeoutExceededException if the backend did not answer
     * @throws BackendUnavailableException if no session could be opened
     */
    default Optional<L> tryAcquire(Duration atMost) throws InterruptedException {
        try {
            return Optional.of(acquire(atMost));
        } catch (LockBusyException e) {
            return Optional.empty();
        }
    }

    /**
     * Runs a task on this thread under a lease, interrupts it at a loss, and throws if the wait for the lease times
     * out. It releases the lease, whether the task returns or throws. It waits for the release as
     * {@link LockLease#close()} does.
     *
     * <p>The loss of the lease interrupts the task; this method clears that interrupt. A closing client also interrupts
     * the task, and keeps the lease until the task has ended, at most for its operation timeout.
     *
     * @param atMost how long to wait, as for {@link #acquire(Duration)}
     * @param task gets the lease, for its token and its guard. If it downgrades the lease, it must check and close the
     *     new one
     * @throws E the task's own checked exception, unchanged, unless the lease was lost
     * @throws InterruptedException if the thread is interrupted while it waits, or if the task throws it
     * @throws LockBusyException if others still hold it or wait for it when the time is over; the task has not begun
     * @throws TimeoutExceededException if the backend did not answer; the task has not begun
     * @throws OwnershipLostException if the lease was lost before the task ended; the task may have had its effects
     * @throws IllegalStateException if this thread holds the read lock and asks for the write lock
     * @throws BackendUnavailableException if no session could be opened
     */
    default <E extends Exception> void run(Duration atMost, Action<? super L, E> task) throws E, InterruptedException {
        requireNonNull(task, "task");
        call(atMost, lease -> {
            task.run(lease);
            return true;
        });
    }

    /** Runs a task as {@link #run(Duration, Action)} does, and waits for the lease as long as it takes. */
    default <E extends Exception> void run(Action<? super L, E> task) throws E, InterruptedException {
        run(ChronoUnit.FOREVER.getDuration(), task);
    }

    /**
     * Runs a task as {@link #run(Duration, Action)} does. A lambda in Java chooses that method. Kotlin chooses this
     * one, because it cannot infer the type of an exception.
     */
    default void run(Duration atMost, LeaseTask<? super L> task) throws Exception {
        requireNonNull(task, "task");
        run(atMost, lease -> task.run(lease));
    }

    /** Runs a task as {@link #run(Duration, LeaseTask)} does, and waits for the lease as long as it takes. */
    default void run(LeaseTask<? super L> task) throws Exception {
        // Without this method, "lock.run { }" in Kotlin would not compile.
        run(ChronoUnit.FOREVER.getDuration(), task);
    }

    /**
     * Runs a task on this thread as {@link #run(Duration, Action)} does, but skips it if the lock stays busy. Each
     * exception of the task reaches the caller, even a {@link LockBusyException}.
     *
     * @return true if the task ran; false if the backend has confirmed that others hold the lock or wait for it
     * @throws E the task's own checked exception, unchanged, unless the lease was lost
     * @throws InterruptedException if the thread is interrupted while it waits, or if the task throws it
     * @throws TimeoutExceededException if the backend did not answer; the task has not begun
     * @throws OwnershipLostException if the lease was lost before the task ended; the task may have had its effects
     * @throws BackendUnavailableException if no session could be opened
     */
    default <E extends Exception> boolean tryRun(Duration atMost, Action<? super L, E> task)
            throws E, InterruptedException {
        requireNonNull(task, "task");
        AtomicBoolean hasBegun = new AtomicBoolean();
        try {
            run(atMost, lease -> {
                hasBegun.set(true);
                task.run(lease);
            });
            return true;
        } catch (LockBusyException e) {
            if (hasBegun.get()) {
                throw e;
            }
            return false;
        }
    }

    /** Runs a task as {@link #tryRun(Duration, Action)} does, and does not wait for other holders. */
    default <E extends Exception> boolean tryRun(Action<? super L, E> task) throws E, InterruptedException {
        return tryRun(Duration.ZERO, task);
    }

    /** Runs a task as {@link #tryRun(Duration, Action)} does. Java chooses that method, and Kotlin this one. */
    default boolean tryRun(Duration atMost, LeaseTask<? super L> task) throws Exception {
        requireNonNull(task, "task");
        return tryRun(atMost, lease -> task.run(lease));
    }

    /** Runs a task as {@link #tryRun(Duration, LeaseTask)} does, and does not wait for other holders. */
    default boolean tryRun(LeaseTask<? super L> task) throws Exception {
        return tryRun(Duration.ZERO, task);
    }

    /**
     * Acquires a lease, calls the task, and releases it, as {@link #run(Duration, Action)} does. Returns the result of
     * the task. In Kotlin, write {@code call<_, Exception>}.
     *
     * @throws IllegalStateException if the task returns a {@link CompletionStage}, which the lease would not cover; use
     *     {@link #callAsync} for such a task
     */
    <T extends @Nullable Object, E extends Exception> T call(Duration atMost, Computation<? super L, T, E> task)
            throws E, InterruptedException;

    /** Calls a task as {@link #call(Duration, Computation)} does, and waits for the lease as long as it takes. */
    default <T extends @Nullable Object, E extends Exception> T call(Computation<? super L, T, E> task)
            throws E, InterruptedException {
        return call(ChronoUnit.FOREVER.getDuration(), task);
    }

    /**
     * Acquires a lease without blocking, begins the task, and releases the lease when the task's stage has completed.
     * The callback executor calls the task and completes the future.
     *
     * <p>To give up, complete this very future by other means, such as {@code cancel} or {@code orTimeout}. A task that
     * has not begun then never does. A stage with a {@code cancel} method of its own, such as that of Reactor's
     * {@code toFuture()}, is cancelled. Cancelling a plain {@link CompletableFuture} would not stop its work, so it
     * keeps the lease until it completes. The loss of the lease fails the result at once, and stops the task in the
     * same way; it also cancels a future that had a dependent when the task returned it, such as Kotlin's {@code future
     * { }}. Work behind {@code orTimeout} then continues without the lock. Any other plain future is cancelled only
     * once the lock is gone, so its work should check the lease. A closing client stops the task too, and waits for it
     * as for the task of {@link #run}.
     *
     * @param atMost how long to wait for the lease, as for {@link #acquire(Duration)}
     * @return the outcome of the task, or a failure as {@link #run} throws it. After the task, it waits up to a second
     *     for the backend to confirm the release
     */
    <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Duration atMost, Function<? super L, ? extends CompletionStage<T>> task);

    /** Runs a task as {@link #callAsync(Duration, Function)} does, and waits for the lease as long as it takes. */
    default <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Function<? super L, ? extends CompletionStage<T>> task) {
        return callAsync(ChronoUnit.FOREVER.getDuration(), task);
    }

    /**
     * Acquires a lease without blocking. The future completes on the callback executor of the client.
     *
     * <p>To give up, complete this very future by other means, such as {@code cancel} or {@code orTimeout}. Nothing of
     * the attempt remains then. A future that is derived from it does not have this effect. If {@code cancel} returns
     * false, the grant came first, and the caller must close it. A {@code get} that times out, Reactor and coroutines
     * drop such a lease, and the lock stays taken. Applications therefore use {@link #callAsync}.
     */
    @ForAuthors
    CompletableFuture<L> acquireAsync();

    /**
     * Acquires a lease without blocking if one is free, as {@link #tryAcquire()} does. The future behaves like that of
     * {@link #acquireAsync()}.
     */
    @ForAuthors
    CompletableFuture<Optional<L>> tryAcquireAsync();

    /**
     * The task of {@link Acquirable#run}.
     *
     * @param <L> the lease
     * @param <E> the checked exception of the task, which the compiler infers
     */
    @FunctionalInterface
    interface Action<L extends Lease, E extends Exception> extends LeaseTask<L> {

        /** Does the work under a lease, on the caller's thread. */
        @Override
        void run(L lease) throws E, InterruptedException;
    }

    /**
     * The task of {@link Acquirable#call}.
     *
     * @param <L> the lease
     * @param <T> the result
     * @param <E> the checked exception of the task, which the compiler infers
     */
    @FunctionalInterface
    interface Computation<L, T extends @Nullable Object, E extends Exception> {

        /** Computes the result under a lease. */
        T call(L lease) throws E, InterruptedException;
    }
}
