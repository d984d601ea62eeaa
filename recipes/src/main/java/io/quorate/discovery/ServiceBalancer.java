package io.quorate.discovery;

import io.quorate.Watcher;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Watches the instances of a service, and divides the calls of this client among them.
 *
 * <p><b>A call never waits for the backend.</b> The balancer draws two instances at random, in proportion to their
 * weights, and takes the one with fewer calls of this client in flight for its weight. It prefers instances in its own
 * {@linkplain BalancerOptions#zone() zone}.
 *
 * <p><b>Failing instances.</b> An instance gets no calls for a while after several
 * {@linkplain BalancerOptions#failuresToEject() consecutive failures}. If nothing listens at its address, one failure
 * is enough. At most half of the registered instances are ejected at a time, whatever the reason, because the others
 * have to do their work.
 *
 * <p><b>Without the backend</b> the balancer keeps its instances. If more than half of them disappear within a minute
 * although none was closed, they may be cut off from the backend alone. The balancer then continues to call those that
 * answer for 10 minutes. After that it forgets them, because another service may have got their addresses. It keeps
 * them longer only while it cannot reach the backend itself.
 *
 * <p>Safe for use by many threads.
 */
public interface ServiceBalancer extends Watcher<ServiceSnapshot> {

    /**
     * Makes a call to one of the instances.
     *
     * @return the result of the call
     * @throws NoInstanceException if there is none; the call is then not made
     * @throws E if the call throws it
     * @throws IllegalStateException if the balancer is closed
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
     * @throws IllegalStateException if the balancer is closed
     */
    Pick pick();

    /**
     * Picks the instance of a key, such as a customer who has a cache there. It is the same one as long as it is
     * available; when instances come or go, few keys move. All balancers of a zone that see the same instances pick the
     * same one. Takes time in proportion to their number.
     *
     * @throws NoInstanceException if there is none
     * @throws IllegalStateException if the balancer is closed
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
         * @throws E if it fails; {@link BalancerOptions#failureException()} decides whether that counts as a failure of
         *     the instance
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
         * Reports that the call failed and has ended. {@link BalancerOptions#failureException()} decides whether the
         * instance is to blame.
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
}
