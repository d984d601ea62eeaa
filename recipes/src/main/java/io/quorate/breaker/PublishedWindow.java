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
 * @param calls the calls within the sliding window
 * @param pause the {@linkplain CallPace#pause time between its calls}
 * @param instance the owner name of the client
 * @param isOpenAlone whether its local circuit is not closed; for display
 */
record PublishedWindow(long epoch, RecentCalls calls, int pause, String instance, boolean isOpenAlone) {

    private static final String HEADING = "quorate breaker window 1";

    /** The numbers are short enough for the sum over thousands of instances to fit into a long. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}");

    Bytes encode() {
        CallCounts counts = calls.counts();
        Fields fields = new Fields()
                .put("epoch", epoch)
                .put("calls", counts.calls())
                .put("failures", counts.failures())
                .put("slow", counts.slow())
                .put("streak", calls.streak())
                .put("pauseSeconds", pause)
                .put("owner", instance);
        return (isOpenAlone ? fields.put("alone", "open") : fields).format(HEADING);
    }

    /** Returns the window as users see it. */
    BreakerSnapshot.Window view() {
        return new BreakerSnapshot.Window(instance, epoch, calls.counts(), isOpenAlone);
    }

    /** Returns the calls that count in an epoch. */
    RecentCalls callsIn(long current) {
        return epoch == current ? calls : RecentCalls.NONE;
    }

    /** Reads a value; empty if this version does not understand it. The calls of that instance do not count then. */
    static Optional<PublishedWindow> decode(@Nullable Bytes value) {
        return Optional.ofNullable(value)
                .flatMap(present -> Fields.parse(HEADING, present))
                .filter(PublishedWindow::isValid)
                .map(fields -> new PublishedWindow(
                        fields.number("epoch"),
                        new RecentCalls(
                                new CallCounts(
                                        fields.number("calls"), fields.number("failures"), fields.number("slow")),
                                fields.number("streak")),
                        (int) Math.max(1, Math.min(CallPace.INACTIVE, fields.number("pauseSeconds"))),
                        fields.get("owner"),
                        fields.find("alone").isPresent()));
    }

    private static boolean isValid(Fields fields) {
        return Stream.of("epoch", "calls", "failures", "slow", "streak", "pauseSeconds")
                        .map(fields::get)
                        .allMatch(NUMBER.asMatchPredicate())
                && fields.number("calls") >= Math.max(fields.number("failures"), fields.number("slow"));
    }
}
