package io.quorate.remote.internal.request;

import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Proofs;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes until when ZooKeeper cannot have expired a session, and when the session should write next.
 *
 * <p><b>ZooKeeper's rules.</b> Let T be the session timeout. Only the leader expires a session, and no earlier than T
 * after it last <i>touched</i> it. A new leader touches all sessions. The leader touches a session when it connects to
 * any server, and for each request of its own clients. A follower only notes the requests of its clients, and reports
 * them in its reply to the leader's next ping. A forwarded write is no touch: the leader may accept it and expire the
 * session a moment later. An isolated follower still answers reads and pings, so these prove nothing.
 *
 * <p><b>Proof.</b> A <i>confirmed</i> write has passed the leader's check of the session, and a quorum. It shows that
 * all touches which reached the leader before it came in time. The session knows of such a touch in two ways:
 *
 * <ol>
 *   <li>The write used a connection that began after some instant. The leader touched the session after that instant.
 *       The start of an attempt to connect is such an instant, for the writes that are sent after it.
 *   <li>Three confirmed writes A, B and C followed each other. The session sent B at least 0.3 T after the reply to A,
 *       and C after the reply to B. The follower noted A before it replied. The leader then sent a ping before it
 *       committed B. Messages between the two keep their order, so the follower answered that ping before it replied to
 *       B, and the leader read that answer before C. So the leader touched the session after A was sent. If the
 *       connection changed between A and C, the first rule gives the same result.
 * </ol>
 *
 * <p>The session lives for T after that touch. No step limits how long the client, a follower or the network may pause.
 * The deadline is also at most T/2 after the last confirmed write, which is about what the second rule gives an idle
 * session. It keeps a margin for clock rates, the larger of 50 ms and 2 % of T.
 *
 * <p><b>Assumptions.</b> The leader pings each server at least every 0.3 T. It does so every half tick, and T is at
 * least two ticks unless {@code minSessionTimeout} is lower. An observer that connects through a follower needs two
 * pings in that time. All servers grant the same T. The leader's thread for expiry does not stall between finding an
 * expired session and marking it.
 *
 * <p>Any thread may call {@link #until()}. The rest is confined to the event loop.
 */
public final class SessionProof {

    /** A confirmed write, which its server may not have reported yet. The reply's time excludes clock jumps. */
    private record Noted(long sentAt, long repliedAwake) {}

    /** A touch that reaches the leader before each write that is sent after {@code since}. */
    private record Reported(long touchedAt, long since) {}

    private final Ticker ticker;
    private final long timeoutNanos;
    private final long marginNanos;
    private final long pingNanos;

    /** The shortest time between two renewals, and between two entries of {@link #noted}, which bounds its size. */
    private final long intervalNanos;

    private final Deque<Noted> noted = new ArrayDeque<>();
    private final Deque<Reported> reported = new ArrayDeque<>();

    /** The next confirmed write shows that the leader has touched the session at this instant or later. */
    private long touchedAt;

    /** When the newest confirmed write was sent. */
    private long lastSent;

    private volatile long until;

    /**
     * Creates a proof that has ended.
     *
     * @param timeout the timeout that the server has granted
     * @param connectingAt an instant before the session began to connect
     */
    public SessionProof(Duration timeout, Ticker ticker, long connectingAt) {
        this.ticker = ticker;
        this.timeoutNanos = timeout.toNanos();
        this.marginNanos = Proofs.marginNanos(timeout);
        this.pingNanos = timeoutNanos / 10 * 3;
        this.intervalNanos = timeoutNanos / 60;
        this.touchedAt = connectingAt;
        this.lastSent = connectingAt;
        this.until = connectingAt;
    }

    /** Returns the instant until which the session is certain to live. It only moves forward. */
    long until() {
        return until;
    }

    /** Returns the time between two renewals of an idle session. */
    Duration interval() {
        return Duration.ofNanos(timeoutNanos / 6);
    }

    /** Returns when the next renewal is due: an interval after a write that gave a full proof, and otherwise sooner. */
    long renewalDue() {
        return later(until + marginNanos - timeoutNanos / 3, lastSent + intervalNanos);
    }

    /** Records that all further confirmed writes use a connection that began after the last confirmed write. */
    void disconnected() {
        connectsAfter(lastSent);
    }

    /** Records that all further confirmed writes use a connection that began after the given instant. */
    void connectsAfter(long instant) {
        touchedAt = later(touchedAt, instant);
    }

    /** Records the reply to a confirmed write. */
    void confirmed(long sentAt) {
        // A jump of the wall clock advances nanos(), but must not count as time in which the leader has pinged.
        long earliestAwake = ticker.awakeNanos();
        long now = ticker.nanos();
        long sentAwake = earliestAwake - (now - sentAt);
        // The write is C, B and A of the second rule, each for other writes.
        while (!reported.isEmpty() && sentAt - reported.getFirst().since() > 0) {
            touchedAt = later(touchedAt, reported.removeFirst().touchedAt());
        }
        while (!noted.isEmpty() && sentAwake - noted.getFirst().repliedAwake() >= pingNanos) {
            reported.add(new Reported(noted.removeFirst().sentAt(), now));
        }
        if (noted.isEmpty() || sentAt - noted.getLast().sentAt() >= intervalNanos) {
            noted.add(new Noted(sentAt, earliestAwake));
        }
        lastSent = later(lastSent, sentAt);
        extend(sentAt, now);
    }

    private void extend(long sentAt, long now) {
        long proven = Math.min(timeoutNanos / 2, touchedAt + timeoutNanos - sentAt);
        // After a gap, the next touch is known T/3 later. A lease that began with a shorter proof would be lost.
        if (until - now > 0 || proven >= timeoutNanos / 5 * 2) {
            until = later(until, sentAt + proven - marginNanos);
        }
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
