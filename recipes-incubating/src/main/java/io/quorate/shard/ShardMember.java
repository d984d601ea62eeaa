package io.quorate.shard;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.SessionId;
import io.quorate.recipe.Fields;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An instance that takes part in a sharded service. Each instance publishes these fields as the value (the <i>note</i>)
 * of its ticket, an entry in the queue of members that ends with its session.
 *
 * @param joined the revision at which it joined, which identifies it
 * @param session its session
 * @param name its owner name, by which it is recognized after a restart; empty if its note has an unknown format
 * @param shards the number of shards that it is configured with; 0 if that is unknown
 * @param weight its share in proportion to others; 0 while it leaves, is not eligible or cannot read the plan
 * @param returnGrace how long its shards are reserved after it has disappeared
 * @param acknowledged the latest member with the same name that it has seen. This proves that it was alive then
 * @param declined the shards that it cannot serve at present
 */
record ShardMember(
        long joined,
        @Nullable SessionId session,
        String name,
        int shards,
        int weight,
        Duration returnGrace,
        long acknowledged,
        Set<Integer> declined) {

    static final int MAX_WEIGHT = 1_000;

    /** A release that changes the format of the plan must change this as well, see {@link #isUnderstood}. */
    private static final String HEADING = "quorate shard member 1";

    /** Returns the value of a ticket. */
    static Bytes note(
            String name, int shards, int weight, Duration returnGrace, long acknowledged, Set<Integer> declined) {
        Fields fields = new Fields()
                .put("name", name)
                .put("shards", shards)
                .put("weight", weight)
                .put("returnGraceMillis", returnGrace.toMillis());
        if (acknowledged > 0) {
            fields.put("acknowledged", acknowledged);
        }
        if (!declined.isEmpty()) {
            fields.put("declined", Ranges.format(List.copyOf(new TreeSet<>(declined))));
        }
        return fields.format(HEADING);
    }

    /** Reads a ticket. A member whose note this version does not understand gets no shards. */
    static ShardMember read(Entry ticket) {
        Fields fields = ticket.optionalValue()
                .flatMap(value -> Fields.parse(HEADING, value))
                .orElseGet(Fields::new);
        return new ShardMember(
                ticket.createRevision(),
                ticket.owner(),
                fields.find("name").orElse(""),
                (int) number(fields, "shards"),
                (int) Math.min(number(fields, "weight"), MAX_WEIGHT),
                Duration.ofMillis(number(fields, "returnGraceMillis")),
                // Releases that do not state their number of shards do not acknowledge either.
                fields.find("shards").isPresent() ? number(fields, "acknowledged") : Long.MAX_VALUE,
                declined(fields));
    }

    /** Returns whether this version can read the note, and therefore the plans, of this member. */
    boolean isUnderstood() {
        return !name.isEmpty();
    }

    /** Returns whether this member may follow a plan with the given number of shards. */
    boolean fits(int planned) {
        return shards == 0 || shards == planned;
    }

    /** Returns whether a later member may be this one after a restart: this one has shown no sign of life since. */
    boolean mayHaveRestartedAs(ShardMember later) {
        return weight > 0 && joined < later.joined && acknowledged < later.joined && name.equals(later.name);
    }

    private static long number(Fields fields, String name) {
        try {
            return Math.max(0, Long.parseLong(fields.find(name).orElse("0")));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static Set<Integer> declined(Fields fields) {
        try {
            return Set.copyOf(Ranges.parse(fields.find("declined").orElse("")));
        } catch (IllegalArgumentException e) {
            return Set.of();
        }
    }
}
