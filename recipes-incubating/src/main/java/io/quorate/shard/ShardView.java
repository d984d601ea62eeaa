package io.quorate.shard;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.lease.Contender;
import io.quorate.recipe.OrderedTickets;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.kit.BackendText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A local copy of the stored state of a sharded service: the plan that assigns the shards, the members, and the owner
 * of each shard. The batches of a watch keep it up to date. Used by one thread at a time.
 */
final class ShardView {

    private static final Logger log = BackendText.logger(ShardView.class);

    private final ShardKeys keys;
    private final OrderedTickets<ShardMember> members;

    /** The election queue of each shard. The first contender owns the shard, and the others wait for it. */
    private final Map<Integer, OrderedTickets<Contender>> owners = new HashMap<>();

    private @Nullable Entry planEntry;
    private @Nullable Plan plan;

    ShardView(ShardKeys keys) {
        this.keys = keys;
        this.members = new OrderedTickets<>(keys.members(), ShardMember::read);
    }

    /** Applies a batch and returns whether it has changed the plan or the members. */
    boolean apply(WatchBatch batch) {
        if (batch.initial()) {
            members.clear();
            owners.clear();
            read(null);
        }
        boolean changed = batch.initial();
        for (WatchBatch.Change change : batch.changes()) {
            if (change.key().equals(keys.plan())) {
                read(change instanceof WatchBatch.Change.Put put ? put.entry() : null);
                changed = true;
            } else if (!applyToOwners(change)) {
                changed |= members.apply(change);
            }
        }
        return changed;
    }

    private boolean applyToOwners(WatchBatch.Change change) {
        Key queue = change.key().parent().orElse(Key.ROOT);
        int shard = queue.isChildOf(keys.owners()) ? ShardKeys.shard(queue) : -1;
        if (shard >= 0) {
            owners.computeIfAbsent(shard, first -> new OrderedTickets<>(queue, Contender::of))
                    .apply(change);
        }
        return shard >= 0;
    }

    private void read(@Nullable Entry entry) {
        planEntry = entry;
        plan = null;
        Bytes value = entry == null ? null : entry.value();
        if (value != null) {
            try {
                plan = Plan.parse(value);
            } catch (IllegalArgumentException e) {
                log.error(
                        "The plan in {} cannot be read: {}. No shard moves while an instance of a newer release takes part."
                                + " Afterwards the plan is rebuilt",
                        keys.plan(),
                        e.getMessage());
            }
        }
    }

    /** Returns the entry of the plan, whatever it contains. */
    Optional<Entry> planEntry() {
        return Optional.ofNullable(planEntry);
    }

    /** Returns the plan, if there is one that can be read. */
    Optional<Plan> plan() {
        return Optional.ofNullable(plan);
    }

    /** Returns the members in the order in which they joined. */
    List<ShardMember> members() {
        return members.list();
    }

    /** Returns the owner of a shard, or the one that is about to be. */
    Optional<Contender> owner(int shard) {
        OrderedTickets<Contender> queue = owners.get(shard);
        return queue == null ? Optional.empty() : queue.first();
    }

    /**
     * Returns the shards that the plan gives to a member that declines them, because they fail there. No instance
     * serves these.
     */
    Set<Integer> unserved() {
        Set<Integer> unserved = new HashSet<>();
        for (ShardMember member : members()) {
            if (!member.declined().isEmpty()) {
                plan().flatMap(current -> current.slotOf(member.joined()))
                        .ifPresent(slot -> slot.owned().stream()
                                .filter(member.declined()::contains)
                                .forEach(unserved::add));
            }
        }
        return unserved;
    }

    /** Returns whether another instance waits for the shard of an owner. */
    boolean isAwaited(int shard) {
        OrderedTickets<Contender> queue = owners.get(shard);
        return queue != null && queue.size() > 1;
    }
}
