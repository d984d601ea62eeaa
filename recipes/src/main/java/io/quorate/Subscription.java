package io.quorate;

/** A handle with which you remove a registered callback or cancel a pending timer. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {

    /**
     * Ends the subscription. You can call this method from any thread, and more than once.
     *
     * <p>A callback that is already being delivered may still finish after this method returns. However, if you call
     * this method from the client's internal event-loop thread, nothing more is delivered after it returns.
     */
    @Override
    void close();
}
