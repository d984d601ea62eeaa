package io.quorate.inspector;

import io.quorate.TimeoutExceededException;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of a backend query that cannot be watched, for all pages. A caller that finds it too old starts one
 * new query, and gets the old result meanwhile. Thread-safe: the monitor guards {@code latest} and {@code asked}.
 *
 * @param <T> the answer
 */
final class CachedQuery<T> {

    /** How long the first question waits for the backend. */
    private static final Duration FIRST_ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** How long a failure keeps the next question from the backend. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Supplier<CompletableFuture<T>> question;
    private final Duration lifetime;
    private @Nullable CompletableFuture<T> latest;
    private long asked;
    private volatile @Nullable T known;
    private volatile long answered = System.nanoTime();
    private volatile boolean isFailing;

    /**
     * Creates a query without an answer.
     *
     * @param lifetime how old an answer may be before the next question asks the backend again
     */
    CachedQuery(Supplier<CompletableFuture<T>> question, Duration lifetime) {
        this.question = question;
        this.lifetime = lifetime;
    }

    private synchronized CompletableFuture<T> ask() {
        CompletableFuture<T> current = latest;
        Duration pause = current != null && current.isCompletedExceptionally() ? RETRY : lifetime;
        if (current == null || (current.isDone() && System.nanoTime() - asked > pause.toNanos())) {
            asked = System.nanoTime();
            current = question.get();
            latest = current.whenComplete((answer, failure) -> {
                isFailing = failure != null;
                if (answer != null) {
                    answered = System.nanoTime();
                    known = answer;
                }
            });
        }
        return current;
    }

    /** Lets the backend prepare the next answer if the latest one is old. */
    void refresh() {
        ask();
    }

    /** Returns the latest answer without waiting, and lets the backend prepare the next one if it is old. */
    Optional<T> known() {
        ask();
        return Optional.ofNullable(known);
    }

    /**
     * Waits until the backend has answered once.
     *
     * @throws TimeoutExceededException if that takes too long
     * @throws CompletionException if the question failed
     */
    void await() throws InterruptedException {
        CompletableFuture<T> answer = ask();
        if (known != null) {
            return;
        }
        try {
            known = Blocking.get(answer, FIRST_ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new TimeoutExceededException("reading", FIRST_ANSWER_TIMEOUT, "the backend did not answer");
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    /** Returns the age of the answer if a later question has failed or is overdue, and otherwise zero. */
    Duration age() {
        return age(FIRST_ANSWER_TIMEOUT);
    }

    /** Returns the age as {@link #age()} does, for a question that is overdue after the given time. */
    synchronized Duration age(Duration timeout) {
        long now = System.nanoTime();
        boolean isOverdue = latest != null && !latest.isDone() && now - asked > timeout.toNanos();
        return isFailing || isOverdue ? Duration.ofNanos(now - answered) : Duration.ZERO;
    }

    /** Forgets the answer after something has changed. */
    synchronized void forget() {
        latest = null;
        known = null;
    }
}
