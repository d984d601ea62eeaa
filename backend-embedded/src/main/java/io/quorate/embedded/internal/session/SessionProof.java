package io.quorate.embedded.internal.session;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Tracks until when an embedded session is certain to live (its <i>proof</i>), which is the deadline of its leases.
 * Each renewal that a quorum confirms extends that time, counted from its sending. It also says when to renew, and when
 * to try another member.
 *
 * <p>Any thread may read {@link #provenUntil}. The rest is confined to the ensemble's loop.
 */
final class SessionProof {

    private final long timeoutNanos;
    volatile long provenUntil;
    private long confirmedNanos;

    SessionProof(Duration timeout, long sentNanos) {
        this.timeoutNanos = timeout.toNanos();
        this.confirmedNanos = sentNanos;
        this.provenUntil = sentNanos + proof();
    }

    /** The formula of {@link io.quorate.spi.Session#provenUntilNanos}, counted from the sending of a renewal. */
    private long proof() {
        return timeoutNanos - timeoutNanos / 500 - Math.max(TimeUnit.MILLISECONDS.toNanos(50), timeoutNanos / 50);
    }

    /** Returns how long to wait between two renewals, so that one may be lost. */
    Duration interval() {
        long slack = proof() - timeoutNanos / 4;
        return Duration.ofNanos(Math.max(TimeUnit.MILLISECONDS.toNanos(1), slack / 3));
    }

    /** Extends the proof, because a quorum has confirmed a message that was sent at the given time. */
    void confirmed(long sentNanos) {
        confirmedNanos = Math.max(confirmedNanos, sentNanos);
        provenUntil = Math.max(provenUntil, sentNanos + proof());
    }

    /** Restarts the wait for a confirmation, because the session turns to another member. */
    void startOver(long nowNanos) {
        confirmedNanos = nowNanos;
    }

    /** Returns whether the member has confirmed nothing for so long that the session should try another one. */
    boolean isOverdue(long nowNanos) {
        return nowNanos - confirmedNanos > timeoutNanos / 2;
    }
}
