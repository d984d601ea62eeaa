package io.quorate.shard;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Matches the present members of a sharded service to the slots of the previous {@link Plan}, as the first step of
 * {@link Balance}. A slot holds the shards of one member. A restarted member inherits the slot of its predecessor with
 * the same owner name. A member is identified by the revision at which it joined, so a restart makes a new member.
 *
 * <p>A process that restarts often joins before its old session has ended. So a new member gets no slot while an
 * earlier one with its name has not acknowledged it, by storing the new member's revision in its own entry. If that one
 * is alive, it does so at once, and both get shards. Otherwise its session ends, and the new member inherits its slot.
 */
final class Succession {

    /** A slot is inherited this often in a row by processes that crash again. Then other members get its shards. */
    static final int MAX_RESTARTS = 3;

    /** A plan with more slots reserves none that has no shards. This bounds its size if names never return. */
    private static final int MAX_SLOTS = 1_000;

    private final Plan before;
    private final List<ShardMember> present;
    private final Map<Long, ShardMember> byRevision = new HashMap<>();
    private final Map<String, List<ShardMember>> byName = new HashMap<>();
    private final Map<Long, ShardMember> withoutSlot = new LinkedHashMap<>();

    private Succession(Plan before, List<ShardMember> present) {
        this.before = before;
        this.present = present;
        for (ShardMember member : present) {
            byRevision.put(member.joined(), member);
            byName.computeIfAbsent(member.name(), first -> new ArrayList<>()).add(member);
            withoutSlot.put(member.joined(), member);
        }
        before.slots().forEach(slot -> withoutSlot.remove(slot.member()));
    }

    /**
     * Returns the slots of the next plan, each with the shards that it had before.
     *
     * @param present the present members, in the order in which they joined
     * @param expired the absent members whose shards are no longer reserved
     */
    static List<Plan.Slot> slots(Plan before, List<ShardMember> present, Set<Long> expired) {
        return new Succession(before, present).slots(expired);
    }

    private List<Plan.Slot> slots(Set<Long> expired) {
        List<Plan.Slot> slots = new ArrayList<>();
        for (Plan.Slot slot : before.slots()) {
            ShardMember owner = byRevision.get(slot.member());
            ShardMember heir = owner == null ? heirOf(slot) : null;
            if (owner != null) {
                slots.add(slot(owner, slot.owned(), mayHaveCrashed(owner) ? slot.restarts() : 0));
            } else if (heir != null) {
                // In a crash loop the slot is dropped, so that its shards go to other members.
                if (slot.restarts() < MAX_RESTARTS || !mayHaveCrashed(heir)) {
                    withoutSlot.remove(heir.joined());
                    slots.add(slot(heir, slot.owned(), mayHaveCrashed(heir) ? slot.restarts() + 1 : 0));
                }
            } else if (!expired.contains(slot.member()) && isWorthReserving(slot)) {
                slots.add(slot);
            }
        }
        for (ShardMember member : present) {
            if (withoutSlot.containsKey(member.joined()) && !mayHaveCrashed(member)) {
                slots.add(slot(member, List.of(), 0));
            }
        }
        return slots;
    }

    private static Plan.Slot slot(ShardMember member, List<Integer> owned, int restarts) {
        return new Plan.Slot(member.name(), member.joined(), member.returnGrace(), owned, restarts);
    }

    /** Returns the latest member that has the name of a slot and no slot of its own. Earlier ones may be dead. */
    private @Nullable ShardMember heirOf(Plan.Slot slot) {
        return namesakes(slot.name()).stream()
                .filter(member -> withoutSlot.containsKey(member.joined()))
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /**
     * Returns whether a member and a present namesake may be two runs of one instance, because the earlier one has not
     * acknowledged the later one. The earlier one has then probably crashed, and its session has not expired yet.
     */
    private boolean mayHaveCrashed(ShardMember member) {
        return namesakes(member.name()).stream()
                .anyMatch(other -> other.mayHaveRestartedAs(member) || member.mayHaveRestartedAs(other));
    }

    private List<ShardMember> namesakes(String name) {
        return byName.getOrDefault(name, List.of());
    }

    /** An empty slot is reserved as well, so that its member does not take shards from others when it returns. */
    private boolean isWorthReserving(Plan.Slot slot) {
        return !hasBeenReplaced(slot)
                && (!slot.owned().isEmpty() || before.slots().size() <= MAX_SLOTS);
    }

    /** Returns whether the successor has started before this member left, so that no other process will return. */
    private boolean hasBeenReplaced(Plan.Slot slot) {
        List<ShardMember> namesakes = namesakes(slot.name());
        long slots = before.slots().stream()
                .filter(other -> other.name().equals(slot.name()))
                .count();
        // The name has this slot and the successor's, and the successor is its only present member.
        return slots == 2 && namesakes.size() == 1 && namesakes.get(0).joined() > slot.member();
    }
}
