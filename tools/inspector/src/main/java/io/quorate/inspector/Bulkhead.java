package io.quorate.inspector;

import java.util.concurrent.Semaphore;

/** Limits the requests of one kind that wait for instances, so that the other requests find a free thread. */
final class Bulkhead {

    static final int LIMIT = 4;

    /** Work that may block. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws InterruptedException;
    }

    private final Semaphore permits = new Semaphore(LIMIT);

    /**
     * Runs the work on the calling thread.
     *
     * @throws IllegalStateException if the limit is reached
     */
    <T> T run(Work<T> work) throws InterruptedException {
        if (!permits.tryAcquire()) {
            throw new IllegalStateException(LIMIT + " such requests are in progress; try again in a few seconds");
        }
        try {
            return work.run();
        } finally {
            permits.release();
        }
    }
}
