package io.quorate.internal;

/**
 * A callback executor that also supplies the threads for a client's blocking tasks. The test kit implements it, so that
 * these tasks run in virtual time.
 */
public interface SimulatedThreads {

    /** Runs a task on a new thread. */
    void startThread(Runnable task);

    /** Returns whether {@link #startThread} has started the calling thread. */
    boolean ownsCurrentThread();
}
