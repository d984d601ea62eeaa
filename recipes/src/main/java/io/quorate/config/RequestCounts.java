package io.quorate.config;

import io.quorate.Incubating;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the requests that this instance serves, so that a {@linkplain ConfigPublisher#rollOut rollout} can compare
 * error rates. Give one object to {@linkplain ConfigWatcher.Builder#requestCounts all watchers} of an application.
 *
 * <p>A request is any unit of work, such as an HTTP request or a message. Do not count health probes, because they hide
 * the errors of other requests. Safe for use by many threads. Each call increments one counter, and never blocks.
 */
@Incubating
public final class RequestCounts {

    private final LongAdder successes = new LongAdder();
    private final LongAdder errors = new LongAdder();

    /** Creates counts that begin at zero. */
    public RequestCounts() {}

    /** Counts a request that has succeeded, or that has failed through the fault of its sender. */
    public void recordSuccess() {
        successes.increment();
    }

    /** Counts a request that this instance has failed to serve. */
    public void recordError() {
        errors.increment();
    }

    /** Returns the number of successes so far. */
    public long successes() {
        return successes.sum();
    }

    /** Returns the number of errors so far. */
    public long errors() {
        return errors.sum();
    }

    @Override
    public String toString() {
        return successes() + " successes, " + errors() + " errors";
    }
}
