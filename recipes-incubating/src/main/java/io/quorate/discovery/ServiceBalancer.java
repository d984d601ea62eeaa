package io.quorate.discovery;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.SessionClosedException;
import io.quorate.Watcher;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.kit.Bounds;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Watches the instances of a service, and divides the calls of this client among them.
 *
 * <p><b>A call never waits for the backend.</b> The balancer draws two instances at random, in proportion to their
 * weights, and takes the one with fewer calls of this client in flight for its weight. It prefers instances in its own
 * {@linkplain Builder#zone zone}.
 *
 * <p><b>Failing instances.</b> An instance gets no calls for a while after several {@linkplain Builder#failuresToEject
 * consecutive failures}. If nothing listens at its address, one failure is enough. At most half of the registered
 * instances are ejected at a time, whatever the reason, because the others have to do their work.
 *
 * <p><b>Without the backend</b> the balancer keeps its instances. If more than half of them disappear within a minute
 * although none was closed, they may be cut off from the backend alone. The balancer then continues to call those that
 * answer for 10 minutes. After that it forgets them, because another service may have got their addresses. It keeps
 * them longer only while it cannot reach the backend itself.
 *
 * <p>Safe for use by many threads.
 */
@Incubating
public interface ServiceBalancer extends Watcher<ServiceSnapshot> {

    /** Returns a builder for a balancer of the service with the given name. */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Makes a call to one of the instances.
     *
     * @return the result of the call
     * @throws NoInstanceException if there is none; the call is then not made
     * @throws E if the call throws it
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if only the balancer is closed
     */
    <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call) throws E;

    /**
     * Makes an asynchronous call to one of the instances. The returned future completes on the thread that completes
     * the call. It also fails if there is no instance or if the function throws. Cancelling it does not cancel the
     * call.
     */
    <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Function<? super Endpoint, ? extends CompletionStage<T>> call);

    /**
     * Picks an instance, for code that cannot be wrapped. Close the pick when the call has ended.
     *
     * @throws NoInstanceException if there is none
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if only the balancer is closed
     */
    Pick pick();

    /**
     * Picks the instance of a key, such as a customer who has a cache there. It is the same one as long as it is
     * available; when instances come or go, few keys move. All balancers of a zone that see the same instances pick the
     * same one. Takes time in proportion to their number.
     *
     * @throws NoInstanceException if there is none
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if only the balancer is closed
     */
    Pick pickFor(String key);

    /**
     * Returns the instances that calls can go to, and what this client has learned from its calls, for health checks
     * and display.
     */
    List<View> view();

    /**
     * A call to one instance.
     *
     * @param <T> the answer
     * @param <E> the exceptions that it may throw
     */
    @FunctionalInterface
    interface Call<T extends @Nullable Object, E extends Exception> {

        /**
         * Makes the call.
         *
         * @throws E if it fails; {@link Builder#failureException} decides whether that counts as a failure of the
         *     instance
         */
        T to(Endpoint endpoint) throws E;
    }

    /**
     * An instance that was picked for one call. Only the first call of {@link #failed} or {@link #close} counts. Safe
     * for use by many threads.
     */
    interface Pick extends AutoCloseable {

        /** Returns the address of the instance. */
        Endpoint endpoint();

        /**
         * Reports that the call failed and has ended. {@link Builder#failureException} decides whether the instance is
         * to blame.
         */
        void failed(Throwable cause);

        /** Reports that the call has ended, and succeeded unless {@link #failed} was called before. */
        @Override
        void close();
    }

    /**
     * An instance as one client sees it.
     *
     * @param instance its registration, as last seen
     * @param calls the calls of this client that are in flight
     * @param ejected whether it gets no calls at the moment because earlier ones failed
     * @param missing whether it is called although its registration has disappeared
     */
    record View(ServiceSnapshot.Instance instance, int calls, boolean ejected, boolean missing) {}

    /**
     * Collects the settings of a balancer. A setter throws {@link IllegalArgumentException} if its value is out of
     * range. Reusable, but not safe for use by many threads.
     */
    final class Builder {

        private static final Duration MAX_TIME = Duration.ofDays(1);

        private final String name;
        private Optional<String> zone = Optional.empty();
        private int failuresToEject = 5;
        private Duration ejectionTime = Duration.ofSeconds(30);
        private Predicate<? super Throwable> failureException = Builder::isFailureByDefault;
        private Optional<Path> lastGoodFile = Optional.empty();
        private Duration fallbackDelay = Duration.ofSeconds(2);

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        private static boolean isFailureByDefault(Throwable failure) {
            return failure instanceof Exception
                    && !(failure instanceof InterruptedException
                            || failure instanceof ClosedByInterruptException
                            || failure instanceof CancellationException);
        }

        /**
         * Sets the zone of this client; 1 to 64 printable characters. Calls go to instances in this zone; to others if
         * it has none, or more than half of them are ejected. A call without a key also leaves the zone if its instance
         * has 16 more calls of this client in flight than one elsewhere. By default calls go to all instances.
         */
        public Builder zone(String zone) {
            this.zone = Optional.of(ServiceSnapshot.Instance.checkZone(zone));
            return this;
        }

        /** Sets after how many consecutive failures an instance is ejected; at least 1, 5 by default. */
        public Builder failuresToEject(int failures) {
            if (failures < 1) {
                throw new IllegalArgumentException(
                        "the number of failures to eject an instance must be positive, but is " + failures);
            }
            this.failuresToEject = failures;
            return this;
        }

        /**
         * Sets for how long an instance is ejected the first time; 1 millisecond to 1 day, 30 seconds by default. If
         * its next call fails, it is ejected for twice that time, then for three times, and so on up to ten times.
         */
        public Builder ejectionTime(Duration time) {
            this.ejectionTime = Bounds.requireBetween("the ejection time", time, Duration.ofMillis(1), MAX_TIME);
            return this;
        }

        /**
         * Sets which exceptions are failures of the instance. By default these are all except errors, interrupts and
         * cancellations. Leave out exceptions that say something about the request alone. The thread that reports the
         * failure calls the predicate.
         */
        public Builder failureException(Predicate<? super Throwable> isFailure) {
            this.failureException = requireNonNull(isFailure, "isFailure");
            return this;
        }

        /**
         * Sets a file that keeps the latest instances, for a start while the backend is down. Each service and process
         * needs its own. By default there is none. Closing waits for the last write, but drops it if the callback
         * executor does not begin it within a second.
         */
        public Builder lastGoodFile(Path file) {
            this.lastGoodFile = Optional.of(requireNonNull(file, "file"));
            return this;
        }

        /**
         * Sets how long to wait for the backend before the last good file is used; 0 to 1 day, 2 seconds by default.
         */
        public Builder fallbackDelay(Duration delay) {
            this.fallbackDelay = Bounds.requireBetween("the fallback delay", delay, Duration.ZERO, MAX_TIME);
            return this;
        }

        /**
         * Begins to watch the service, and returns without waiting. {@linkplain Watcher#await(Duration) Await} the
         * first instances before the first call.
         *
         * @throws SessionClosedException if the client is closed
         */
        public ServiceBalancer start(RecipeHost host) {
            BalancerSettings settings = new BalancerSettings(
                    zone, failuresToEject, ejectionTime, failureException, lastGoodFile, fallbackDelay);
            return LocalBalancer.start(host.context(), name, settings);
        }
    }
}
