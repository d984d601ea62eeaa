package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.concurrent.atomic.LongAdder;

/** The calls of this instance as Resilience4j counts them, and the calls that the shared breaker has rejected. */
record LocalMetrics(CircuitBreaker.Metrics calls, LongAdder rejected) implements CircuitBreaker.Metrics {

    @Override
    public long getNumberOfNotPermittedCalls() {
        return rejected.sum();
    }

    @Override
    public float getFailureRate() {
        return calls.getFailureRate();
    }

    @Override
    public float getSlowCallRate() {
        return calls.getSlowCallRate();
    }

    @Override
    public int getNumberOfSlowCalls() {
        return calls.getNumberOfSlowCalls();
    }

    @Override
    public int getNumberOfSlowSuccessfulCalls() {
        return calls.getNumberOfSlowSuccessfulCalls();
    }

    @Override
    public int getNumberOfSlowFailedCalls() {
        return calls.getNumberOfSlowFailedCalls();
    }

    @Override
    public int getNumberOfBufferedCalls() {
        return calls.getNumberOfBufferedCalls();
    }

    @Override
    public int getNumberOfFailedCalls() {
        return calls.getNumberOfFailedCalls();
    }

    @Override
    public int getNumberOfSuccessfulCalls() {
        return calls.getNumberOfSuccessfulCalls();
    }
}
