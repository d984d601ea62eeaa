package io.quorate.group;

import io.quorate.Key;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.List;

/**
 * Computes the {@link GroupSnapshot} of a group from the batches of a watch. Each member is one entry (a ticket) in the
 * group's queue. Used by one thread at a time.
 */
final class GroupProjection implements Projection<GroupSnapshot> {

    private final OrderedTickets<GroupMember> members;
    private GroupSnapshot latest = empty();

    GroupProjection(Key queue) {
        this.members = new OrderedTickets<>(queue, MemberNote::read);
    }

    @Override
    public GroupSnapshot empty() {
        return new GroupSnapshot(0, List.of());
    }

    @Override
    public GroupSnapshot apply(WatchBatch batch) {
        if (members.apply(batch)) {
            List<GroupMember> now = members.list();
            // A new session reads the whole group again, mostly without a difference.
            if (!batch.initial() || !now.equals(latest.members())) {
                // A new session finds nothing where an empty group was, and does not know since when.
                latest = now.isEmpty() ? empty() : new GroupSnapshot(batch.revision(), now);
            }
        }
        return latest;
    }
}
