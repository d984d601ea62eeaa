package io.quorate.leader;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.Backoff;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings that latches and elections share. Each method checks its arguments.
 *
 * @param address the address that the candidate announces
 * @param firstDelay the pause after the first failure
 * @param longestDelay the limit up to which further failures double the pause
 * @param isPart whether a job or a shard uses the candidate; its messages then speak of a lease, not of a leadership
 */
record CandidateSettings(
        Optional<String> address,
        SuspensionPolicy suspensionPolicy,
        Duration firstDelay,
        Duration longestDelay,
        boolean isPart) {

    static final CandidateSettings DEFAULTS = new CandidateSettings(
            Optional.empty(), SuspensionPolicy.UNTIL_DEADLINE, Duration.ofMillis(100), Duration.ofSeconds(10), false);

    private static final int MAX_ADDRESS = 255;

    CandidateSettings withAddress(String text) {
        requireNonNull(text, "address");
        if (text.isBlank() || text.length() > MAX_ADDRESS || !Printable.isPrintable(text)) {
            throw new IllegalArgumentException("the address must have 1 to " + MAX_ADDRESS
                    + " characters, none of them a control character or an invisible one");
        }
        return new CandidateSettings(Optional.of(text), suspensionPolicy, firstDelay, longestDelay, isPart);
    }

    CandidateSettings withSuspensionPolicy(SuspensionPolicy policy) {
        return new CandidateSettings(address, requireNonNull(policy, "policy"), firstDelay, longestDelay, isPart);
    }

    CandidateSettings withRetryDelay(Duration first, Duration longest) {
        requireNonNull(first, "first");
        requireNonNull(longest, "longest");
        if (first.isNegative() || first.isZero()) {
            throw new IllegalArgumentException("the retry delay must be positive, but is " + Durations.format(first));
        }
        if (longest.compareTo(first) < 0) {
            throw new IllegalArgumentException("the longest retry delay must be at least the first, "
                    + Durations.format(first) + ", but is " + Durations.format(longest));
        }
        return new CandidateSettings(address, suspensionPolicy, first, longest, isPart);
    }

    CandidateSettings asPart() {
        return new CandidateSettings(address, suspensionPolicy, firstDelay, longestDelay, true);
    }

    Backoff newBackoff() {
        return new Backoff(firstDelay, longestDelay);
    }
}
