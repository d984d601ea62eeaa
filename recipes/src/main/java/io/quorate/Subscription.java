package io.quorate;

/** Something that lasts until it is closed, such as a registered callback or a pending timer. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {

    /**
     * Ends it. Idempotent and callable by any thread. When called on the event loop nothing more is delivered after it
     * returns; elsewhere a delivery that is already under way may still finish.
     */
    @Override
    void close();
}
