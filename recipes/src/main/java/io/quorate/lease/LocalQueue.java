package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.lease.GrantRule.QueueState;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.Failures;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the tickets (queue entries) of one session in one lock queue are granted. It holds the session's waiters
 * and holders, and evaluates the {@link GrantRule} whenever its {@link QueueTracker} reports a change. The rule may
 * also depend on a <i>setting</i>: a separate entry, such as the override of a semaphore's permits. No ticket is
 * granted until the session knows whether that entry exists.
 *
 * <p>This class evaluates only the session's first waiter, and watches only the tickets that block it, because no later
 * waiter can be granted earlier. So a hand-over is one notification to one session. It needs no request if the waiter
 * was right behind the ticket that has left.
 *
 * <p>A ticket that the rule allows is granted only while the session is connected, the ticket was seen over the present
 * connection, and the session's proven deadline (before which the backend cannot expire it) lies ahead. Then the ticket
 * exists, and no client can hold a conflicting lease.
 *
 * <p>The session grants no ticket that it cannot follow. If the backend refuses or ends a watch, the waiters that
 * depend on it fail and release their tickets, and a holder loses its lease. Later waiters try again.
 *
 * <p>Confined to the session's event loop.
 */
final class LocalQueue implements QueueTracker.Listener {

    /** How many waiters the session has before it requests a ticket without a list of the tickets ahead of it. */
    private static final int CROWD = 8;

    /** The most grants and refusals in one task of the event loop, which also renews the session. */
    private static final int MAX_DECISIONS = 64;

    private final Session session;
    private final QueueTracker tracker;

    /**
     * The waiters by the revisions of their tickets, which give the order even if the queue was deleted and created
     * again. Waiters of both queues can be here until the news of the deletion arrives.
     */
    private final NavigableMap<Long, Waiter> waiting = new TreeMap<>();

    /** The leases of granted tickets. One that has ended stays until its ticket has left the queue. */
    private final Map<QueueEntry, GrantedTicket> owned = new LinkedHashMap<>();

    /** The waiters that do not know yet whether they have to wait. */
    private final Queue<Waiter> unnotified = new ArrayDeque<>();

    /** Whether the first waiter has to wait, and with it all others. */
    private boolean blocked;

    /** The number of tickets that were requested and have not arrived. */
    private int enqueuing;

    /** How often the connection was lost. A change during a request means that its ticket may be gone already. */
    private long suspensions;

    /** Whether the read of {@link #confirm} is under way. */
    private boolean confirming;

    /** Whether {@link #evaluate} has yielded to other tasks of the event loop, and continues after them. */
    private boolean yielding;

    private boolean idleSinceLastCheck;
    private @Nullable SettingWatch setting;

    /**
     * Whether the last watch on an own ticket has failed. A grant then waits for its watch, so that an attempt fails
     * instead of a lease.
     */
    private boolean watchesBeforeGrant;

    /** Why the session has ended; {@code null} while it lives. */
    private @Nullable QuorateException end;

    LocalQueue(Session session, Key queue) {
        this.session = session;
        this.tracker = new QueueTracker(session, queue, this);
    }

    /** Begins to watch the setting on which the rule of the queue depends. Later requests are sent after this one. */
    void watchSetting(Key key) {
        if (setting == null || setting.failure() != null) {
            setting = new SettingWatch(session, key, this::settingChanged, this::cannotWait);
        }
    }

    /** Returns whether the rule can be evaluated. Until then, a waiter does not know whether it has to wait. */
    private boolean isSettingKnown() {
        return setting == null || setting.isKnown();
    }

    /** Remembers exclusive tickets that were seen to share their grant, as a downgraded write lock does. */
    void noteSharing(Set<QueueEntry> entries) {
        tracker.noteSharing(entries);
    }

    /**
     * Returns whether the session has so many tickets here that another one need not know the tickets ahead of it. Its
     * grant comes after those of many waiters, or it will probably be directly behind many own holders. This saves the
     * backend a list of the whole queue for each ticket.
     */
    boolean isCrowded() {
        return enqueuing + waiting.size() >= CROWD || (holdsMany() && !blocked && tracker.expectsSuccessor());
    }

    private boolean holdsMany() {
        return owned.size() >= QueueTracker.LONG_QUEUE;
    }

    /**
     * Adds a waiter whose ticket was requested.
     *
     * @param request completes with the ticket
     * @param listed whether the ticket comes with the list of the tickets ahead of it
     */
    void expect(Waiter waiter, CompletableFuture<Ticket> request, boolean listed) {
        idleSinceLastCheck = false;
        enqueuing++;
        long asked = suspensions;
        request.whenComplete((ticket, failure) -> {
            enqueuing--;
            if (ticket != null) {
                arrived(waiter, ticket, listed, asked == suspensions);
            } else if (waiter.end()) {
                waiter.failed(Failures.of(failure));
            }
        });
    }

    /** Ends a wait and removes its ticket. Has no effect after the grant. */
    void leave(Waiter waiter) {
        if (!waiter.end()) {
            return;
        }
        Ticket ticket = waiter.ticket;
        if (ticket == null) {
            waiter.withdrawal.run();
        } else {
            boolean first = isFirst(ticket);
            waiter.removal = release(ticket);
            if (first) {
                evaluate();
            }
        }
    }

    private boolean isFirst(Ticket ticket) {
        return !waiting.isEmpty() && waiting.firstKey() == ticket.revision();
    }

    private CompletableFuture<Void> release(Ticket ticket) {
        waiting.remove(ticket.revision());
        tracker.forget(ticket.place());
        return session.dequeue(ticket);
    }

    /** Returns how many tickets are known: those of the session, and those ahead of them. */
    int size() {
        return tracker.size();
    }

    /** Returns a lease that a thread has acquired here, and that still keeps its ticket. */
    Optional<GrantedTicket> acquiredBy(Thread thread) {
        return owned.values().stream()
                .filter(grantedTicket -> thread.equals(grantedTicket.acquirer) && grantedTicket.keepsTicket())
                .findFirst();
    }

    /** Returns whether this process has neither a waiter nor a holder here. */
    boolean isIdle() {
        return enqueuing == 0 && waiting.isEmpty() && owned.isEmpty();
    }

    /** Returns whether this queue has been idle since the previous call. */
    boolean wasIdleBefore() {
        boolean before = idleSinceLastCheck;
        idleSinceLastCheck = isIdle();
        return before && idleSinceLastCheck;
    }

    /** Stops watching the setting. Only an idle queue is closed, which watches no ticket. */
    void close() {
        SettingWatch current = setting;
        setting = null;
        if (current != null) {
            current.close();
        }
    }

    /** The session is about to end, or has ended: from now on, this queue grants nothing and sends no request. */
    void sessionEnds(SessionState state) {
        end = state == SessionState.CLOSED
                ? new SessionClosedException(session.id())
                : new SessionExpiredException(session.id());
    }

    /**
     * The state of the session has changed. All queues have learned of a terminal state before, by
     * {@link #sessionEnds}.
     */
    void sessionIs(SessionState state) {
        if (state == SessionState.SUSPENDED) {
            suspensions++;
            waiting.values().forEach(each -> each.seen = false);
            // The watches show after the reconnection whether the tickets still exist.
            tracker.watchOwn();
            List.copyOf(owned.values()).forEach(GrantedTicket::suspended);
        } else if (state.isTerminal()) {
            LossCause cause = GrantedTicket.lossBy(state);
            List.copyOf(owned.values()).forEach(grantedTicket -> grantedTicket.lose(cause));
            owned.clear();
            QuorateException ending = end;
            if (ending != null) {
                failAll(ending);
            }
        }
    }

    @Override
    public void ownSeen(Ticket ticket) {
        watchesBeforeGrant = false;
        GrantedTicket grantedTicket = owned.get(ticket.place());
        if (grantedTicket != null) {
            grantedTicket.verified();
        }
        Waiter waiter = waiting.get(ticket.revision());
        if (waiter != null) {
            waiter.seen = true;
            evaluate();
        }
    }

    @Override
    public void ownLeft(List<Ticket> tickets) {
        List<GrantedTicket> lost = new ArrayList<>();
        List<Waiter> removed = new ArrayList<>();
        for (Ticket ticket : tickets) {
            GrantedTicket grantedTicket = owned.remove(ticket.place());
            if (grantedTicket != null) {
                lost.add(grantedTicket);
            }
            Waiter waiter = waiting.remove(ticket.revision());
            if (waiter != null) {
                removed.add(waiter);
            }
        }
        lost.forEach(grantedTicket -> grantedTicket.lose(LossCause.ENTRY_DELETED));
        for (Waiter waiter : removed) {
            if (waiter.end()) {
                waiter.removed();
            }
        }
    }

    @Override
    public int held() {
        return owned.size();
    }

    @Override
    public void othersChanged() {
        evaluate();
    }

    @Override
    public void ownUnwatched(Ticket ticket, QuorateException cause) {
        if (endsWithSession(cause)) {
            return;
        }
        watchesBeforeGrant = true;
        GrantedTicket grantedTicket = owned.get(ticket.place());
        if (grantedTicket != null) {
            grantedTicket.lose(LossCause.WATCH_FAILED);
        }
        Waiter waiter = waiting.get(ticket.revision());
        if (waiter != null) {
            refuse(waiter, cause);
            evaluate();
        }
    }

    @Override
    public void cannotWait(QuorateException cause) {
        if (endsWithSession(cause)) {
            return;
        }
        // The session lives on, and its tickets would keep all others waiting.
        List<Waiter> all = List.copyOf(waiting.values());
        all.forEach(waiter -> release(waiter.ticket()));
        fail(all, cause);
        evaluate();
    }

    /** Ends all waits if a watch has ended together with the session, and returns whether it has. */
    private boolean endsWithSession(QuorateException cause) {
        boolean ends = session.state().isTerminal()
                || cause instanceof SessionClosedException
                || cause instanceof SessionExpiredException;
        if (ends) {
            end = cause;
            failAll(cause);
        }
        return ends;
    }

    /**
     * Adds a ticket.
     *
     * @param fresh whether the present connection is the one over which the ticket was requested. If not, the ticket
     *     may have been created long ago and deleted since, and the tickets ahead of it may have left after that. Its
     *     arrival then does not prove that it exists.
     */
    private void arrived(Waiter waiter, Ticket ticket, boolean listed, boolean fresh) {
        if (waiter.isEnded()) {
            session.dequeue(ticket);
            return;
        }
        waiter.ticket = ticket;
        QuorateException ending = end == null && setting != null ? setting.failure() : end;
        if (ending != null) {
            session.dequeue(ticket);
            waiter.end();
            waiter.failed(ending);
            return;
        }
        waiter.seen = fresh && !watchesBeforeGrant && session.state() == SessionState.CONNECTED;
        waiting.put(ticket.revision(), waiter);
        tracker.arrived(ticket, listed);
        boolean notified = waiter.isEnded() || notifyIfDecided(waiter, listed);
        if (listed || isFirst(ticket)) {
            evaluate();
        } else if (isOpen()) {
            tracker.watchOwnSoon(false);
        }
        if (!notified && !waiter.isEnded()) {
            unnotified.add(waiter);
        }
        if (blocked) {
            notifyWaiting();
        }
    }

    /** Notifies a new waiter if its ticket is refused or blocked, and returns whether it is. */
    private boolean notifyIfDecided(Waiter waiter, boolean listed) {
        // Without a list, judge the ticket as if it were the first. That still reveals a refusal.
        Decision decision = listed ? decide(waiter) : decide(waiter, List.of());
        if (decision instanceof Decision.Refused refused) {
            refuse(waiter, refused.cause());
        } else if (decision instanceof Decision.Blocked && isSettingKnown()) {
            waiter.hasToWait();
        } else {
            return false;
        }
        return true;
    }

    /** Notifies the waiters behind a blocked one that they have to wait. */
    private void notifyWaiting() {
        for (Waiter waiter = unnotified.poll(); waiter != null; waiter = unnotified.poll()) {
            if (!waiter.isEnded()) {
                waiter.hasToWait();
            }
        }
    }

    private Decision decide(Waiter waiter) {
        return decide(waiter, tracker.ahead(waiter.ticket().place()));
    }

    private Decision decide(Waiter waiter, List<QueueEntry> ahead) {
        if (!isSettingKnown()) {
            return Decision.blockedBy(List.of());
        }
        SettingWatch current = setting;
        Optional<Entry> known = current == null ? Optional.empty() : current.current();
        try {
            Decision decision = waiter.rule.evaluate(
                    new QueueState(waiter.ticket().place().label(), ahead, tracker.sharing(), known));
            if (current == null
                    && decision instanceof Decision.Blocked blocking
                    && blocking.blockers().isEmpty()) {
                throw new IllegalStateException(
                        "the rule blocks a ticket by no other one, and the queue has no setting");
            }
            return requireNonNull(decision, "the decision of the rule");
        } catch (Throwable e) {
            // The rule may be the user's. Its ticket must not stay and block all others.
            return Decision.refused(Failures.of(e));
        }
    }

    private void refuse(Waiter waiter, QuorateException cause) {
        release(waiter.ticket());
        if (waiter.end()) {
            waiter.failed(cause);
        }
    }

    /** Refuses the waiters that the new setting can never grant, and grants those that it allows. */
    private void settingChanged() {
        for (Waiter waiter : List.copyOf(waiting.values())) {
            if (waiter.isEnded()) {
                continue;
            }
            if (decide(waiter, List.of()) instanceof Decision.Refused refused) {
                refuse(waiter, refused.cause());
            }
        }
        evaluate();
    }

    /** Grants tickets from the front. Watches the tickets that block the first remaining waiter. */
    private void evaluate() {
        blocked = false;
        for (int decisions = 0; isOpen() && !waiting.isEmpty(); decisions++) {
            if (yielding || decisions == MAX_DECISIONS) {
                evaluateLater();
                return;
            }
            Waiter first = waiting.firstEntry().getValue();
            if (!tracker.isListed(first.ticket())
                    && !tracker.place(first.ticket(), ahead -> decide(first, ahead) instanceof Decision.Granted)) {
                return;
            }
            Decision decision = decide(first);
            if (decision instanceof Decision.Refused refused) {
                refuse(first, refused.cause());
            } else if (decision instanceof Decision.Granted && mayBeGranted(first)) {
                waiting.remove(first.ticket().revision());
                grant(first);
            } else {
                await(first, decision);
                return;
            }
        }
        if (isOpen()) {
            unnotified.clear();
            // No waiter is left, so close all watches on blockers.
            tracker.watchBlockers(List.of(), () -> true);
        }
    }

    private void evaluateLater() {
        if (!yielding) {
            yielding = true;
            session.eventLoop().execute(() -> {
                yielding = false;
                evaluate();
            });
        }
    }

    /**
     * Checks the conditions of the class comment. The ticket must also be <i>certain</i>: seen to exist after another
     * ticket last left. Otherwise an operator may have deleted it unnoticed, and the next ticket may hold the lease.
     */
    private boolean mayBeGranted(Waiter waiter) {
        return waiter.seen
                && tracker.isCertain(waiter.ticket().place())
                && session.state() == SessionState.CONNECTED
                && isProven();
    }

    /** Sets the watches, or sends the request, that will report when a waiter may be granted. */
    private void await(Waiter waiter, Decision decision) {
        Ticket ticket = waiter.ticket();
        if (decision instanceof Decision.Blocked blocking) {
            // A session with many holders watches its tickets anyway, and must not copy them for each release.
            tracker.watchBlockers(blocking.blockers(), () -> !holdsMany() && isReadAgain(waiter, blocking));
            blocked = isSettingKnown();
            if (blocked) {
                notifyWaiting();
            }
        } else if (!waiter.seen || !tracker.isCertain(ticket.place())) {
            tracker.watchOwn(ticket.revision());
        } else if (session.state() == SessionState.CONNECTED) {
            tracker.watchOwnSoon(false);
            confirm(ticket);
        }
    }

    /** Returns whether the queue has to be read when the blockers have left, because others may then be in the way. */
    private boolean isReadAgain(Waiter waiter, Decision.Blocked blocking) {
        List<QueueEntry> others = new ArrayList<>(tracker.ahead(waiter.ticket().place()));
        others.removeAll(blocking.blockers());
        return decide(waiter, others) instanceof Decision.Blocked;
    }

    /**
     * Returns whether requests and grants are possible. A watch may report the end of the session before the session
     * does.
     */
    @Override
    public boolean isOpen() {
        return end == null && !session.state().isTerminal();
    }

    private void grant(Waiter next) {
        if (!next.end()) {
            return;
        }
        GrantedTicket grantedTicket = next.own(next.ticket());
        QueueEntry entry = next.ticket().place();
        owned.put(entry, grantedTicket);
        // The argument says that a ticket is held, which shortens the delay until the session watches its own tickets.
        tracker.watchOwnSoon(true);
        grantedTicket.start(() -> tracker.removing(entry), () -> tracker.removed(entry));
        next.granted(grantedTicket);
    }

    private boolean isProven() {
        return session.provenUntilNanos() - session.ticker().nanos() > 0;
    }

    /**
     * Renews the session's proven deadline by a linearizable read, which shows that the session lives. After a long
     * pause, a backend may need several renewals over some time.
     */
    private void confirm(Ticket ticket) {
        if (confirming) {
            return;
        }
        confirming = true;
        session.get(ticket.key(), Read.LATEST).whenComplete((found, failure) -> {
            confirming = false;
            if (failure == null && isProven()) {
                evaluate();
            } else {
                Failures.retryLater(session, this::evaluate);
            }
        });
    }

    private void failAll(QuorateException cause) {
        List<Waiter> all = List.copyOf(waiting.values());
        waiting.clear();
        fail(all, cause);
    }

    private static void fail(List<Waiter> waiters, QuorateException cause) {
        for (Waiter waiter : waiters) {
            if (waiter.end()) {
                waiter.failed(cause);
            }
        }
    }
}
