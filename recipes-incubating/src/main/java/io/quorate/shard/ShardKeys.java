package io.quorate.shard;

import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;

/**
 * The keys of a sharded service: {@code plan} holds the assignment of shards to instances, {@code members} is the queue
 * of the instances that take part, and {@code owners/N} is the election queue of shard N.
 */
final class ShardKeys {

    private static final String OWNERS = "owners";

    /** The longest path from the root to a queue of tickets. */
    private static final String LONGEST_PATH = "/" + OWNERS + "/" + (ShardOwner.MAX_SHARDS - 1);

    private final Key root;
    private final Key plan;
    private final Key members;
    private final Key owners;

    ShardKeys(Key root) {
        this.root = root;
        this.plan = root.child("plan");
        this.members = root.child("members");
        this.owners = root.child(OWNERS);
    }

    static ShardKeys of(RecipeContext context, String name) {
        return new ShardKeys(RecipeKeys.ofQueue(context, ShardOwner.ROOT, name, LONGEST_PATH));
    }

    /** Returns the key above all others. */
    Key root() {
        return root;
    }

    Key plan() {
        return plan;
    }

    Key members() {
        return members;
    }

    Key owners() {
        return owners;
    }

    Key owners(int shard) {
        return owners.child(Integer.toString(shard));
    }

    /** Returns the shard of a queue of owners; -1 if it is another program's. */
    static int shard(Key queue) {
        try {
            int shard = Integer.parseInt(queue.name());
            return queue.name().equals(Integer.toString(shard)) ? shard : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
