package io.quorate.shard;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.Watcher;
import io.quorate.leader.LeaderElection;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.LeaseTask;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves a fair share of the shards of a service, on every instance of that service.
 *
 * <p>The instances agree on a plan that says which of them should own which shard. The numbers of shards differ by one
 * at most between instances of the same weight. When an instance joins or leaves, only the shards move that have to.
 * The plan excludes no one: each shard has a queue of its own, and only the first instance in that queue owns the
 * shard.
 *
 * <p>In a planned hand-over, the task of the old owner ends before that of the new one begins. If a task ends by
 * itself, it starts again on the same instance. If it throws an exception, it does so with increasing delays. After
 * five failures in a row, the instance leaves the shard to the others for the {@linkplain Builder#failurePause failure
 * pause}. If the shard fails on them too, the last one keeps trying. Other shards are not affected. Calls of
 * {@link Shard#stepDown()} count as failures if they repeat within two minutes.
 *
 * <p>Two states need attention, and {@link #lastFailure()} gives their reason:
 *
 * <ul>
 *   <li>{@link RecipeState#DEGRADED}: the instance cannot serve some shards, see {@link #failures()}, or the backend
 *       refuses the plan.
 *   <li>{@link RecipeState#FAILED}: the instance serves no shards, because the service has another number of them. It
 *       takes over once all instances with that number have been gone for a session timeout, and their return graces
 *       have passed.
 * </ul>
 *
 * <p>Safe for use by many threads.
 */
@Incubating
public interface ShardOwner extends CompetingRecipe {

    /** The key above all services with shards. */
    Key ROOT = Key.of("/shards");

    /** The most shards that a service can have. */
    int MAX_SHARDS = 4096;

    /**
     * Returns a builder for an owner of shards of the service with the given name.
     *
     * @param shards the number of shards, 1 to {@value #MAX_SHARDS}. All running instances must have the same
     * @throws IllegalArgumentException if the number of shards is out of its range
     */
    static Builder builder(String name, int shards) {
        return new Builder(name, shards);
    }

    /**
     * Watches which instance owns which shard of a service, for callers of that service.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<ShardMap> watch(RecipeHost host, String name) {
        ShardKeys keys = ShardKeys.of(host.context(), name);
        return CachingWatcher.start(host, "shards", name, keys.root(), new ShardMapProjection(keys));
    }

    /**
     * Watches the owners of the shards of all services, by their names. For tools.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<SortedMap<String, ShardMap>> watchAll(RecipeHost host) {
        Projection<SortedMap<String, ShardMap>> all =
                Projection.byName(ROOT, service -> new ShardMapProjection(new ShardKeys(service)));
        return CachingWatcher.start(host, "all shards", ROOT.toString(), ROOT, all);
    }

    /**
     * Returns the shards for which {@link Shard#isHeld()} is true on this instance at this moment, in ascending order.
     */
    List<Shard> shards();

    /**
     * Returns a shard if this instance owns it at this moment. A service asks this for each request, and otherwise
     * answers that the shard has moved.
     *
     * @param index the number of the shard, counted from 0
     */
    Optional<Shard> shard(int index);

    /**
     * Returns the last failure of each shard that this instance cannot serve at present, by its number: its task fails
     * or hangs, or the backend refuses the claim. The map does not change.
     */
    SortedMap<Integer, Throwable> failures();

    /** Returns how often this instance has lost a shard whose task did not end, by an eviction or with its session. */
    int forcedHandOvers();

    /**
     * Hands over all shards and takes no further part. Idempotent.
     *
     * <p>Other instances take the shards over one by one, while the rest is still served; but if this instance has a
     * {@linkplain Builder#returnGrace return grace}, the shards wait for its return. After the
     * {@linkplain Builder#closeTimeout close timeout}, it asks the tasks of the remaining shards to stop. The future
     * completes once others can own all shards; it never fails.
     */
    @Override
    CompletableFuture<Void> closeAsync();

    /**
     * Collects the settings of an owner. A setter throws {@link IllegalArgumentException} if its value is out of range.
     * Reusable, but not safe for use by many threads.
     */
    final class Builder {

        private static final Duration MAX_TIME = Duration.ofDays(1);

        private final String name;
        private final int shards;
        private @Nullable ShardTask task;
        private Optional<String> address = Optional.empty();
        private int weight = 1;
        private Duration returnGrace = Duration.ZERO;
        private Duration closeTimeout = Duration.ofSeconds(10);
        private Duration failurePause = Duration.ofSeconds(30);

        private Builder(String name, int shards) {
            this.name = requireNonNull(name, "name");
            if (shards < 1 || shards > MAX_SHARDS) {
                throw new IllegalArgumentException(printable(
                        "the number of shards of '" + name + "' must be 1 to " + MAX_SHARDS + ", but is " + shards));
            }
            this.shards = shards;
        }

        /**
         * Sets the task that serves one shard, on a thread of its own.
         *
         * <p>The thread is interrupted when the shard is to be handed over, or before its lease expires.
         * {@link Shard#shouldStop()} says the same. The next owner waits for the end of the task, or of its session.
         */
        public Builder task(LeaseTask<? super Shard> task) {
            this.task = ShardTask.blocking(requireNonNull(task, "task"));
            return this;
        }

        /**
         * Sets a task that needs no thread, in place of a {@link #task}. {@link Shard#onStop} reports when it has to
         * stop.
         */
        public Builder asyncTask(AsyncLeaseTask<? super Shard> task) {
            this.task = ShardTask.async(requireNonNull(task, "task"));
            return this;
        }

        /**
         * Sets the address at which clients of the service reach this instance, such as {@code 10.0.0.7:8080}; 1 to 255
         * printable characters. By default there is none.
         */
        public Builder address(String address) {
            // The election of each shard announces the address, so its builder decides what is valid.
            LeaderElection.builder(name).address(address);
            this.address = Optional.of(address);
            return this;
        }

        /** Sets how many shards this instance gets in proportion to others; 1 to 1,000, 1 by default. */
        public Builder weight(int weight) {
            if (weight < 1 || weight > ShardMember.MAX_WEIGHT) {
                throw new IllegalArgumentException(
                        "the weight must be 1 to " + ShardMember.MAX_WEIGHT + ", but is " + weight);
            }
            this.weight = weight;
            return this;
        }

        /**
         * Sets how long the shards of this instance are reserved after it has disappeared, for an instance with the
         * same owner name; 0 to 1 day, 0 by default. A restart within that time moves no shard. Meanwhile no instance
         * serves them.
         *
         * <p>If the instance will not return, delete the entry {@code /shards/NAME/plan} to free its shards early.
         * Quorate rebuilds that entry from the current owners.
         */
        public Builder returnGrace(Duration grace) {
            this.returnGrace = Bounds.requireBetween("the return grace", grace, Duration.ZERO, MAX_TIME);
            return this;
        }

        /**
         * Sets how long closing waits for the next owners, and then for the end of the tasks; 0 to 1 day, 10 seconds by
         * default. {@link ShardOwner#close()} can take twice this time.
         */
        public Builder closeTimeout(Duration timeout) {
            this.closeTimeout = Bounds.requireBetween("the close timeout", timeout, Duration.ZERO, MAX_TIME);
            return this;
        }

        /**
         * Sets how long this instance leaves a shard that has failed on it to the others; 1 millisecond to 1 day, 30
         * seconds by default. Then it takes shards again. If one fails again, the pause doubles, up to 16 times this
         * value. It does not double while the tasks fail on all instances.
         */
        public Builder failurePause(Duration pause) {
            this.failurePause = Bounds.requireBetween("the failure pause", pause, Duration.ofMillis(1), MAX_TIME);
            return this;
        }

        /**
         * Returns an owner that takes part once it is {@linkplain ShardOwner#start() started}.
         *
         * @throws IllegalStateException if no task is set
         * @throws InvalidKeyException if the name breaks the grammar of keys
         * @throws SessionClosedException if the client is closed
         */
        public ShardOwner build(RecipeHost host) {
            host.context().ensureNotClosing();
            if (task == null) {
                throw new IllegalStateException(
                        printable("the owner of shards of '" + name + "' has no task; call task or asyncTask"));
            }
            return new PlannedShardOwner(
                    host,
                    name,
                    new ShardSettings(shards, task, address, weight, returnGrace, closeTimeout, failurePause));
        }
    }
}
