package io.quorate.inspector;

import static io.quorate.internal.Printable.printable;

import io.quorate.breaker.BreakerSnapshot;
import io.quorate.internal.Printable;
import io.quorate.job.JobSnapshot.Pause;
import io.quorate.lease.Contender;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the part of a state that matters to an action. A dialog shows the description, and sends it back in the
 * field {@code seen}. A description omits all that changes in normal work, such as the runs of a job.
 */
final class SeenState {

    static final String NO_OVERRIDE = "no override";

    private SeenState() {}

    static String ofPause(Optional<Pause> pause) {
        return pause.map(each -> "paused by " + each.by() + ": " + each.reason())
                .orElse("not paused");
    }

    static String ofOverride(BreakerSnapshot breaker) {
        return breaker.overrideAt(Instant.now())
                .map(override -> Printable.nameOf(override.mode()) + " until "
                        + breaker.overrideEndsAt().orElseThrow().truncatedTo(ChronoUnit.SECONDS) + ": "
                        + printable(override.reason()))
                .orElse(NO_OVERRIDE);
    }

    static String ofPermits(Optional<Integer> override) {
        return override.map(permits -> "overridden with " + permits + (permits == 1 ? " permit" : " permits"))
                .orElse(NO_OVERRIDE);
    }

    /** Returns the fields of an order for these holders, of which there is at least one. */
    static Map<String, String> ofHolders(List<Contender> holders) {
        int more = holders.size() - 1;
        return Map.of(
                "seen",
                "held by " + holders.get(0).owner() + (more > 0 ? " and " + more + " more" : ""),
                "token",
                Long.toString(holders.get(more).token()));
    }

    /**
     * Compares the present state with the one in an order. An order that states none is unconditional.
     *
     * @throws StaleViewException if they differ
     */
    static void require(Map<String, String> order, String present) {
        if (!order.getOrDefault("seen", present).equals(present)) {
            throw new StaleViewException(Map.of("seen", present));
        }
    }
}
