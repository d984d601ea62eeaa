package io.quorate.embedded.internal.session;

import java.util.ArrayList;
import java.util.List;

/**
 * Batches the results, watch events and state changes that the ensemble's loop (which runs the members) passes to one
 * session's event loop (which runs the user's callbacks). It keeps their order.
 *
 * <p>The outbox passes them on when there are many, or at the next iteration of the ensemble's loop. Otherwise a thread
 * that is faster than the ensemble would be woken for each of thousands of results. Confined to the ensemble's loop.
 */
final class EventLoopOutbox {

    static final int MANY = 256;

    private final FrontEnd frontEnd;
    private final ClosableEventLoop eventLoop;
    private final AdmissionControl.Share share;
    private final List<Runnable> tasks = new ArrayList<>();
    private int released;
    private long releasedBytes;

    EventLoopOutbox(FrontEnd frontEnd, ClosableEventLoop eventLoop, AdmissionControl.Share share) {
        this.frontEnd = frontEnd;
        this.eventLoop = eventLoop;
        this.share = share;
    }

    /** Hands a task over, soon. */
    void offer(Runnable task) {
        handOverSoon();
        tasks.add(task);
        if (tasks.size() == MANY) {
            handOver();
        }
    }

    /** Releases the admission of an operation before the tasks that are offered later run. */
    void release(long bytes) {
        handOverSoon();
        released++;
        releasedBytes += bytes;
    }

    private void handOverSoon() {
        if (tasks.isEmpty() && released == 0) {
            frontEnd.handOverSoon(this);
        }
    }

    /** Hands everything over now. */
    void handOver() {
        if (released > 0) {
            share.release(released, releasedBytes);
            released = 0;
            releasedBytes = 0;
        }
        if (!tasks.isEmpty()) {
            eventLoop.offerAll(tasks);
            tasks.clear();
        }
    }
}
