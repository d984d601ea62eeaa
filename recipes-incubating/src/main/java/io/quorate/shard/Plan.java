package io.quorate.shard;

import io.quorate.Bytes;
import io.quorate.recipe.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The assignment of a service's shards to its members (instances), stored as one entry that all members watch. It only
 * says which member should compete for a shard; an election for each shard decides the ownership.
 *
 * @param shards the number of shards
 * @param slots the members that the plan knows, each with its shards. No shard is in two slots; some may be in none.
 */
record Plan(int shards, List<Slot> slots) {

    private static final String HEADING = "quorate shards 1";

    /** Separates the parts of a line. Owner names do not contain it. */
    private static final String TAB = "\t";

    /** Copies the list. */
    Plan {
        slots = List.copyOf(slots);
    }

    /**
     * The shards of one member. They stay reserved for a while after it has disappeared.
     *
     * @param name its owner name
     * @param member the revision at which it joined
     * @param returnGrace how long its shards are reserved; once it is absent, the remaining time, see
     *     {@link Reservations}
     * @param owned the numbers of its shards, in ascending order
     * @param restarts how often in a row the slot was inherited by a restarted process that seemed to crash again
     */
    record Slot(String name, long member, Duration returnGrace, List<Integer> owned, int restarts) {

        /** Copies the list. */
        Slot {
            owned = List.copyOf(owned);
        }
    }

    /** Returns the slot of a member, if the plan knows it. */
    Optional<Slot> slotOf(long member) {
        return slots.stream().filter(slot -> slot.member() == member).findFirst();
    }

    Bytes format() {
        Fields fields = new Fields().put("shards", shards);
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.get(i);
            fields.put(
                    "member" + i,
                    String.join(
                            TAB,
                            slot.name(),
                            Long.toString(slot.member()),
                            Long.toString(slot.returnGrace().toMillis()),
                            Ranges.format(slot.owned())));
            if (slot.restarts() > 0) {
                fields.put("restarts" + i, slot.restarts());
            }
        }
        return fields.format(HEADING);
    }

    /**
     * Reads what {@link #format} wrote.
     *
     * @throws IllegalArgumentException if it is something else, or damaged
     */
    static Plan parse(Bytes value) {
        Fields fields = Fields.parse(HEADING, value)
                .orElseThrow(() -> new IllegalArgumentException("it does not begin with '" + HEADING + "'"));
        int shards = Integer.parseInt(fields.find("shards").orElse(""));
        if (shards < 1 || shards > ShardOwner.MAX_SHARDS) {
            throw new IllegalArgumentException("no service has " + shards + " shards");
        }
        BitSet seen = new BitSet();
        List<Slot> slots = new ArrayList<>();
        for (Optional<String> line = fields.find("member0");
                line.isPresent();
                line = fields.find("member" + slots.size())) {
            String[] parts = line.get().split(TAB, -1);
            if (parts.length != 4) {
                throw new IllegalArgumentException("the line of a member has four parts, not " + parts.length);
            }
            List<Integer> owned = Ranges.parse(parts[3]);
            for (int shard : owned) {
                if (shard >= shards || seen.get(shard)) {
                    throw new IllegalArgumentException("shard " + shard + " occurs twice, or is beyond " + shards);
                }
                seen.set(shard);
            }
            int restarts =
                    Integer.parseInt(fields.find("restarts" + slots.size()).orElse("0"));
            slots.add(new Slot(
                    parts[0], Long.parseLong(parts[1]), Duration.ofMillis(Long.parseLong(parts[2])), owned, restarts));
        }
        return new Plan(shards, slots);
    }
}
