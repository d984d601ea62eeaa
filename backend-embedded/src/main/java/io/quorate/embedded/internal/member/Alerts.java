package io.quorate.embedded.internal.member;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The problems of a member that need an operator, in one sentence or more for each cause.
 *
 * <p>Each alert is derived from its cause, so that it ends with it. Damaged files are the exception: an operator should
 * inspect them, so that this alert lasts as long as the member runs.
 *
 * @param exclusion why the last leader has refused this member as a follower
 * @param snapshot why the member cannot receive a snapshot
 */
public record Alerts(
        Optional<String> damage,
        Optional<String> exclusion,
        Optional<String> lostVote,
        Optional<String> disk,
        Optional<String> heap,
        Optional<String> snapshot) {

    static Alerts only(Optional<String> damage) {
        Optional<String> none = Optional.empty();
        return new Alerts(damage, none, none, none, none, none);
    }

    /** Returns the alerts that are present. */
    public List<String> all() {
        return Stream.of(damage, exclusion, lostVote, disk, heap, snapshot)
                .flatMap(Optional::stream)
                .toList();
    }
}
