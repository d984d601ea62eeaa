package io.quorate.barrier;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.recipe.Fields;
import io.quorate.spi.TicketName;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One round of a barrier: the parties that entered together. Each is identified by the name of its ticket, its entry in
 * the barrier's queue. The round is stored as the value of the queue's key.
 *
 * @param tickets the names of the tickets that have entered together
 * @param isClosed whether they have left together
 */
record Round(Set<String> tickets, boolean isClosed) {

    /** The state of a barrier before its first round. */
    static final Round NONE = new Round(Set.of(), true);

    private static final String LABEL = "of";
    private static final Pattern PARTIES = Pattern.compile(LABEL + "(\\d{1,3})(n.*)?");

    /** Parties replace a round with another heading. A release that changes it must also change {@link #LABEL}. */
    private static final String HEADING = "quorate round 1";

    private static final String OPEN = "open";
    private static final String CLOSED = "closed";

    /** Returns the round in which some tickets enter. */
    static Round of(List<Key> entering) {
        Set<String> names = new LinkedHashSet<>();
        entering.forEach(ticket -> names.add(ticket.name()));
        return new Round(Collections.unmodifiableSet(names), false);
    }

    /** Reads the value of the queue. A value that is none of ours counts as no round. */
    static Round parse(@Nullable Bytes value) {
        return Optional.ofNullable(value)
                .flatMap(stored -> Fields.parse(HEADING, stored))
                .map(fields -> new Round(
                        new LinkedHashSet<>(List.of(fields.get("tickets").split(" ", -1))),
                        !fields.get("state").equals(OPEN)))
                .orElse(NONE);
    }

    /** Returns the beginning of the label of the tickets of a barrier with this number of parties. */
    static String label(int parties) {
        return LABEL + parties;
    }

    /** Returns the number of parties that a ticket asks for, or 0 if its label is none of ours. */
    static int parties(Key ticket) {
        String label = TicketName.parse(ticket.name()).map(TicketName::label).orElse("");
        Matcher parties = PARTIES.matcher(label);
        return parties.matches() ? Integer.parseInt(parties.group(1)) : 0;
    }

    boolean has(Key ticket) {
        return tickets.contains(ticket.name());
    }

    /**
     * Returns the tickets that enter the next round if the given one completes them, otherwise none. Only the last of
     * them opens the round, so that the others need not try as well. No round begins before all tickets of this one are
     * gone: a ticket is in one round at most.
     *
     * @param queue all tickets, in the order of their creation
     * @param parties how many tickets enter; all must ask for this number
     */
    List<Key> next(List<Key> queue, Key ticket, int parties) {
        if (queue.size() < parties
                || !queue.get(parties - 1).equals(ticket)
                || queue.stream().anyMatch(this::has)) {
            return List.of();
        }
        List<Key> first = queue.subList(0, parties);
        return first.stream().allMatch(each -> parties(each) == parties) ? first : List.of();
    }

    Round closed() {
        return new Round(tickets, true);
    }

    Bytes format() {
        return new Fields()
                .put("state", isClosed ? CLOSED : OPEN)
                .put("tickets", String.join(" ", tickets))
                .format(HEADING);
    }
}
