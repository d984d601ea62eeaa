package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.InvalidKeyException;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.breaker.internal.sharing.BreakerRegistry;
import io.quorate.breaker.internal.sharing.Overrides;
import io.quorate.internal.Printable;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker that shares its trial calls with the other instances of an application.
 *
 * <p><b>Each instance has an ordinary breaker.</b> It opens when its own calls reach a
 * {@linkplain CircuitBreakerOptions.Builder#failureRateThreshold rate} or, if you set that option,
 * {@linkplain CircuitBreakerOptions.Builder#consecutiveFailureThreshold fail in a row}. After
 * {@link CircuitBreakerOptions#waitDurationInOpenState()}, a call begins a
 * {@linkplain CircuitBreakerOptions.Builder#permittedNumberOfCallsInHalfOpenState trial}, which closes the breaker or
 * opens it again. An instance whose calls succeed stays closed, unless an operator overrides it.
 *
 * <p><b>The instances share their trials.</b> After its first trial has failed, an instance takes turns with the others
 * that have the same outage. As soon as one succeeds, all try again. Each permits its own trial after at most three of
 * its waits.
 *
 * <p><b>A call never waits for the backend.</b> It reads the state and counts its outcome in memory. A closed breaker
 * sends nothing to the backend. Without the backend, or after its client is closed, the breaker is an ordinary one. It
 * obeys the last override that it saw until that ends.
 *
 * <p><b>Unused names.</b> Five minutes after its last call, a breaker closes, unless it still waits in the open state.
 * Ten minutes later, the client forgets a breaker that has no listener and that the application does not refer to. It
 * remembers the options of the first 1,000 names that have their own. If you have more, pass the options each time.
 *
 * <p><b>After its client is closed,</b> listeners receive no more changes. {@link #onChange} and the methods for
 * overrides throw {@link SessionClosedException}, or fail their future with it.
 *
 * <p>All code of a client that asks for one name gets the same object, which needs no closing. Instances may have
 * different options, for example during a deployment; each applies only its own. Safe for use by many threads.
 */
public interface CircuitBreaker {

    /**
     * Returns the client's circuit breaker of a name, and throws if that began with other options. If the client has
     * none, starts one with the given options.
     *
     * <p>The first breaker of a client waits for the overrides, so that its first call obeys them. It waits at most for
     * the operation timeout, or one second without a connection, and then decides alone. It does not wait in a
     * callback, or after {@link #connectAsync}.
     *
     * @throws IllegalArgumentException if the breaker began with other options in this client. The predicates are not
     *     compared, because a lambda may be another object each time
     * @throws InvalidKeyException if the name is empty
     * @throws SessionClosedException if the client is closed
     */
    static CircuitBreaker of(RecipeHost host, String name, CircuitBreakerOptions options) {
        return BreakerRegistry.of(host).get(name, requireNonNull(options, "options"));
    }

    /**
     * Returns the breakers that a client has created and not yet forgotten, in no particular order. Sends no request.
     *
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    @ForAuthors
    static List<CircuitBreaker> allOf(RecipeHost host) {
        host.context().ensureNotClosing();
        return BreakerRegistry.of(host).all();
    }

    /**
     * Reads the shared states in the background, for code that must not block. After this call, creating a breaker
     * never waits, and breakers decide alone until the future completes.
     *
     * @return completes on the callback executor when the client knows the states. It never completes while the backend
     *     is down, so wait with a timeout. It fails with {@link SessionClosedException} if the client is closed
     */
    @Incubating
    static CompletableFuture<Void> connectAsync(RecipeHost host) {
        try {
            return host.context().onCallbackExecutor(BreakerRegistry.of(host).connect());
        } catch (SessionClosedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Like {@link #connectAsync}, but waits at most for the operation timeout of the client.
     *
     * @throws io.quorate.TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @Incubating
    static void connect(RecipeHost host) throws InterruptedException {
        BreakerRegistry.of(host).awaitConnection();
    }

    /** Like {@link #override(ManualOverride)}, for tools. Starts no breaker. */
    @ForAuthors
    static void overrideByName(RecipeHost host, String name, ManualOverride override) throws InterruptedException {
        new Overrides(host.context(), name).set(override);
    }

    /** Like {@link #clearOverride()}, for tools. Starts no breaker. */
    @ForAuthors
    static void clearOverrideByName(RecipeHost host, String name) throws InterruptedException {
        new Overrides(host.context(), name).clear();
    }

    /** Returns the name that all instances share. */
    String name();

    /** Returns the options by which this instance judges. */
    CircuitBreakerOptions options();

    /**
     * Replaces the options of this instance, from the next call on. Keeps the counts, unless the sliding window
     * changes. Does not wait.
     */
    void reconfigure(CircuitBreakerOptions options);

    /**
     * Returns the state and the counts of this instance, for health checks, metrics and display. Costs no backend
     * operation.
     */
    @Incubating
    View view();

    /**
     * Returns the state that a call of this instance would find now. That is {@link State#HALF_OPEN} as soon as a call
     * may begin a trial. Asking begins no trial, so listeners see that state only after the call. Costs no backend
     * operation.
     */
    State state();

    /**
     * Changes the state of this instance, and forgets its calls. The breaker then decides by itself again. Does nothing
     * during an override, or if the breaker is not enabled. Does not wait.
     */
    void transitionTo(State state);

    /**
     * Makes a call on this thread and without a timeout, or throws if the breaker rejects it. If the call returns a
     * {@link CompletionStage}, it counts when that stage completes. {@link #callAsync} also reports a rejection through
     * the future.
     *
     * @return the result of the call. For a plain {@link CompletableFuture}, this is a second future, and completing
     *     either of the two completes the other
     * @throws CircuitBreakerOpenException if the breaker rejects the call, which is then not made
     * @throws E if the call throws it
     */
    <T extends @Nullable Object, E extends Exception> T call(Work<T, E> call) throws E;

    /** Like {@link #call}, for a call without a result. */
    <E extends Exception> void run(Task<E> call) throws E;

    /**
     * Makes an asynchronous call, unless the breaker rejects it. The returned future completes on the thread that
     * completes the call. It also fails if the breaker rejects the call or the supplier throws. If you cancel it or end
     * it with {@code orTimeout} or {@code completeOnTimeout}, the breaker cancels the call's own future. By default,
     * each of these counts as a failure.
     */
    <T extends @Nullable Object> CompletableFuture<T> callAsync(Supplier<? extends CompletionStage<T>> call);

    /**
     * Returns a permission whose outcome you must report, or empty if the breaker rejects the call.
     *
     * @return empty if the breaker rejects the call
     */
    Optional<Permission> tryAcquirePermission();

    /**
     * Returns a permission whose outcome you must report, or throws if the breaker rejects the call.
     *
     * @throws CircuitBreakerOpenException if the breaker rejects the call
     */
    Permission acquirePermission();

    /**
     * Overrides the breaker for all instances, and replaces an earlier override. The future completes on the callback
     * executor of the client when the override is committed. Each instance obeys it when it sees it.
     */
    @Incubating
    CompletableFuture<Void> overrideAsync(ManualOverride override);

    /** Ends an override for all instances, if there is one. Otherwise like {@link #overrideAsync}. */
    @Incubating
    CompletableFuture<Void> clearOverrideAsync();

    /**
     * Overrides the breaker for all instances, and waits at most for the operation timeout of the client.
     *
     * @throws InterruptedException if the thread is interrupted while it waits; the override may hold
     * @throws OutcomeUnknownException if the backend did not answer in time; the override may hold
     * @throws BackendUnavailableException if there is no session; nothing was changed
     * @throws IllegalStateException if the caller runs on an event loop, which would wait for itself
     */
    @Incubating
    void override(ManualOverride override) throws InterruptedException;

    /**
     * Ends an override for all instances, and waits at most for the operation timeout of the client.
     *
     * @throws InterruptedException if the thread is interrupted while it waits; the override may have ended
     * @throws OutcomeUnknownException if the backend did not answer in time; the override may have ended
     * @throws BackendUnavailableException if there is no session; nothing was changed
     * @throws IllegalStateException if the caller runs on an event loop, which would wait for itself
     */
    @Incubating
    void clearOverride() throws InterruptedException;

    /**
     * Registers a listener of later changes; {@link #state()} returns the current state. The callback executor of the
     * client calls it for each change, in order. If it throws, the client logs that.
     *
     * @return closes to end the calls, including those that already wait for the executor
     * @throws SessionClosedException if the client is closed
     */
    Subscription onChange(Consumer<? super Change> listener);

    /** A call that returns a result, and may throw one kind of checked exception. */
    @FunctionalInterface
    interface Work<T extends @Nullable Object, E extends Exception> {
        /** Makes the call. */
        T call() throws E;
    }

    /** A call without a result, which may throw one kind of checked exception. */
    @FunctionalInterface
    interface Task<E extends Exception> {
        /** Makes the call. */
        void run() throws E;
    }

    /** The state of a circuit breaker. */
    enum State {
        /** Calls pass and are counted. */
        CLOSED,
        /** Calls are rejected. */
        OPEN,
        /** A limited number of calls pass as probes; the others are rejected. */
        HALF_OPEN
    }

    /**
     * A circuit breaker at one moment, as one instance sees it.
     *
     * @param name the name of the breaker
     * @param state the state that a call would find, see {@link CircuitBreaker#state()}
     * @param isShared whether this instance sees the turns of the others and the override now
     * @param override the override that holds, if there is one
     * @param window the calls of this instance within the sliding window, or those that opened the breaker
     * @param rejected the number of calls that this instance has rejected
     * @param retryAfter the time until a call may pass again; empty if calls pass
     */
    @Incubating
    record View(
            String name,
            State state,
            boolean isShared,
            Optional<ManualOverride> override,
            CallCounts window,
            long rejected,
            Optional<Duration> retryAfter) {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The numbers of calls in a period of time.
     *
     * @param calls all calls that ended and count; at least {@code failures} and at least {@code slow}
     * @param failures the calls that failed
     * @param slow the calls that took longer than the threshold for slow calls, whether they failed or not.
     */
    @Incubating
    record CallCounts(long calls, long failures, long slow) {

        /** No calls. */
        public static final CallCounts NONE = new CallCounts(0, 0, 0);

        /** Checks the relations stated above. */
        public CallCounts {
            if (failures < 0 || slow < 0 || calls < failures || calls < slow) {
                throw new IllegalArgumentException(
                        failures + " failures and " + slow + " slow calls cannot be part of " + calls + " calls");
            }
        }

        /** Returns the sum of both. */
        public CallCounts plus(CallCounts other) {
            return new CallCounts(calls + other.calls, failures + other.failures, slow + other.slow);
        }
    }

    /**
     * A change of a circuit breaker, in one instance.
     *
     * @param name the name of the breaker
     * @param from the state before
     * @param to the state after; equal to {@code from} if only the override changed
     * @param override the override that holds now, if there is one
     */
    record Change(
            String name, State from, State to, @Incubating Optional<ManualOverride> override) {

        /** Creates a change. Later releases may add components. */
        @ForAuthors
        public Change {}

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The permission to make one call. Its owner must call one of the three methods; otherwise a half-open breaker
     * keeps the slot of the probe until its timeout.
     *
     * <p>Only the first call of a method counts. Safe for use by many threads.
     */
    interface Permission {

        /** Reports that the call succeeded. */
        void onSuccess();

        /** Reports that the call failed. The options decide whether that counts as a failure. */
        void onError(Throwable failure);

        /** Reports that the call was not made, or that its outcome says nothing about the service. */
        void release();
    }

    /**
     * An operator's decision that replaces the breaker's own for all instances, until it is cleared or its time is
     * over.
     *
     * <p>Each instance counts the time from the moment at which it saw the override. An instance that connects later
     * compares its wall clock with that of the client that set the override, so a difference between these clocks
     * shifts the end. The start and the end of an override close each breaker, and clear its counts.
     *
     * @param mode the treatment of calls
     * @param reason the reason, for people: 1 to {@value #MAX_REASON} printable characters, not blank
     * @param timeToLive how long the override holds: whole milliseconds, 1 millisecond to 36,500 days
     */
    @Incubating
    record ManualOverride(Mode mode, String reason, Duration timeToLive) {

        /** The greatest length of a reason. */
        public static final int MAX_REASON = 256;

        private static final Duration MIN_TIME_TO_LIVE = Duration.ofMillis(1);
        private static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(36_500);

        /** The treatment of calls during an override. */
        public enum Mode {
            /** Every call is rejected. */
            FORCED_OPEN,
            /** Every call passes, and none is counted. */
            DISABLED,
            /** Every call passes and is counted, but the state does not change. */
            METRICS_ONLY
        }

        /** Checks the ranges stated above. */
        public ManualOverride {
            requireNonNull(mode, "mode");
            if (reason.isBlank()) {
                throw new IllegalArgumentException(
                        "the reason must not be blank: tell others why the breaker is overridden");
            }
            if (reason.length() > MAX_REASON) {
                throw new IllegalArgumentException(
                        "the reason must have at most " + MAX_REASON + " characters, but has " + reason.length());
            }
            if (!Printable.isPrintable(reason)) {
                throw new IllegalArgumentException("the reason must not contain control or invisible characters");
            }
            Bounds.requireBetween("the time to live", timeToLive, MIN_TIME_TO_LIVE, MAX_TIME_TO_LIVE);
        }

        /** Returns an override that rejects every call. */
        public static ManualOverride forcedOpen(String reason, Duration timeToLive) {
            return new ManualOverride(Mode.FORCED_OPEN, reason, timeToLive);
        }

        /** Returns an override that lets every call pass uncounted. */
        public static ManualOverride disabled(String reason, Duration timeToLive) {
            return new ManualOverride(Mode.DISABLED, reason, timeToLive);
        }

        /** Returns an override that lets every call pass and counts it. */
        public static ManualOverride metricsOnly(String reason, Duration timeToLive) {
            return new ManualOverride(Mode.METRICS_ONLY, reason, timeToLive);
        }
    }
}
