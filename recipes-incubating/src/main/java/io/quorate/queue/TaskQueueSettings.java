package io.quorate.queue;

import io.quorate.recipe.Backoff;
import java.time.Duration;
import java.util.Optional;

/** The values of a {@link TaskQueue.Builder}, which documents and validates them. */
record TaskQueueSettings(
        int capacity,
        int maxDeliveries,
        Duration firstRetryDelay,
        Duration longestRetryDelay,
        Optional<Duration> processingTimeout) {

    /** Returns the delay after some failures. The first retry follows at once; then the delay doubles each time. */
    Duration retryDelay(int failures) {
        if (firstRetryDelay.isZero()) {
            return Duration.ZERO;
        }
        Backoff backoff = new Backoff(firstRetryDelay, longestRetryDelay);
        Duration delay = Duration.ZERO;
        for (int failure = 2; failure <= failures; failure++) {
            delay = backoff.next();
        }
        return delay;
    }
}
