package io.quorate.embedded.internal.member;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;

/**
 * Finds the sessions that have been silent for their timeout, so that the leader can end them. {@link LeaderDuties}
 * reports each sign of life, such as a renewal or a write, and calls {@link #expireSilent} at each tick.
 *
 * <p>A leader that was paused, by a garbage collection for example, cannot know whether a client was silent meanwhile.
 * A pause therefore counts as silence for a short time only, whatever its length. It still counts, so that a leader
 * that pauses again and again ends the sessions of dead clients. A leader that pauses for longer than the election
 * timeout, which is twice that short time, is replaced. So a session ends within two timeouts after the last sign of
 * life, or after the last change of leader if that was later: a new leader begins each timeout again, because it does
 * not know what the former one has heard.
 *
 * <p>A sign of life only notes the time. A session is checked again only when its timeout since the last check ends, so
 * that idle time costs one check per session and timeout. Confined to the member's thread.
 */
final class SessionExpiry {

    private static final class Heard {
        final long session;
        final long timeoutNanos;

        /** The time of the last sign of life, without pauses. */
        long at;

        /** The time of the next check. It orders the queue, so it changes only while the entry is outside. */
        long checkAt;

        /** Whether the session has ended or is ending. The queue drops the entry at its next check. */
        boolean over;

        Heard(long session, long timeoutNanos, long at) {
            this.session = session;
            this.timeoutNanos = timeoutNanos;
            this.at = at;
            this.checkAt = at + timeoutNanos;
        }
    }

    private final long pauseNanos;
    private final Map<Long, Heard> sessions = new HashMap<>();
    private final PriorityQueue<Heard> checks = new PriorityQueue<>(Comparator.comparingLong(heard -> heard.checkAt));
    private long lastCheck;

    /** The time that pauses took beyond what counts as silence. It is subtracted from all other times. */
    private long pausedNanos;

    /**
     * Creates a tracker without sessions.
     *
     * @param pauseNanos a leader that did not run for longer than this was paused, and this much of a pause counts as
     *     silence
     */
    SessionExpiry(long pauseNanos, long nowNanos) {
        this.pauseNanos = pauseNanos;
        this.lastCheck = nowNanos;
    }

    /** Begins to track a session that was just opened, or that a new leader has found in the state. */
    void opened(long session, long timeoutNanos, long nowNanos) {
        closed(session);
        Heard heard = new Heard(session, timeoutNanos, listeningTime(nowNanos));
        sessions.put(session, heard);
        checks.add(heard);
    }

    void closed(long session) {
        expiring(session);
        sessions.remove(session);
    }

    /** Marks a session whose end is being proposed. */
    void expiring(long session) {
        Heard heard = sessions.get(session);
        if (heard != null) {
            heard.over = true;
        }
    }

    /**
     * Whether a session has ended, or its end is being proposed: a sign of life comes too late then.
     *
     * @param applied the index up to which all opened sessions were passed to {@link #opened}
     */
    boolean isGone(long session, long applied) {
        Heard heard = sessions.get(session);
        // A session's id is the index that opened it. An unknown one above the applied index is still opening.
        return heard == null ? session <= applied : heard.over;
    }

    void heardOf(long session, long nowNanos) {
        Heard heard = sessions.get(session);
        if (heard != null) {
            heard.at = listeningTime(nowNanos);
        }
    }

    /** Reports each session that was silent for more than its timeout, once. */
    void expireSilent(long nowNanos, LongConsumer expired) {
        long now = listeningTime(nowNanos);
        for (Heard next = checks.peek(); next != null && now - next.checkAt > 0; next = checks.peek()) {
            checks.remove();
            if (!next.over) {
                check(next, now, expired);
            }
        }
    }

    /** Returns the time without the pauses. The first call after a pause detects it. */
    private long listeningTime(long nowNanos) {
        long since = nowNanos - lastCheck;
        lastCheck = nowNanos;
        if (since > pauseNanos) {
            pausedNanos += since - pauseNanos;
        }
        return nowNanos - pausedNanos;
    }

    private void check(Heard heard, long now, LongConsumer expired) {
        heard.checkAt = heard.at + heard.timeoutNanos;
        if (now - heard.checkAt > 0) {
            heard.over = true;
            expired.accept(heard.session);
        } else {
            checks.add(heard);
        }
    }
}
