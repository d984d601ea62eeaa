package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.Member;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ClientSession} that runs the session: connects it to one member after another, renews it, and
 * ends it. Confined to the ensemble's loop. States and results are published on the event loop.
 *
 * <p>When the user closes a session, the operations in flight end first, then CLOSED is published, and only then are
 * the members asked to remove what the session owns. Each of the two waits for the members has a connection timeout.
 * The time that a busy event loop takes between them does not count.
 *
 * <p>A member serves in an <i>epoch</i>, the term of one leader. {@code link.seen} is the largest log index that the
 * session has seen. The session only moves to a member that has applied it, so its reads never go back in time.
 * {@code renewal} tracks until when the session is certain to live. The {@code outbox} passes tasks to the event loop
 * in order.
 */
final class SessionCore {

    /** How long a session waits before it connects again, after it has dropped a connection. */
    private static final Duration LOST_LINK_DELAY = Duration.ofMillis(100);

    private final ClientSession session;
    private final FrontEnd frontEnd;
    private final EventLoopOutbox outbox;
    private final SessionProof renewal;
    final SessionLink link;

    /** Completes on the event loop when the session has ended. */
    final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

    /** Whether the user has closed the session. */
    boolean closing;

    boolean ended;
    // Whether a timer for the next attempt to connect is set.
    private boolean waits;
    /** Whether {@link #askWhetherStale} has asked the leader within the last {@link #LOST_LINK_DELAY}. */
    private boolean asksForReadIndex;

    private boolean closedPublished;
    // Set once the event loop has published CLOSED. Until then the user may still rely on the session's locks.
    private boolean mayClose;

    SessionCore(ClientSession session) {
        this.session = session;
        this.frontEnd = session.frontEnd;
        this.outbox = new EventLoopOutbox(frontEnd, session.eventLoop, session.share);
        this.renewal = session.renewal;
        this.link = new SessionLink(this, session, outbox);
    }

    /** Begins at the member that has opened the session. */
    void begin(Member member) {
        session.backend.began(session);
        frontEnd.sessions.add(session);
        link.attach(member);
        renewLater();
        if (session.backend.closed) {
            session.closeAsync();
        }
    }

    // ---- connecting

    /** Gives up a member that does not serve in the newest epoch, and looks for another one. */
    void reconsider() {
        if (ended || link.isCurrent(frontEnd.newestEpoch())) {
            return;
        }
        detach();
        if (!waits && link.mayConnect()) {
            attach();
        }
    }

    void detach() {
        if (link.detach()) {
            publish(SessionState.SUSPENDED);
        }
    }

    /** Leaves the present member, and looks for another one after a moment. */
    void breakOff() {
        detach();
        attachAfter(LOST_LINK_DELAY);
    }

    private void attachAfter(Duration delay) {
        if (!waits) {
            waits = true;
            frontEnd.after(delay, () -> {
                waits = false;
                reconsider();
            });
        }
    }

    private void attach() {
        Member member = frontEnd.servingMember(link.seen);
        if (member == null && canNeverReturn()) {
            // Waiters for locks then ask for a new session, and learn why the member has halted.
            onGone();
        } else if (member == null) {
            if (!link.isEmpty()) {
                frontEnd.haltFailure().ifPresent(link::failWithoutEffect);
            }
            askWhetherStale();
            attachAfter(FrontEnd.RETRY_DELAY);
        } else if (member.state().session(session.id().value()).isEmpty()) {
            // The member has applied the opening of the session, so its absence means that it has ended.
            onGone();
        } else {
            link.attach(member);
            renewal.startOver(frontEnd.ticker.nanos());
            publish(SessionState.CONNECTED);
            // The watches first: no reply may overtake the batch that closes a watch's gap.
            link.watches.resume();
            renew();
            pump();
            if (mayClose) {
                link.closeSession();
            }
        }
    }

    /** Returns whether the session's leases have expired, and no member of this process can ever renew it. */
    private boolean canNeverReturn() {
        return frontEnd.isHaltFinal
                && session.provenUntilNanos() - frontEnd.ticker.nanos() <= 0
                && frontEnd.haltFailure().isPresent();
    }

    /** Fails the waiting operations if the leader confirms that it is behind what this session has seen. */
    private void askWhetherStale() {
        // Any serving member can ask the leader, so the required index is 0.
        Member member = asksForReadIndex ? null : frontEnd.servingMember(0);
        if (member == null) {
            return;
        }
        asksForReadIndex = true;
        // If the answer is lost, the session asks again.
        frontEnd.after(LOST_LINK_DELAY, () -> asksForReadIndex = false);
        // Compare with the present value: the session may attach and see later indexes before the answer arrives.
        long seen = link.seen;
        member.requireServing().confirmReadIndex(index -> {
            if (!link.isAttached() && !ended && index < seen) {
                link.failStale(
                        new BackendUnavailableException(
                                BackendUnavailableException.Reason.OLDER_STATE,
                                "the ensemble is older than revision " + seen
                                        + ", which this session has seen, as after restoring a backup; open a new"
                                        + " session",
                                null),
                        session.unknown());
            }
        });
    }

    private void publish(SessionState now) {
        outbox.offer(() -> session.state.publish(now));
    }

    // ---- operations and watches

    /** Sends the waiting operations that may be sent. Once a closing session has none left, it begins the close. */
    void pump() {
        link.pump();
        if (closing && !closedPublished && !ended && link.isEmpty()) {
            closedPublished = true;
            outbox.offer(() -> {
                session.state.publish(SessionState.CLOSED);
                frontEnd.submit(session.eventLoop, () -> {
                    mayClose = true;
                    link.closeSession();
                    frontEnd.after(frontEnd.connectionTimeout, () -> end(SessionState.CLOSED));
                });
            });
        }
    }

    /** Runs a task on the event loop, or at once if the session and its event loop have ended meanwhile. */
    private void runOnEventLoop(Runnable task) {
        // Empty the outbox first, so that the task does not overtake earlier results.
        outbox.handOver();
        if (!session.eventLoop.offer(task)) {
            task.run();
        }
    }

    void add(ClientWatch watch) {
        if (ended) {
            runOnEventLoop(() -> watch.end(session.over()));
        } else {
            link.watches.add(watch);
        }
    }

    // ---- renewing

    private void renewLater() {
        frontEnd.after(renewal.interval(), () -> {
            if (!ended) {
                link.dropAbandoned();
                renew();
                renewLater();
            }
        });
    }

    private void renew() {
        // A blocked event loop never sets mayClose. Stop renewing meanwhile, so that the session then expires.
        if (!link.isAttached() || (closedPublished && !mayClose)) {
            return;
        }
        long now = frontEnd.ticker.nanos();
        if (renewal.isOverdue(now)) {
            renewal.startOver(now);
            breakOff();
        } else {
            link.touch(() -> renewal.confirmed(now));
        }
    }

    // ---- the end

    void requestClose() {
        if (ended || closing) {
            return;
        }
        closing = true;
        frontEnd.after(frontEnd.connectionTimeout, () -> {
            if (!closedPublished) {
                end(SessionState.CLOSED);
            }
        });
        pump();
    }

    /** Ends a session that is being closed, because no member will hear of it. The ensemble will expire it. */
    void endIfClosing() {
        if (closing) {
            end(SessionState.CLOSED);
        }
    }

    /** The members have ended the session, or will end it because it can no longer be renewed. */
    void onGone() {
        end(closing ? SessionState.CLOSED : SessionState.EXPIRED);
    }

    private void end(SessionState terminal) {
        if (ended) {
            return;
        }
        ended = true;
        link.detach();
        frontEnd.sessions.remove(session);
        List<ClientWatch> watching = link.watches.end();
        publish(terminal);
        failUnanswered();
        outbox.offer(() -> watching.forEach(watch -> watch.end(session.over())));
        // The event loop refuses tasks only after the end is published, so that a caller that is refused knows of it.
        outbox.offer(() -> session.eventLoop.finish(() -> {
            session.backend.ended(session);
            end.complete(null);
        }));
    }

    void failUnanswered() {
        for (SessionOperation<?> operation : link.removeAll()) {
            runOnEventLoop(() -> operation.future.completeExceptionally(
                    operation.isOfUnknownOutcome() ? session.unknown() : session.over()));
        }
    }
}
