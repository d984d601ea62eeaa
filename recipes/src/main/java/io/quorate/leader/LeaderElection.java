package io.quorate.leader;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.internal.Durations;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LeaseTask;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.RecipeState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs your task on one instance of your application at a time: the leader.
 *
 * <pre>{@code
 * LeaderElection election = quorate.startElection("reports", leadership -> {
 *     while (!leadership.shouldStop()) {
 *         sendPendingReports();
 *         Thread.sleep(1000);
 *     }
 * });
 * }</pre>
 *
 * <p>Start an election with the same name on every instance. Each election object is a {@link Candidate} that waits in
 * a queue, and starts your task when it becomes the leader. One period of leadership is called a <i>term</i>. When the
 * task returns, the term ends and the next candidate leads. By default, the former leader then
 * {@linkplain Builder#requeue joins the queue again}.
 *
 * <p>If Quorate cannot renew the leadership, the election asks your task to stop {@linkplain Builder#stopGrace shortly
 * before} the leadership expires. So the task has time to finish while no other candidate leads. If the leadership is
 * lost without warning, the election asks the task to stop immediately.
 *
 * <p><b>No other candidate leads until your task has ended,</b> even if the leadership is lost. This guarantee ends if
 * the leader's session ends, or if an operator <i>evicts</i> the leader, which means taking the leadership away by
 * force. The next leader may then start while your task is still running.
 *
 * <p>The callbacks for a term run in this order: {@code onElected}, then {@code onStop} when the task has to stop, then
 * {@code onLost} if the leadership is lost. All of them run before {@code onElected} for the next term.
 *
 * <p>Don't block in a listener or in an {@code asyncTask}. Until that code returns, the election cannot start the
 * {@code asyncTask} again, even if this instance is elected again.
 *
 * <p>If your task ignores the request to stop for the whole {@linkplain Builder#closeTimeout close timeout}, the
 * election's state becomes {@link RecipeState#DEGRADED}. If the session then ends or an operator evicts the leader, the
 * election stops waiting for that task. By default, it joins the queue again, although the old task is still running.
 */
public interface LeaderElection extends Candidate {

    /** Returns a builder for an election. Latches and elections of the same name compete with each other. */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Asks the task to stop, and leaves the queue when the task has ended. The future completes once the next candidate
     * can lead, and never fails. Closing again has no effect.
     *
     * <p>If the task is still running after the {@linkplain Builder#closeTimeout close timeout}, {@link #close()}
     * returns and {@link #lastFailure()} reports the timeout. The other candidates still wait for the task to end. To
     * let one of them lead anyway, close the client or evict the leader.
     */
    @Override
    CompletableFuture<Void> closeAsync();

    /**
     * Closes as {@link #closeAsync()} does. The future completes as soon as the task has ended or the close timeout is
     * over, even while the backend is down. It never fails.
     *
     * @return completes with false if the task has not ended in time
     */
    @ForAuthors
    CompletableFuture<Boolean> stopAsync();

    /**
     * Decides whether an election competes again after it has been the leader. An election that does not compete again
     * normally closes itself. If the task has failed, the election ends in the state {@link RecipeState#FAILED}
     * instead.
     */
    enum Requeue {
        /**
         * The election always joins the queue again. If the task keeps failing, the {@linkplain Builder#retryDelay
         * pause} before joining grows.
         */
        ALWAYS,
        /**
         * The election joins the queue again, unless the task has failed or the election gave up waiting for it to
         * stop. A task that only obeys a request to stop, for example by throwing {@code InterruptedException}, has not
         * failed.
         */
        UNTIL_FAILURE,
        /**
         * The election runs its task only once. It joins the queue again only if the leadership ended before the task
         * could begin.
         */
        NEVER
    }

    /**
     * Builds an election with custom settings. A builder is not thread-safe. Its setters throw
     * {@link IllegalArgumentException} if a value is out of range.
     */
    final class Builder {

        final String name;
        String kind = "leader election";

        @Nullable
        Key queue;

        @Nullable
        Executor starter;

        @Nullable
        LeaseTask<? super Leadership> task;

        @Nullable
        AsyncLeaseTask<? super Leadership> asyncTask;

        CandidateSettings settings = CandidateSettings.DEFAULTS;
        Requeue requeue = Requeue.ALWAYS;

        @Nullable
        Duration stopGrace;

        Duration closeTimeout = Duration.ofSeconds(10);
        boolean finishOnClose;

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets the task that runs each time this candidate becomes the leader. The task runs on its own thread, which
         * is interrupted when {@link Leadership#shouldStop()} becomes true. When the task returns, the leadership
         * passes to the next candidate.
         */
        public Builder task(LeaseTask<? super Leadership> task) {
            this.task = requireNonNull(task, "task");
            this.asyncTask = null;
            return this;
        }

        /**
         * Sets an asynchronous task, which needs no thread of its own. This call replaces any task that you have set
         * with {@link #task}. Use {@link Leadership#onStop} to learn when the task has to stop.
         */
        public Builder asyncTask(AsyncLeaseTask<? super Leadership> task) {
            this.asyncTask = requireNonNull(task, "task");
            this.task = null;
            return this;
        }

        /** Sets whether the election competes again after it has been the leader; {@link Requeue#ALWAYS} by default. */
        public Builder requeue(Requeue requeue) {
            this.requeue = requireNonNull(requeue, "requeue");
            return this;
        }

        /**
         * Sets how much time the task gets to stop when Quorate cannot renew the leadership. The election asks the task
         * to stop this long before the leadership expires. The duration must not be negative, and must be less than a
         * quarter of the session timeout. The default is a tenth of the session timeout.
         */
        public Builder stopGrace(Duration grace) {
            this.stopGrace = notNegative(grace, "stop grace");
            return this;
        }

        /**
         * Sets how long the election waits for the task after asking it to stop. The default is 10 seconds, and the
         * timeout must not be negative.
         *
         * <p>After this time, the election logs a warning and {@link LeaderElection#close()} returns, but the other
         * candidates still wait for the task. If you close the client, it waits this long for the task and then gives
         * up the leadership.
         */
        public Builder closeTimeout(Duration timeout) {
            this.closeTimeout = notNegative(timeout, "close timeout");
            return this;
        }

        /**
         * Sets whether a running task may finish its work when you close the election; false by default. Use this
         * option for a task that ends by itself.
         *
         * <p>If true, the election asks the task to stop only after the {@linkplain #closeTimeout close timeout}. The
         * task then gets one more second to stop. If the close timeout is less than a second, the task gets only that
         * shorter time.
         */
        public Builder finishOnClose(boolean finishOnClose) {
            this.finishOnClose = finishOnClose;
            return this;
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
         * Sets how long the election pauses before it joins the queue again. It pauses after the task has returned or
         * failed, and after a failed attempt to join. The pause doubles with each further failure. It also doubles if
         * the candidate repeatedly steps down within a second of becoming the leader.
         *
         * @param first the first pause; positive, 100 ms by default
         * @param longest the maximum pause; at least {@code first}, 10 seconds by default
         */
        public Builder retryDelay(Duration first, Duration longest) {
            settings = settings.withRetryDelay(first, longest);
            return this;
        }

        /**
         * Makes the election a part of another recipe, which builds it on {@link RecipeContext#forParts()}.
         *
         * @param kind the kind of that recipe for messages, such as {@code scheduled job}
         * @param queue the key of the queue, in place of the one below {@link RecipeRoots#LEADERS}
         */
        @ForAuthors
        public Builder partOf(String kind, Key queue) {
            this.kind = requireNonNull(kind, "kind");
            this.queue = requireNonNull(queue, "queue");
            this.settings = settings.asPart();
            return this;
        }

        /** Sets the executor that calls the {@link #asyncTask}, in place of the one that runs the listeners. */
        @ForAuthors
        public Builder startOn(Executor executor) {
            this.starter = requireNonNull(executor, "executor");
            return this;
        }

        /**
         * Returns an election that is not started yet. Call {@link LeaderElection#start()}, or your task never runs.
         *
         * @throws IllegalStateException if no task is set
         * @throws IllegalArgumentException if {@link #stopGrace(Duration)} is a quarter of the session timeout or more
         * @throws InvalidKeyException if the name is empty
         * @throws SessionClosedException if the client is closed
         */
        public LeaderElection build(RecipeHost host) {
            if (task == null && asyncTask == null) {
                throw new IllegalStateException(
                        printable(kind + " '" + name + "' has no task; call task or asyncTask"));
            }
            return new QueueLeaderElection(host.context(), this);
        }

        private static Duration notNegative(Duration value, String what) {
            if (requireNonNull(value, what).isNegative()) {
                throw new IllegalArgumentException(
                        "the " + what + " must not be negative, but is " + Durations.format(value));
            }
            return value;
        }
    }
}
