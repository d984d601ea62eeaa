package io.quorate.recipe;

import io.quorate.ForAuthors;
import io.quorate.internal.Durations;
import java.time.Duration;

/** Pauses that double up to a limit. Not safe for use by many threads. */
@ForAuthors
public final class Backoff {

    private final Duration first;
    private final Duration longest;
    private Duration next;

    /**
     * Creates pauses that begin with the first one.
     *
     * @param first the first pause; positive
     * @param longest at least the first
     * @throws IllegalArgumentException if a pause is out of its range
     */
    public Backoff(Duration first, Duration longest) {
        if (first.isNegative() || first.isZero() || longest.compareTo(first) < 0) {
            throw new IllegalArgumentException("the first pause must be positive and at most the longest, but they are "
                    + Durations.format(first) + " and " + Durations.format(longest));
        }
        this.first = first;
        this.longest = longest;
        this.next = first;
    }

    /** Returns the pause to make now. */
    public Duration next() {
        Duration current = next;
        // Compared before doubling, so that no limit is too large to be doubled.
        next = current.compareTo(longest.dividedBy(2)) >= 0 ? longest : current.multipliedBy(2);
        return current;
    }

    /** Begins with the first pause again. */
    public void reset() {
        next = first;
    }
}
