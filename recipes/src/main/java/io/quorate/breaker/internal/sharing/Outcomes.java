package io.quorate.breaker.internal.sharing;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import io.quorate.internal.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Judges the result or the exception of a call by the options of its breaker. Runs on the thread that reports it. */
final class Outcomes {

    private static final Logger log = EscapingLogger.of(CircuitBreaker.class);

    private Outcomes() {}

    static Outcome ofFailure(Throwable failure, CircuitBreaker breaker) {
        CircuitBreakerOptions options = breaker.options();
        try {
            if (options.ignoreException().test(failure)) {
                return Outcome.IGNORED;
            }
            return options.recordException().test(failure) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e, breaker);
        }
    }

    @SuppressWarnings("NullAway") // A predicate must accept any result, null included.
    static Outcome ofResult(@Nullable Object result, CircuitBreaker breaker) {
        try {
            return breaker.options().recordResult().test(result) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e, breaker);
        }
    }

    private static Outcome thrown(Throwable failure, CircuitBreaker breaker) {
        log.error("A predicate of {} threw; the call counts as a failure", breaker, failure);
        return Outcome.FAILURE;
    }
}
