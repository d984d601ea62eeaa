package io.quorate.shard;

import io.quorate.QuorateException;
import io.quorate.internal.Printable;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves a fair share of the shards of a service, on every instance of that service.
 *
 * <p>The instances agree on a plan that says which of them should own which shard. The numbers of shards differ by one
 * at most between instances of the same weight. When an instance joins or leaves, only the shards move that have to.
 * The plan excludes no one: each shard has a queue of its own, and only the first instance in that queue owns the
 * shard.
 *
 * <p>In a planned hand-over, the body of the old owner ends before that of the new one begins. If a body ends by
 * itself, it starts again on the same instance. If it throws an exception, it does so with increasing delays, and after
 * five failures in a row another instance gets the shard, see {@link State.Degraded}. Other shards are not affected.
 *
 * <p>Safe for use by many threads.
 */
public interface ShardOwner extends AutoCloseable {

    /** The most shards that a service can have. */
    int MAX_SHARDS = 4096;

    /** Serves one shard. */
    @FunctionalInterface
    interface Body {

        /**
         * Serves a shard on a thread of its own until it should stop.
         *
         * <p>The thread is interrupted when the shard is to be handed over, or before its proof ends.
         * {@link Shard#shouldStop()} says the same. The next owner waits for the end of this method, but not longer
         * than {@link ShardOptions#closeGrace()}.
         *
         * @throws Exception if the shard cannot be served; the body then starts again
         */
        void serve(Shard shard) throws Exception;
    }

    /** Serves one shard without a thread of its own. */
    @FunctionalInterface
    interface AsyncBody {

        /**
         * Begins to serve a shard; called on the callback executor of the client, and must not block there.
         * {@link Shard#onStop} reports when it should come to an end.
         *
         * @return completes when the shard is no longer served
         */
        CompletionStage<?> serve(Shard shard);
    }

    /** Returns the name of the service. */
    String name();

    /**
     * Takes part from now on. Returns without waiting; further calls have no effect.
     *
     * @throws IllegalStateException if it is closed
     */
    void start();

    /** Returns what this instance does. */
    State state();

    /**
     * Returns the shards that this instance owns at this moment, by a proof that {@link Shard#isHeld()} describes, in
     * ascending order.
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
     * Hands over all shards and takes no further part. Idempotent.
     *
     * <p>Other instances take the shards over one by one, while the rest is still served; but if this instance has a
     * {@link ShardOptions#returnGrace()}, the shards wait for its return. After {@link ShardOptions#closeGrace()}, it
     * gives up the remaining shards. The future completes once others can own all shards; it never fails.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Closes as {@link #closeAsync()} does and waits until all bodies have ended. A call by a body, on an event loop,
     * or by an interrupted thread does not wait, nor does one in a callback if the bodies are asynchronous.
     */
    @Override
    void close();

    /** The part that an instance takes in the service. */
    sealed interface State {

        /** It was not started. */
        record Idle() implements State {}

        /**
         * It is about to join the other instances.
         *
         * @param lastFailure why the last attempt failed, if it did
         */
        record Joining(Optional<QuorateException> lastFailure) implements State {}

        /**
         * It takes part, and serves the shards that the plan gives it.
         *
         * @param forced how many shards it has handed over although their bodies did not end in time
         */
        record Serving(int forced) implements State {}

        /**
         * It takes part, but cannot serve some shards: their bodies fail or hang, or the backend refuses its claims.
         *
         * <p>After five failures in a row, it leaves such a shard to the other instances for
         * {@link ShardOptions#failurePause()}. If the shard fails on them too, the last one keeps trying.
         *
         * @param forced see {@link Serving#forced}
         * @param failures the last failure of each such shard, by its number
         */
        record Degraded(int forced, SortedMap<Integer, Throwable> failures) implements State {

            /** Copies the map. */
            public Degraded {
                failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
            }

            @Override
            public String toString() {
                return Printable.describe(this);
            }
        }

        /**
         * It serves no shards, because the service has another number of them. It takes over once all instances with
         * that number have been gone for a session timeout, and their return graces have passed.
         *
         * @param cause why, and what to do
         */
        record Failed(IllegalStateException cause) implements State {}

        /**
         * It was closed, or its client was.
         *
         * @param clean whether all bodies had ended before their shards were handed over
         */
        record Closed(boolean clean) implements State {}
    }
}
