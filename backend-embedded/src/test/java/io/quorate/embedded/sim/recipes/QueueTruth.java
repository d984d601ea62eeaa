package io.quorate.embedded.sim.recipes;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The committed state of one queue, and an operator that removes tickets. It detects holders that did not have their
 * turn, and those whose ticket was removed.
 */
final class QueueTruth {

    /** The rule that decides when a ticket has its turn. */
    interface Turn {

        /** Returns whether a ticket has its turn, given its last state and the older tickets at that time. */
        boolean isTurn(Entry ticket, List<Entry> ahead);
    }

    private final SimulatedEngine engine;
    private final Key queue;
    private final Turn turn;
    private final Map<Long, Key> tickets = new HashMap<>();

    /** The tickets that the operator has removed or is about to remove, by attempt. */
    private final List<Set<Key>> removals = new ArrayList<>();

    QueueTruth(SimulatedEngine engine, Key queue, Turn turn) {
        this.engine = engine;
        this.queue = queue;
        this.turn = turn;
    }

    /** Returns the label of a ticket. */
    static String label(Entry ticket) {
        return TicketName.parse(ticket.key().name()).orElseThrow().label();
    }

    private List<Entry> ticketsAt(long index) {
        return engine.committedBelow(queue, index).values().stream()
                .filter(entry -> entry.key().isChildOf(queue)
                        && TicketName.parse(entry.key().name()).isPresent())
                .sorted(Comparator.comparingLong(Entry::createRevision))
                .toList();
    }

    /** Returns the ticket that a revision created. */
    private Key ticket(long token) {
        return tickets.computeIfAbsent(token, made -> {
            for (Entry entry : ticketsAt(made)) {
                if (entry.createRevision() == made) {
                    return entry.key();
                }
            }
            engine.violated("TokenIsATicket", "no ticket of " + queue + " was made at " + made);
            throw new AssertionError();
        });
    }

    /** Returns whether one session owns more than one ticket now. */
    boolean hasSessionWithSeveralTickets() {
        List<Entry> all = ticketsAt(engine.committedIndex());
        return all.stream().map(Entry::owner).distinct().count() < all.size();
    }

    // ---- holders

    /** Returns whether the ticket of a token exists. */
    boolean isThere(long token) {
        return engine.committed(ticket(token)) != null;
    }

    /** Returns whether the operator has removed the ticket of a token. */
    boolean isTakenAway(long token) {
        Key ticket = ticket(token);
        return removals.stream().anyMatch(each -> each.contains(ticket)) && !isThere(token);
    }

    /**
     * Checks that a granted ticket has its turn, or had it when it was removed, possibly together with the older ones.
     * A session need not wait until its own released tickets are gone.
     */
    void checkGranted(long token, Object lease) {
        Key ticket = ticket(token);
        long end = engine.deletionOf(ticket, token);
        Entry mine = engine.committed(ticket, end - 1);
        List<Entry> ahead = ticketsAt(end).stream()
                .filter(each ->
                        each.createRevision() < token && (mine == null || !Objects.equals(each.owner(), mine.owner())))
                .toList();
        if (mine == null || !turn.isTurn(mine, ahead)) {
            engine.violated(
                    "GrantedInTurn",
                    lease + " is held, and as of " + end + " was behind "
                            + ahead.stream().map(Entry::createRevision).toList());
        }
    }

    // ---- attempts without waiting

    /** Returns the index for {@link #wasEmptySince}, or -1 if the queue has tickets. */
    long emptyNow() {
        long now = engine.committedIndex();
        return ticketsAt(now).isEmpty() ? now : -1;
    }

    /** Returns whether the queue has been empty since an index. */
    boolean wasEmptySince(long index) {
        return index >= 0 && !engine.hasChangedSince(queue, index);
    }

    // ---- the operator

    /**
     * Lets an operator remove one ticket, all tickets, or a ticket and then the older ones. A client with the necessary
     * rights executes this.
     */
    void removeSome(RecipeClient operator) {
        List<Key> there = new ArrayList<>();
        ticketsAt(engine.committedIndex()).forEach(ticket -> there.add(ticket.key()));
        if (there.isEmpty()) {
            return;
        }
        int which = operator.random().below(there.size());
        switch (operator.random().below(3)) {
            case 0 -> remove(operator, List.of(there.get(which)), () -> {});
            case 1 -> remove(operator, there, () -> {});
            default ->
                remove(
                        operator,
                        List.of(there.get(which)),
                        () -> there.subList(0, which).forEach(each -> remove(operator, List.of(each), () -> {})));
        }
    }

    private void remove(RecipeClient operator, List<Key> doomed, Runnable next) {
        Commit.Builder removal = Commit.builder();
        doomed.forEach(removal::delete);
        if (doomed.size() > 1 && operator.random().chance(0.5)) {
            removal.delete(queue);
        }
        Set<Key> keys = Set.copyOf(doomed);
        removals.add(keys);
        operator.trace(() -> "as operator removes " + doomed);
        operator.quorate()
                .context()
                .session()
                .thenCompose(session -> session.commit(removal.build()))
                .whenComplete((done, failure) -> {
                    if (failure != null && !mayHaveHappened(failure)) {
                        removals.remove(keys);
                    }
                    next.run();
                });
    }

    private static boolean mayHaveHappened(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof OutcomeUnknownException;
    }
}
