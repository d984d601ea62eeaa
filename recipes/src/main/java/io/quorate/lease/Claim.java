package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.lease.Lease.SuspensionPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ownership that a client asks for: the turn in all of some queues.
 *
 * @param name the name of the recipe, for events
 * @param what the claim in words, for messages
 * @param queues the queues
 * @param label the label of the tickets
 * @param note the value of the tickets
 * @param rule decides when it is the turn
 * @param setting the entry on which the rule depends, or {@code null}
 * @param policy what the lease does while its session is suspended
 */
public record Claim(
        String name,
        String what,
        List<Key> queues,
        String label,
        Bytes note,
        GrantRule rule,
        @Nullable QueueSetting setting,
        SuspensionPolicy policy) {

    /** Copies the list. */
    public Claim {
        queues = List.copyOf(queues);
    }

    /** Returns the same claim for tickets with another label, which another rule grants. */
    public Claim with(String otherLabel, GrantRule otherRule) {
        return new Claim(name, what, queues, otherLabel, note, otherRule, setting, policy);
    }
}
