package io.quorate.embedded.sim.recipes;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionId;
import io.quorate.TimeoutExceededException;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.RoundBrokenException;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.lease.TicketNote;
import io.quorate.recipe.Fields;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Clients that enter a barrier for two, work and leave. Sometimes they give up, or an operator removes parties.
 *
 * <p>Checks that each round has the number of parties that they asked for, whose tickets existed at its beginning, and
 * no ticket is in two rounds. Rounds never overlap. A client enters only in a round. If the barrier reports that it has
 * not entered, it is in none. A round is complete only if both have finished their work, and neither learned that it is
 * broken. After the faults, all clients enter and leave.
 */
final class BarrierWorkload implements Workload {

    private static final String NAME = "phase";
    private static final Key QUEUE = Key.of("/barriers").child(NAME);
    private static final int PARTIES = 2;
    private static final Duration PATIENT = Duration.ofMinutes(10);

    private final SimulatedEngine engine;
    private final QueueTruth truth;
    private final boolean hasOperator;
    private final List<Instance> instances = new ArrayList<>();
    private final List<Round> rounds = new ArrayList<>();
    private final Set<String> admitted = new HashSet<>();
    private long checked;

    BarrierWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.truth = new QueueTruth(engine, QUEUE, (ticket, ahead) -> true);
        this.hasOperator = engine.random().chance(0.25);
    }

    /** A committed round. */
    private static final class Round {
        private final List<Entry> tickets;
        private boolean isClosed;

        /** Whether a client learned that the round is broken. */
        private boolean isBroken;

        Round(List<Entry> tickets) {
            this.tickets = tickets;
        }
    }

    /** A client that repeatedly enters the barrier. */
    private final class Instance {
        private final RecipeClient client;
        private final Set<SessionId> sessions = new HashSet<>();
        private long began;

        /**
         * Whether the last attempt was cancelled or had an unknown outcome. Its ticket may appear during the next one.
         */
        private boolean mayHaveLateTicket;

        private boolean isDone;
        private int completed;

        Instance(RecipeClient client) {
            this.client = client;
        }

        void enterLater() {
            client.later(200, this::enter);
        }

        private void enter() {
            if (client.isClosing()) {
                return;
            }
            began = engine.committedIndex();
            isDone = false;
            Duration atMost = engine.areFaultsOver()
                    ? PATIENT
                    : Duration.ofMillis(client.random().between(5, 1_500));
            client.trace(() -> "enters within " + atMost);
            // Releases that disagree on the number cannot enter together, so they agree after the faults.
            int parties = engine.areFaultsOver() ? PARTIES : PARTIES + client.release() % 2;
            CompletableFuture<Arrival> entering =
                    DistributedBarrier.of(client.quorate(), NAME, parties).enterAsync(atMost);
            if (!engine.areFaultsOver() && client.random().chance(0.1)) {
                client.later(300, () -> entering.cancel(false));
            }
            entering.whenComplete((arrival, failure) -> {
                client.trace(() -> arrival == null ? "has not entered: " + failure : "has entered");
                if (arrival == null) {
                    notEntered(failure);
                } else {
                    entered(arrival);
                }
            });
        }

        private void notEntered(@Nullable Throwable failure) {
            Round round = myRound();
            boolean isCertain = failure instanceof TimeoutExceededException && !mayHaveLateTicket;
            if (isCertain && round != null && mayKnow(round)) {
                engine.violated(
                        "AllEnterOrNone", client.name() + " was notified that it has not entered " + round.tickets);
            }
            mayHaveLateTicket = failure instanceof CancellationException || failure instanceof OutcomeUnknownException;
            enterLater();
        }

        private void entered(Arrival arrival) {
            if (myRound() == null) {
                engine.violated("AllEnterOrNone", client.name() + " has entered without a round");
            }
            mayHaveLateTicket = false;
            if (client.userCode() == RecipeClient.UserCode.FAILS
                    || (!engine.areFaultsOver() && client.random().chance(0.1))) {
                client.later(200, () -> {
                    client.trace(() -> "closes without leaving");
                    arrival.close();
                    enterLater();
                });
            } else {
                client.later(200, () -> client.whenNotHanging(() -> leave(arrival)));
            }
        }

        private void leave(Arrival arrival) {
            isDone = true;
            Duration atMost = engine.areFaultsOver()
                    ? PATIENT
                    : Duration.ofMillis(client.random().between(5, 1_500));
            client.trace(() -> "leaves within " + atMost);
            CompletableFuture<Void> leaving = arrival.leaveAsync(atMost);
            leaving.whenComplete((left, failure) -> {
                client.trace(() -> failure == null ? "has left" : "has not left: " + failure);
                left(failure);
                enterLater();
            });
        }

        private void left(@Nullable Throwable failure) {
            Round round = Objects.requireNonNull(myRound());
            if (failure == null) {
                completed += engine.areFaultsOver() ? 1 : 0;
                if (!round.isClosed) {
                    engine.violated("AllLeaveOrNone", client.name() + " has left alone");
                }
            } else if (isBrokenBy(failure) && mayKnow(round)) {
                round.isBroken = true;
                if (round.isClosed) {
                    engine.violated("AllLeaveOrNone", client.name() + " was notified that a closed round is broken");
                }
            }
        }

        private boolean isBrokenBy(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof TimeoutExceededException || cause instanceof RoundBrokenException;
        }

        /** Returns the round of this client since it began to enter, or null. */
        private @Nullable Round myRound() {
            readRounds();
            for (int i = rounds.size() - 1; i >= 0; i--) {
                Round round = rounds.get(i);
                if (round.tickets.stream().anyMatch(this::isMine)) {
                    return round;
                }
            }
            return null;
        }

        private boolean isMine(Entry ticket) {
            noteSession();
            return ticket.createRevision() > began && sessions.contains(ticket.owner());
        }

        void noteSession() {
            Session session = client.session();
            if (session != null) {
                sessions.add(session.id());
            }
        }

        /**
         * Returns whether the session of the ticket is open and the operator has not removed the ticket. Otherwise the
         * client may miss its round.
         */
        private boolean mayKnow(Round round) {
            return !hasOperator
                    && round.tickets.stream()
                            .filter(this::isMine)
                            .allMatch(ticket -> engine.isOpen(
                                    Objects.requireNonNull(ticket.owner()).value()));
        }
    }

    private static String owner(Entry ticket) {
        return TicketNote.of(ticket.value()).owner();
    }

    // ---- the committed rounds

    private void readRounds() {
        long now = engine.committedIndex();
        for (Entry version : engine.versionsSince(QUEUE, checked)) {
            if (version.modRevision() > checked && version.value() != null) {
                Fields round = Fields.parse("quorate round 1", version.value()).orElseThrow();
                if (round.get("state").equals("open")) {
                    opened(List.of(round.get("tickets").split(" ", -1)), version.modRevision());
                } else {
                    closed(rounds.get(rounds.size() - 1));
                }
            }
        }
        checked = now;
    }

    private void opened(List<String> names, long revision) {
        List<Entry> tickets = names.stream()
                .map(name -> engine.committed(QUEUE.child(name), revision))
                .filter(Objects::nonNull)
                .toList();
        if (tickets.size() != names.size()
                || !names.stream().allMatch(name -> name.matches("of" + names.size() + "\\D.*"))
                || !admitted.addAll(names)) {
            engine.violated("RoundIsComplete", "at " + revision + " enter " + names + ", and there are " + tickets);
        }
        if (!rounds.isEmpty()
                && rounds.get(rounds.size() - 1).tickets.stream()
                        .anyMatch(before -> engine.committed(before.key(), revision) != null)) {
            engine.violated("RoundsDoNotOverlap", "at " + revision + " enter " + names);
        }
        tickets.forEach(ticket -> checkCountsOnce(ticket, tickets));
        rounds.add(new Round(tickets));
    }

    /** A party must have acted since the arrival of another one with its name, which may be its successor. */
    private void checkCountsOnce(Entry ticket, List<Entry> round) {
        for (Entry later : round) {
            if (owner(later).equals(owner(ticket))
                    && !Objects.equals(later.owner(), ticket.owner())
                    && later.createRevision() > ticket.modRevision()) {
                engine.violated("PartyCountsOnce", owner(ticket) + " enters twice with " + round);
            }
        }
    }

    private void closed(Round round) {
        round.isClosed = true;
        for (Instance instance : instances) {
            if (round.tickets.stream().anyMatch(instance::isMine) && !instance.isDone) {
                engine.violated("AllLeaveOrNone", instance.client.name() + " still works in a closed round");
            }
        }
        if (round.isBroken) {
            engine.violated("AllLeaveOrNone", "a client was notified that a round is broken, which is closed now");
        }
    }

    // ---- the workload

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        client.soon(instance::enter);
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver(), () -> truth.removeSome(client));
        }
    }

    @Override
    public void check() {
        instances.forEach(Instance::noteSession);
        readRounds();
        instances.removeIf(instance -> !instance.client.isAlive());
    }

    @Override
    public boolean hasProgressed() {
        return instances.stream().allMatch(instance -> instance.completed > 0);
    }

    @Override
    public String describe() {
        return "barrier: "
                + instances.stream()
                        .map(instance -> instance.client.name() + " has completed " + instance.completed + " rounds")
                        .toList()
                + ", and there are "
                + engine.committedBelow(QUEUE, engine.committedIndex()).keySet();
    }
}
