package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.leader.testing.TermRecorder;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.RecipeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Candidates for one leadership that step down and return: latches, and elections with tasks. An operator may remove
 * entries.
 *
 * <p>Checks that, at any real time, at most one candidate leads, or works in a task under a proven term. A leader has
 * its entry, unless the operator has removed it, and got the leadership in its turn. Terms increase, and each listener
 * receives complete terms one after another. A task that ignores its stop signal keeps its ticket as long as its
 * session. A closed candidate leaves the queue.
 */
final class LeaderWorkload implements Workload {

    private static final String NAME = "billing";

    private final SimulatedEngine engine;
    private final List<Instance> candidates = new ArrayList<>();
    private final QueueTruth truth;
    private final boolean hasOperator;
    private long highestTerm;
    private @Nullable Leadership last;

    LeaderWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.truth = new QueueTruth(engine, Key.of("/leaders").child(NAME), (ticket, ahead) -> ahead.isEmpty());
        this.hasOperator = engine.random().chance(0.25);
    }

    /** The candidate of one client: a latch, or an election with a task. */
    private final class Instance {
        private final RecipeClient client;
        private final List<TermRecorder> recorders = new ArrayList<>();
        private @Nullable LeaderLatch latch;
        private @Nullable LeaderElection election;
        private @Nullable Task task;

        Instance(RecipeClient client) {
            this.client = client;
        }

        void stand() {
            if (client.isClosing()) {
                return;
            }
            boolean failFast = client.random().chance(0.3);
            SuspensionPolicy policy = failFast ? SuspensionPolicy.FAIL_FAST : SuspensionPolicy.UNTIL_DEADLINE;
            Duration shortest = Duration.ofMillis(20);
            Duration longest = Duration.ofMillis(200);
            TermRecorder recorder = new TermRecorder();
            recorders.add(recorder);
            if (client.random().chance(0.5)) {
                LeaderLatch made = LeaderLatch.builder(NAME)
                        .suspensionPolicy(policy)
                        .retryDelay(shortest, longest)
                        .build(client.quorate());
                recorder.follow(made);
                latch = made;
                made.start();
            } else {
                int timeoutMillis = client.release() % 2 == 0 && client.random().chance(0.5) ? 300 : 50;
                Task working = new Task(client);
                LeaderElection made = LeaderElection.builder(NAME)
                        .asyncTask(working::lead)
                        .suspensionPolicy(policy)
                        .closeTimeout(Duration.ofMillis(timeoutMillis))
                        .retryDelay(shortest, longest)
                        .build(client.quorate());
                recorder.follow(made);
                working.owner = made;
                task = working;
                election = made;
                made.start();
            }
            client.later(700, this::standAgain);
        }

        private void standAgain() {
            if (client.isClosing() || !client.random().chance(0.5)) {
                return;
            }
            client.trace(() -> "stands again");
            LeaderLatch ofLatch = latch;
            LeaderElection ofElection = election;
            latch = null;
            election = null;
            CompletableFuture<?> closed = ofLatch != null
                    ? ofLatch.closeAsync()
                    : ofElection != null ? ofElection.closeAsync() : CompletableFuture.completedFuture(null);
            // Its task may still work. The next candidate gets another one.
            closed.whenComplete((done, failure) -> stand());
        }

        /** Returns the leadership that the candidate reports. */
        @Nullable
        Leadership believed() {
            Candidate standing = latch != null ? latch : election;
            return standing == null ? null : standing.leadership().orElse(null);
        }
    }

    /** A task that works for some time, and usually stops on request. */
    private final class Task {
        private final RecipeClient client;

        private @Nullable LeaderElection owner;
        private @Nullable Leadership working;

        Task(RecipeClient client) {
            this.client = client;
        }

        CompletableFuture<?> lead(Leadership leadership) {
            // An election abandons a task that hangs, but only after its term, and it says so.
            if (working != null && (working.isHeld() || requireNonNull(owner).state() == RecipeState.ACTIVE)) {
                engine.violated("OneTask", client.name() + " begins " + leadership + " before the end of " + working);
            }
            if (client.userCode() == RecipeClient.UserCode.FAILS) {
                throw new IllegalStateException("a task fails at once");
            }
            client.trace(() -> "works under term " + leadership.term());
            working = leadership;
            CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
            Entry ticket = engine.committed(leadership.guard().key());
            if (ticket != null) {
                leadership.onStop(() ->
                        expectTicket(leadership, requireNonNull(ticket.owner()).value()));
            }
            if (client.random().chance(0.2)) {
                client.later(50, leadership::stepDown);
                client.later(1_500, () -> end(leadership, end));
                return end;
            }
            client.later(900, () -> end(leadership, end));
            leadership.onStop(() -> client.later(client.random().chance(0.3) ? 1_500 : 30, () -> end(leadership, end)));
            return end;
        }

        /** Checks repeatedly that a stopping task has its ticket, unless the session or the operator has removed it. */
        @SuppressWarnings("ReferenceEquality")
        private void expectTicket(Leadership leadership, long session) {
            if (working != leadership || client.isClosing() || !engine.isOpen(session)) {
                return;
            }
            if (!truth.isThere(leadership.token()) && !truth.isTakenAway(leadership.token())) {
                engine.violated("WorkKeepsTicket", client.name() + " still works under " + leadership);
            }
            client.later(50, () -> expectTicket(leadership, session));
        }

        private void end(Leadership leadership, CompletableFuture<@Nullable Void> end) {
            client.whenNotHanging(() -> complete(leadership, end));
        }

        @SuppressWarnings("ReferenceEquality")
        private void complete(Leadership leadership, CompletableFuture<@Nullable Void> end) {
            if (!end.isDone()) {
                working = working == leadership ? null : working;
                if (client.random().chance(0.2)) {
                    end.completeExceptionally(new IllegalStateException("a task fails"));
                } else {
                    end.complete(null);
                }
            }
        }
    }

    @Override
    public void join(RecipeClient client) {
        Instance candidate = new Instance(client);
        candidates.add(candidate);
        client.soon(candidate::stand);
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver(), () -> truth.removeSome(client));
        }
    }

    @Override
    public void check() {
        Set<Leadership> believed = new LinkedHashSet<>();
        for (Instance candidate : candidates) {
            if (candidate.client.isAlive()) {
                Leadership leads = candidate.believed();
                if (leads != null) {
                    believed.add(leads);
                }
                Task task = candidate.task;
                if (task != null && task.working != null) {
                    believed.add(task.working);
                }
            }
        }
        // Checking a leadership ends it if its time has passed. So check only if necessary.
        if (believed.size() > 1 || (believed.size() == 1 && !believed.contains(last))) {
            believed.removeIf(each -> !each.isHeld());
            checkHeld(believed);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void checkHeld(Set<Leadership> held) {
        // A candidate whose entry was removed does not know it yet. The others need not wait for it.
        held.removeIf(each -> truth.isTakenAway(each.token()));
        if (held.size() > 1) {
            engine.violated("OneLeader", "at one instant lead " + held);
        }
        for (Leadership each : held) {
            if (!truth.isThere(each.token())) {
                engine.violated("LeaderHasEntry", each + " is held without its entry");
            }
            if (each != last) {
                last = each;
                truth.checkGranted(each.token(), each);
                if (each.term() <= highestTerm) {
                    engine.violated("TermsRise", each + " follows term " + highestTerm);
                }
                highestTerm = each.term();
            }
        }
    }

    @Override
    public boolean hasProgressed() {
        boolean somebodyLeads = false;
        for (Instance candidate : candidates) {
            Leadership leads = candidate.client.isAlive() ? candidate.believed() : null;
            if (leads != null && leads.isHeld()) {
                if (truth.isTakenAway(leads.token())) {
                    return false;
                }
                somebodyLeads = true;
            }
        }
        // Each client has one open candidate, so a second ticket is that of a closed one.
        return somebodyLeads && !truth.hasSessionWithSeveralTickets();
    }

    @Override
    public String describe() {
        return truth.hasSessionWithSeveralTickets()
                ? "a closed candidate is still in the queue"
                : "no candidate leads, or one leads whose entry was removed";
    }

    @Override
    public void checkEnd() {
        for (Instance candidate : candidates) {
            for (TermRecorder recorder : candidate.recorders) {
                if (candidate.client.isAlive()
                        && (!recorder.violations().isEmpty()
                                || recorder.terms().size() != recorder.ends().size())) {
                    engine.violated("WholeTerms", candidate.client.name() + " has seen " + recorder);
                }
            }
        }
    }
}
