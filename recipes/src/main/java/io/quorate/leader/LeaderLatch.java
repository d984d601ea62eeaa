package io.quorate.leader;

import static java.util.Objects.requireNonNull;

import io.quorate.InvalidKeyException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.RecipeHost;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Elects one instance of your application as the leader, and lets you ask whether this instance leads.
 *
 * <pre>{@code
 * LeaderLatch latch = quorate.leaderLatch("reports");
 * latch.start();
 *
 * // Later, each time there is work for the leader:
 * if (latch.hasLeadership()) {
 *     sendPendingReports();
 * }
 * }</pre>
 *
 * <p>A latch does not stop your work when the leadership ends. If you want Quorate to start and stop a task for you,
 * use a {@link LeaderElection}.
 *
 * <p>Joining the queue of candidates takes one round trip to the backend. The next leader learns of its election
 * through one message from the backend. The blocking methods throw {@link IllegalStateException} if you call them from
 * the client's internal event-loop thread.
 *
 * <p>When you close the client, a leading latch keeps the leadership until the client's other tasks, such as scheduled
 * jobs, have stopped. The leadership then ends together with the client's session.
 */
public interface LeaderLatch extends Candidate {

    /** Returns a builder for a latch. Latches and elections of the same name compete with each other. */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Waits until this latch leads, as long as it takes.
     *
     * @throws IllegalStateException if the latch is not started, has failed, or is closed before or during the call. If
     *     the latch has failed, the exception's cause says why
     * @throws InterruptedException if the thread is interrupted while it waits; the latch stays in the queue
     */
    Leadership await() throws InterruptedException;

    /**
     * Waits until this latch leads, and throws if it does not lead within the given time. So the call times out if
     * another instance leads for that whole time. If that is not an error for you, use {@link #tryAwait}.
     *
     * @throws TimeoutExceededException if the latch does not lead within {@code atMost}; the latch stays in the queue
     * @throws IllegalStateException if the latch is not started, has failed, or is closed before or during the call. If
     *     the latch has failed, the exception's cause says why
     * @throws InterruptedException if the thread is interrupted while it waits; the latch stays in the queue
     */
    Leadership await(Duration atMost) throws InterruptedException;

    /**
     * Waits until this latch leads, and returns empty if it does not lead within the given time. The latch stays in the
     * queue, and may lead later.
     *
     * @return the leadership, or empty if other candidates are ahead or the backend has not answered.
     *     {@link #isWaiting()} is true if other candidates are ahead
     * @throws IllegalStateException if the latch is not started, has failed, or is closed before or during the call. If
     *     the latch has failed, the exception's cause says why
     * @throws InterruptedException if the thread is interrupted while it waits; the latch stays in the queue
     */
    default Optional<Leadership> tryAwait(Duration atMost) throws InterruptedException {
        try {
            return Optional.of(await(atMost));
        } catch (TimeoutExceededException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a future that completes with the current leadership, or with the next one if this latch does not lead
     * now. The future completes on the client's callback executor. If you cancel or complete the future yourself, the
     * latch stays in the queue.
     */
    CompletableFuture<Leadership> awaitAsync();

    /**
     * Leaves the queue, and immediately gives up the leadership if this latch leads. Closing again has no effect.
     *
     * <p>When this method returns, the latch no longer leads. The future completes once the next candidate can lead,
     * and never fails.
     */
    @Override
    CompletableFuture<Void> closeAsync();

    /**
     * Builds a latch with custom settings. A builder is not thread-safe. Its setters throw
     * {@link IllegalArgumentException} if a value is out of range.
     */
    final class Builder {

        private final String name;
        private CandidateSettings settings = CandidateSettings.DEFAULTS;

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets the address at which other instances can reach this candidate when it leads, such as
         * {@code 10.0.0.7:8080}. They read the address from {@link io.quorate.lease.Contender#address()}. The address
         * must have 1 to 255 printable characters. By default, a candidate has no address.
         */
        public Builder address(String address) {
            settings = settings.withAddress(address);
            return this;
        }

        /**
         * Sets what happens to the leadership when the client loses its connection to the backend. The default is
         * {@link SuspensionPolicy#UNTIL_DEADLINE}: the leader keeps leading during a short outage. It loses the
         * leadership before the backend can expire its session and let another candidate lead.
         */
        public Builder suspensionPolicy(SuspensionPolicy policy) {
            settings = settings.withSuspensionPolicy(policy);
            return this;
        }

        /**
         * Sets the pause after a failed attempt to join the queue. Each further failure doubles it.
         *
         * @param first the first pause; positive, 100 ms by default
         * @param longest the maximum pause; at least {@code first}, 10 seconds by default
         */
        public Builder retryDelay(Duration first, Duration longest) {
            settings = settings.withRetryDelay(first, longest);
            return this;
        }

        /**
         * Returns a latch that is not started: call {@link LeaderLatch#start()}, or it never leads.
         *
         * @throws InvalidKeyException if the name is empty
         * @throws SessionClosedException if the client is closed
         */
        public LeaderLatch build(RecipeHost host) {
            return new QueueLeaderLatch(host.context(), name, settings);
        }
    }
}
