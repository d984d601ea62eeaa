package io.quorate.breaker;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one instance, as it publishes them for the others: the value of its window entry.
 *
 * @param epoch the epoch in which the calls were made; they count in no other
 * @param counts the calls within the rolling window
 * @param instance the owner name of the client
 */
record PublishedWindow(long epoch, CallCounts counts, String instance) {

    /** The numbers are short enough for the sum over thousands of instances to fit into a long. */
    private static final Pattern FORM = Pattern.compile(
            "epoch=([0-9]{1,15}) calls=([0-9]{1,15}) failures=([0-9]{1,15}) slow=([0-9]{1,15})(?: by=(.*))?",
            Pattern.DOTALL);

    Bytes encode() {
        return Bytes.utf8("epoch=" + epoch + " calls=" + counts.calls() + " failures=" + counts.failures() + " slow="
                + counts.slow() + " by=" + instance);
    }

    /** Returns what users see of it. */
    BreakerSnapshot.Window view() {
        return new BreakerSnapshot.Window(instance, epoch, counts);
    }

    /** Reads a value; empty if this version does not understand it. The calls of that instance do not count then. */
    static Optional<PublishedWindow> decode(@Nullable Bytes value) {
        Matcher matcher = FORM.matcher(value == null ? "" : value.utf8());
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long calls = Long.parseLong(matcher.group(2));
        long failures = Long.parseLong(matcher.group(3));
        long slow = Long.parseLong(matcher.group(4));
        String instance = matcher.group(5);
        return calls < failures || calls < slow
                ? Optional.empty()
                : Optional.of(new PublishedWindow(
                        Long.parseLong(matcher.group(1)),
                        new CallCounts(calls, failures, slow),
                        instance == null ? "" : instance));
    }
}
