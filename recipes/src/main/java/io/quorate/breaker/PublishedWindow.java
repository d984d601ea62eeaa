package io.quorate.breaker;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.recipe.Fields;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one instance, as it publishes them for the others: the value of its window entry.
 *
 * @param epoch the epoch in which the calls were made; they count in no other
 * @param counts the calls within the rolling window
 * @param instance the owner name of the client
 */
record PublishedWindow(long epoch, CallCounts counts, String instance) {

    private static final String HEADING = "quorate breaker window 1";

    /** The numbers are short enough for the sum over thousands of instances to fit into a long. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}");

    Bytes encode() {
        return new Fields()
                .put("epoch", epoch)
                .put("calls", counts.calls())
                .put("failures", counts.failures())
                .put("slow", counts.slow())
                .put("owner", instance)
                .format(HEADING);
    }

    /** Returns the window as users see it. */
    BreakerSnapshot.Window view() {
        return new BreakerSnapshot.Window(instance, epoch, counts);
    }

    /** Reads a value; empty if this version does not understand it. The calls of that instance do not count then. */
    static Optional<PublishedWindow> decode(@Nullable Bytes value) {
        return Optional.ofNullable(value)
                .flatMap(present -> Fields.parse(HEADING, present))
                .filter(PublishedWindow::isValid)
                .map(fields -> new PublishedWindow(
                        fields.number("epoch"),
                        new CallCounts(fields.number("calls"), fields.number("failures"), fields.number("slow")),
                        fields.get("owner")));
    }

    private static boolean isValid(Fields fields) {
        return Stream.of("epoch", "calls", "failures", "slow").map(fields::get).allMatch(NUMBER.asMatchPredicate())
                && fields.number("calls") >= Math.max(fields.number("failures"), fields.number("slow"));
    }
}
