/**
 * Shards: the parts of a store, a cache or a stream of work, each served by one instance at a time.
 *
 * <p>A {@link io.quorate.shard.ShardOwner} runs on every instance and serves a fair share of the shards. Each shard
 * that it owns is a {@link io.quorate.shard.Shard}, a lease with a fencing token and a proven deadline. Clients of the
 * service find the owner of a key in a {@link io.quorate.shard.ShardMap}.
 *
 * <h2>Implementation</h2>
 *
 * <p>A plan says which member should own which shard. It is one entry, which every member may replace. The ownership
 * itself is an election for each shard, in which a member competes for the shards that the plan gives it. So a plan
 * that is late, wrong, or made by two members at once unbalances the shards, but never gives a shard two owners.
 *
 * <pre>
 *   /shards/NAME/plan               the plan
 *   /shards/NAME/members/TICKET     a member
 *   /shards/NAME/owners/17/TICKET   the owner of shard 17, followed by the next one
 * </pre>
 */
@Incubating
@NullMarked
package io.quorate.shard;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
