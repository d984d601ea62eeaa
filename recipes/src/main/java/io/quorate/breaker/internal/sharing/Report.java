package io.quorate.breaker.internal.sharing;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.RecentCalls;
import io.quorate.recipe.Fields;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state and the calls of one instance, as its breaker publishes them for the others.
 *
 * @param instance the owner name of the client
 * @param turn the number of its latest trial among those of all instances; 0 if it has made none since it opened
 */
record Report(String instance, State state, RecentCalls calls, long turn) {

    private static final String HEADING = "quorate breaker report 1";

    /** The numbers are short enough for the sum over thousands of instances to fit into a long. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}");

    /** Returns whether the latest call of the instance failed or was slow. */
    boolean isFailing() {
        return calls.streak() > 0;
    }

    Bytes encode() {
        return new Fields()
                .put("owner", instance)
                .put("state", state.name())
                .put("calls", calls.counts().calls())
                .put("failures", calls.counts().failures())
                .put("slow", calls.counts().slow())
                .put("streak", calls.streak())
                .put("turn", turn)
                .format(HEADING);
    }

    /** Reads a value; empty if this version does not understand it. That instance does not count then. */
    static Optional<Report> decode(@Nullable Bytes value) {
        return Optional.ofNullable(value)
                .flatMap(present -> Fields.parse(HEADING, present))
                .filter(Report::isValid)
                .map(fields -> new Report(
                        fields.get("owner"),
                        State.valueOf(fields.get("state")),
                        new RecentCalls(
                                new CallCounts(
                                        fields.number("calls"), fields.number("failures"), fields.number("slow")),
                                fields.number("streak")),
                        fields.number("turn")));
    }

    private static boolean isValid(Fields fields) {
        return Stream.of(State.values()).map(State::name).anyMatch(fields.get("state")::equals)
                && Stream.of("calls", "failures", "slow", "streak", "turn")
                        .map(fields::get)
                        .allMatch(NUMBER.asMatchPredicate())
                && fields.number("calls") >= Math.max(fields.number("failures"), fields.number("slow"));
    }
}
