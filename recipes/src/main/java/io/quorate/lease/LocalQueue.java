package io.quorate.lease;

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
 * The places of one session in one queue, shared by all its waiters and holders there.
 *
 * <p>The line judges only the first of the session's waiting places, and watches only the tickets that block it,
 * because no place behind it can have a turn earlier. So a hand-over is one notification to one session. It needs no
 * request if the place was right behind the ticket that has left.
 *
 * <p>A turn becomes a grant only while the session is connected, the ticket was seen over the present connection, and
 * the proven deadline lies ahead. Then the ticket exists, and no other client can have the turn.
 *
 * <p>The line keeps no ticket that it cannot follow. If the backend refuses or ends a watch, the waiters that depend on
 * it fail and give their tickets back, and a holder loses its lease. Later places try again.
 *
 * <p>Confined to the session's event loop.
 */
final class LocalQueue implements QueueTracker.Listener {

    /** How many places of the session wait before another one is taken without a list of the tickets ahead of it. */
    private static final int CROWD = 8;

    private final Session session;
    private final QueueTracker tracker;

    /**
     * The waiting places by the revisions of their tickets, which give the order even if the queue was deleted and
     * created again. Places of both queues can wait here until the news of the deletion arrives.
     */
    private final NavigableMap<Long, Waiter> waiting = new TreeMap<>();

    private final Map<QueueEntry, Ownership> owned = new LinkedHashMap<>();

    /** The places that do not know yet whether they have to wait. */
    private final Queue<Waiter> untold = new ArrayDeque<>();

    /** Whether the first of the waiting places has to wait, and with it all others. */
    private boolean blocked;

    private int enqueuing;

    /** How often the connection was lost. */
    private long suspensions;

    private boolean confirming;
    private boolean idleSinceLastLook;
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

    /** Begins to watch the setting on which the rule of the queue depends. Later requests are sent behind this one. */
    void watchSetting(QueueSetting place) {
        if (setting == null || setting.failure() != null) {
            setting = new SettingWatch(session, place, this::settingChanged, this::cannotWait);
        }
    }

    /** Remembers tickets that were seen to share their turn. */
    void noteSharing(Set<QueueEntry> entries) {
        tracker.noteSharing(entries);
    }

    /**
     * Returns whether so many places of the session wait here that another one need not know the tickets ahead of it:
     * its turn comes after theirs. This saves the backend a list of the whole queue for each ticket.
     */
    boolean isCrowded() {
        return enqueuing + waiting.size() >= CROWD;
    }

    /**
     * Adds a place whose ticket was requested.
     *
     * @param request completes with the ticket
     * @param listed whether the ticket comes with the list of the tickets ahead of it
     */
    void expect(Waiter place, CompletableFuture<Ticket> request, boolean listed) {
        idleSinceLastLook = false;
        enqueuing++;
        long asked = suspensions;
        request.whenComplete((ticket, failure) -> {
            enqueuing--;
            if (ticket != null) {
                arrived(place, ticket, listed, asked == suspensions);
            } else if (place.end()) {
                place.failed(Failures.of(failure));
            }
        });
    }

    /** Ends the wait of a place and removes its ticket. Has no effect after the grant. */
    void leave(Waiter place) {
        if (!place.end()) {
            return;
        }
        Ticket ticket = place.ticket;
        if (ticket == null) {
            place.withdrawal.run();
        } else {
            boolean first = isFirst(ticket);
            giveBack(ticket);
            if (first) {
                evaluate();
            }
        }
    }

    private boolean isFirst(Ticket ticket) {
        return !waiting.isEmpty() && waiting.firstKey() == ticket.revision();
    }

    private void giveBack(Ticket ticket) {
        waiting.remove(ticket.revision());
        tracker.forget(ticket.place());
        session.dequeue(ticket);
    }

    /** Returns how many tickets are known: those of the session, and those ahead of them. */
    int size() {
        return tracker.size();
    }

    /** Returns whether the session has its turn here. */
    boolean isHeldHere() {
        return owned.values().stream().anyMatch(Ownership::isHeld);
    }

    /** Returns whether this process has neither a waiter nor a holder here. */
    boolean isIdle() {
        return enqueuing == 0 && waiting.isEmpty() && owned.isEmpty();
    }

    /** Returns whether the line has been idle since the previous call. */
    boolean wasIdleBefore() {
        boolean before = idleSinceLastLook;
        idleSinceLastLook = isIdle();
        return before && idleSinceLastLook;
    }

    /** Stops watching. Only an idle line is closed. */
    void close() {
        tracker.close();
        SettingWatch current = setting;
        setting = null;
        if (current != null) {
            current.close();
        }
    }

    /** The session is about to end, or has ended: from now on, the line grants nothing and sends no request. */
    void sessionEnds(SessionState state) {
        end = state == SessionState.CLOSED
                ? new SessionClosedException(session.id())
                : new SessionExpiredException(session.id());
    }

    /**
     * The state of the session has changed. All lines have learned of a terminal state before, by {@link #sessionEnds}.
     */
    void sessionIs(SessionState state) {
        if (state == SessionState.SUSPENDED) {
            suspensions++;
            waiting.values().forEach(each -> each.seen = false);
            // The watches show after the reconnection whether the tickets still exist.
            tracker.watchOwn();
            List.copyOf(owned.values()).forEach(Ownership::suspended);
        } else if (state.isTerminal()) {
            LossCause cause = Ownership.lossBy(state);
            List.copyOf(owned.values()).forEach(ownership -> ownership.lose(cause));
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
        Ownership ownership = owned.get(ticket.place());
        if (ownership != null) {
            ownership.verified();
        }
        Waiter place = waiting.get(ticket.revision());
        if (place != null) {
            place.seen = true;
            evaluate();
        }
    }

    @Override
    public void ownLeft(List<Ticket> tickets) {
        List<Ownership> lost = new ArrayList<>();
        List<Waiter> removed = new ArrayList<>();
        for (Ticket ticket : tickets) {
            Ownership ownership = owned.remove(ticket.place());
            if (ownership != null) {
                lost.add(ownership);
            }
            Waiter place = waiting.remove(ticket.revision());
            if (place != null) {
                removed.add(place);
            }
        }
        lost.forEach(ownership -> ownership.lose(LossCause.ENTRY_DELETED));
        for (Waiter place : removed) {
            if (place.end()) {
                place.removed();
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
        Ownership ownership = owned.get(ticket.place());
        if (ownership != null) {
            ownership.lose(LossCause.WATCH_FAILED);
        }
        Waiter place = waiting.get(ticket.revision());
        if (place != null) {
            refuse(place, cause);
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
        all.forEach(place -> giveBack(place.ticket()));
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
    private void arrived(Waiter place, Ticket ticket, boolean listed, boolean fresh) {
        if (place.isEnded()) {
            session.dequeue(ticket);
            return;
        }
        place.ticket = ticket;
        QuorateException ending = end == null && setting != null ? setting.failure() : end;
        if (ending != null) {
            session.dequeue(ticket);
            place.end();
            place.failed(ending);
            return;
        }
        place.seen = fresh && !watchesBeforeGrant && session.state() == SessionState.CONNECTED;
        waiting.put(ticket.revision(), place);
        tracker.arrived(ticket, listed);
        boolean told = place.isEnded() || isToldHowItStands(place, listed);
        if (listed || isFirst(ticket)) {
            evaluate();
        } else if (isOpen()) {
            tracker.watchOwnSoon(false);
        }
        if (!told && !place.isEnded()) {
            untold.add(place);
        }
        if (blocked) {
            tellUntold();
        }
    }

    private boolean isToldHowItStands(Waiter place, boolean listed) {
        Decision verdict = listed ? verdict(place) : verdict(place, List.of());
        if (verdict instanceof Decision.Refused refused) {
            refuse(place, refused.cause());
        } else if (verdict instanceof Decision.Blocked behind
                && !behind.blockers().isEmpty()) {
            place.hasToWait();
        } else {
            return false;
        }
        return true;
    }

    /** Tells the places behind a blocked one that they have to wait. */
    private void tellUntold() {
        for (Waiter place = untold.poll(); place != null; place = untold.poll()) {
            if (!place.isEnded()) {
                place.hasToWait();
            }
        }
    }

    private Decision verdict(Waiter place) {
        return verdict(place, tracker.ahead(place.ticket().place()));
    }

    private Decision verdict(Waiter place, List<QueueEntry> ahead) {
        SettingWatch current = setting;
        Optional<Entry> known = current == null ? Optional.empty() : current.current();
        try {
            return place.rule.evaluate(new QueueState(place.ticket().place().label(), ahead, tracker.sharing(), known));
        } catch (RuntimeException e) {
            // The rule may be the user's. Its ticket must not stay and block all others.
            return Decision.refused(Failures.of(e));
        }
    }

    private void refuse(Waiter place, QuorateException cause) {
        giveBack(place.ticket());
        if (place.end()) {
            place.failed(cause);
        }
    }

    /** Refuses the places that can never have a turn under the new setting, and grants the turns that these allow. */
    private void settingChanged() {
        for (Waiter place : List.copyOf(waiting.values())) {
            if (place.isEnded()) {
                continue;
            }
            Decision alone = verdict(place, List.of());
            if (alone instanceof Decision.Refused refused) {
                refuse(place, refused.cause());
            } else if (alone instanceof Decision.Blocked) {
                // The setting exists, but is malformed.
                place.hasToWait();
            }
        }
        evaluate();
    }

    /** Grants turns from the front. Watches the tickets that keep the first of the remaining places from its turn. */
    private void evaluate() {
        blocked = false;
        while (isOpen() && !waiting.isEmpty()) {
            Waiter first = waiting.firstEntry().getValue();
            if (!tracker.isListed(first.ticket())) {
                tracker.read();
                return;
            }
            Decision verdict = verdict(first);
            if (verdict instanceof Decision.Refused refused) {
                refuse(first, refused.cause());
            } else if (verdict instanceof Decision.Granted && mayBeGranted(first)) {
                waiting.remove(first.ticket().revision());
                grant(first);
            } else {
                await(first, verdict);
                return;
            }
        }
        if (isOpen()) {
            untold.clear();
            tracker.watchBlockers(List.of(), true);
        }
    }

    private boolean mayBeGranted(Waiter place) {
        return place.seen
                && tracker.isCertain(place.ticket().place())
                && session.state() == SessionState.CONNECTED
                && isProven();
    }

    /** Sets the watches, or sends the request, that will report when a place may be granted its turn. */
    private void await(Waiter place, Decision verdict) {
        Ticket ticket = place.ticket();
        if (verdict instanceof Decision.Blocked behind) {
            tracker.watchBlockers(behind.blockers(), isReadAgain(place, behind));
            blocked = !behind.blockers().isEmpty();
            if (blocked) {
                tellUntold();
            }
        } else if (!place.seen || !tracker.isCertain(ticket.place())) {
            tracker.watchOwn(ticket.revision());
        } else if (session.state() == SessionState.CONNECTED) {
            tracker.watchOwnSoon(false);
            confirm(ticket);
        }
    }

    /** Returns whether the queue has to be read when the blockers have left, because others may then be in the way. */
    private boolean isReadAgain(Waiter place, Decision.Blocked behind) {
        List<QueueEntry> others = tracker.ahead(place.ticket().place());
        others.removeAll(behind.blockers());
        return verdict(place, others) instanceof Decision.Blocked;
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
        Ownership ownership = next.own(next.ticket());
        QueueEntry entry = next.ticket().place();
        owned.put(entry, ownership);
        tracker.watchOwnSoon(true);
        ownership.start(() -> tracker.removed(entry));
        next.granted(ownership);
    }

    private boolean isProven() {
        return session.provenUntilNanos() - session.ticker().nanos() > 0;
    }

    /** Asks for a proof that the session lives: a linearizable read by this session is one. */
    private void confirm(Ticket ticket) {
        if (confirming) {
            return;
        }
        confirming = true;
        session.get(ticket.key(), Read.LATEST).whenComplete((found, failure) -> {
            confirming = false;
            if (failure == null) {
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

    private static void fail(List<Waiter> places, QuorateException cause) {
        for (Waiter place : places) {
            if (place.end()) {
                place.failed(cause);
            }
        }
    }
}
