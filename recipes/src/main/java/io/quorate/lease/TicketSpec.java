package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.lease.Lease.SuspensionPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a {@link WaitQueue} acquires. Each acquisition appends one ticket to each of the queues; a ticket is an
 * entry that belongs to the session, like an ephemeral sequential node in ZooKeeper.
 *
 * @param name the name of the recipe, for events
 * @param description the recipe in words, for messages
 * @param queues the queues
 * @param label the label of the tickets
 * @param note the value of the tickets
 * @param rule decides when a ticket is granted
 * @param setting the key of the entry on which the rule depends, or {@code null}
 * @param policy what the lease does while its session is suspended
 * @param isReentrant whether the nested calls of a thread share a lease
 */
record TicketSpec(
        String name,
        String description,
        List<Key> queues,
        String label,
        Bytes note,
        GrantRule rule,
        @Nullable Key setting,
        SuspensionPolicy policy,
        boolean isReentrant) {

    TicketSpec withLabel(String other) {
        return new TicketSpec(name, description, queues, other, note, rule, setting, policy, isReentrant);
    }

    TicketSpec withQueues(List<Key> others) {
        return new TicketSpec(name, description, List.copyOf(others), label, note, rule, setting, policy, isReentrant);
    }

    Contender.Mode mode() {
        return rule.mode(label);
    }
}
