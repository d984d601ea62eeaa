package io.quorate.embedded.internal.transport;

/**
 * Lets a thread that brings work to a member do this work itself, instead of waking another thread. It promises to
 * help, hands over the work, and helps. The thread must not hold a lock that the work needs.
 */
public interface LoopDriver {

    /** Does nothing, so the member's own thread wakes up. */
    LoopDriver NONE = new LoopDriver() {};

    /** Promises to help soon. Until then, new work wakes no thread. */
    default void promiseHelp() {}

    /** Does the waiting work, unless another thread does it. Leaves long work to the member's own thread. */
    default void helpBriefly() {}
}
