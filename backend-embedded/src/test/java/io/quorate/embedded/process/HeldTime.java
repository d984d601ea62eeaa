package io.quorate.embedded.process;

import io.quorate.lease.Lease;
import io.quorate.support.RealTime;
import java.time.Duration;

/**
 * Measures for how long a lease was certainly held.
 *
 * <p>The answer of the lease is true at some time between the question and the answer, and a lease that was lost is
 * never held again. It was therefore held from the first answer to the last question.
 */
final class HeldTime {

    private static final long PAUSE_NANOS = 2_000_000;

    private long from;
    private long to;

    /** Asks the lease, which must always be the same one. Returns whether it is held. */
    boolean look(Lease lease) {
        long asked = System.nanoTime();
        if (!lease.isHeld()) {
            return false;
        }
        from = from == 0 ? System.nanoTime() : from;
        to = asked;
        return true;
    }

    /** Asks the lease repeatedly for the given time, or until it is no longer held. */
    void lookFor(Lease lease, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (look(lease) && System.nanoTime() - end < 0) {
            RealTime.sleep(Duration.ofNanos(PAUSE_NANOS), "paces the samples");
        }
    }

    /** Returns the two times. The second one precedes the first if the lease was never known to be held. */
    @Override
    public String toString() {
        return from + " " + to;
    }
}
