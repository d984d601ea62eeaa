package io.quorate.breaker.internal.sharing;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import io.quorate.internal.EscapingLogger;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Judges the result or the exception of a call by the options of its breaker. Runs on the thread that reports it. */
final class Outcomes {

    private static final Logger log = EscapingLogger.of(CircuitBreaker.class);

    private Outcomes() {}

    static Outcome ofFailure(Throwable thrown, CircuitBreaker breaker) {
        CircuitBreakerOptions options = breaker.options();
        try {
            Throwable failure = unwrapped(thrown);
            if (options.ignoreException().test(failure)) {
                return Outcome.IGNORED;
            }
            return options.recordException().test(failure) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e, breaker);
        }
    }

    /** Removes the wrappers of futures. A stage that waits for another future adds a second one. */
    private static Throwable unwrapped(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(10) // Causes may form a cycle.
                .filter(cause -> !(cause instanceof CompletionException || cause instanceof ExecutionException))
                .findFirst()
                .orElse(failure);
    }

    /** Throws the exception of the predicate. As in Resilience4j, null is a success that the predicate never sees. */
    static Outcome ofResult(@Nullable Object result, CircuitBreaker breaker) {
        return result != null && breaker.options().recordResult().test(result) ? Outcome.FAILURE : Outcome.SUCCESS;
    }

    /** Judges the result of a stage that the caller already has, so that an exception could not reach it. */
    static Outcome ofLateResult(@Nullable Object result, CircuitBreaker breaker) {
        try {
            return ofResult(result, breaker);
        } catch (Throwable e) {
            return thrown(e, breaker);
        }
    }

    private static Outcome thrown(Throwable failure, CircuitBreaker breaker) {
        log.error("A predicate of {} threw; the call counts as a failure", breaker, failure);
        return Outcome.FAILURE;
    }
}
