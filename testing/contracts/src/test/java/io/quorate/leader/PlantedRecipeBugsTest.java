package io.quorate.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.mutation.testing.FailedTests;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import io.quorate.mutation.testing.PlantedMistakes;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A check that cannot fail proves nothing: the contracts on the model and the simulation must notice every mistake below, which is made on purpose
 * in the source of the latch, of the election, of what they stand on, and of scheduled jobs, which stand on them.
 */
final class PlantedRecipeBugsTest {

    private static final String SOURCES = "recipes/src/main/java/io/quorate/";
    private static final String CANDIDACY = "internal/leader/Candidacy.java";
    private static final String CANDIDATE = "internal/leader/QueueCandidate.java";
    private static final String TERM = "internal/leader/Term.java";
    private static final String LATCH = "internal/leader/QueueLeaderLatch.java";
    private static final String ELECTION = "internal/leader/QueueLeaderElection.java";
    private static final String TRACKER = "internal/QueueTracker.java";
    private static final String OWNERSHIP = "internal/Ownership.java";
    private static final String PLACES_OF_A_SESSION = "io.quorate.internal.WaitingLineTest";
    private static final String ATTEMPTS = "io.quorate.internal.AcquisitionTest";

    /** The mistakes. */
    enum Bug {
        /** A term is believed in until the news of its end arrives. */
        DEADLINE_IS_IGNORED(OWNERSHIP, "if (provenNanos() <= 0) {", "if (false) {"),
        /** Tickets of a deleted queue are put in order with those of the one that follows it. */
        LIVES_OF_A_QUEUE_ARE_MIXED(
                TRACKER,
                "line = new LinkedHashSet<>(ticket.ahead());",
                "java.util.TreeSet<QueueEntry> mixed = new java.util.TreeSet<>(java.util.Comparator"
                        + ".comparing(QueueEntry::name, io.quorate.spi.TicketName.FIFO).thenComparing(QueueEntry::key));"
                        + "mixed.addAll(line); mixed.headSet(ticket.place()).retainAll(ticket.ahead());"
                        + "mixed.addAll(ticket.ahead()); line = mixed;"),
        /** A ticket that nobody watched has its turn without a look at whether it is there. */
        UNWATCHED_TICKET_IS_TRUSTED("internal/WaitingLine.java", "&& tracker.isCertain(place.ticket().place())", ""),
        /** A client that has just stopped waiting keeps a granted lock. */
        UNWANTED_GRANT_IS_KEPT(
                "internal/Acquisition.java",
                "if (!giveUp() && result.isCompletedExceptionally()) {",
                "if (!giveUp() && false) {"),
        /** The entry of a lost term stays. */
        LOST_TERM_KEEPS_ITS_ENTRY(OWNERSHIP, "giveBack(); onEnd", "onEnd"),
        /** The end of a term is not reported. */
        END_IS_NOT_TOLD(OWNERSHIP, "onEnd.accept(cause);", ""),
        /** A candidate that gives up leaves its place behind. */
        LEAVING_KEEPS_THE_PLACE(CANDIDACY, "result.cancel(false);", ""),
        /** A permanent failure is retried for ever. */
        FINAL_FAILURE_IS_REPEATED(CANDIDACY, "if (isFinal(failure)) {", "if (false) {"),
        /** A closed client's candidates go on. */
        CLOSED_CLIENT_IS_NOT_NOTICED(CANDIDACY, "if (client.sessions().isClosed()) {", "if (false) {"),
        /** A latch stands once. */
        NO_REQUEUE_AFTER_A_TERM(LATCH, "if (!closing) { candidacy.enter(); }", ""),
        /** Callbacks run before the state has changed. */
        CALLBACK_BEFORE_THE_FLAG(
                CANDIDATE,
                "lastTerm = term; state = new State.Leading(term); return term;",
                "lastTerm = term; tellElected(term); callbacks.execute(() -> state = new State.Leading(term)); return term;"),
        /** Callbacks learn of the end of a term only if it was lost. */
        STEPPING_DOWN_IS_NOT_TOLD(
                LATCH, "tellEnded(term, cause);", "if (cause != LossCause.RELEASED) { tellEnded(term, cause); }"),
        /** A leader that steps down keeps the leadership. */
        STEPPING_DOWN_CHANGES_NOTHING(LATCH, "CompletableFuture<Void> unused = term.release();", ""),
        /** A closed latch stays in the queue. */
        CLOSE_DOES_NOT_LEAVE(LATCH, "candidacy.leave(); CompletableFuture", "CompletableFuture"),
        /** Those who wait are not told of the leadership. */
        WAITERS_ARE_FORGOTTEN(LATCH, "List.copyOf(waiters).forEach(waiter -> waiter.complete(term));", ""),
        /** The next term begins while the body of the one before still works. */
        NEXT_TERM_DOES_NOT_WAIT_FOR_THE_BODY(
                ELECTION, "if (!run.lost || !run.ended || current != run) {", "if (!run.lost || current != run) {"),
        /** The leadership is given up before the body has ended. */
        HANDS_OVER_BEFORE_THE_BODY_ENDED(
                ELECTION,
                "stop(run); run.closeGrace = client.after(grace,",
                "stop(run); run.term.release(); run.closeGrace = client.after(grace,"),
        /** A body that has ended keeps the leadership. */
        BODY_THAT_ENDED_KEEPS_LEADING(
                ELECTION,
                "run.term.release(); finishIfOver(run); } private void finishIfOver",
                "finishIfOver(run); } private void finishIfOver"),
        /** The loss is told before the body is told to stop. */
        LOSS_IS_TOLD_BEFORE_THE_STOP(
                TERM,
                "stop(); if (cause != LossCause.RELEASED) { loss.give(cause); }",
                "if (cause != LossCause.RELEASED) { loss.give(cause); } stop();"),
        /** A body is told to stop once its proof is over. */
        BODY_IS_STOPPED_TOO_LATE(ELECTION, ".minus(stopGrace)", ""),
        /** A body is not told that its term is lost. */
        BODY_IS_NOT_STOPPED(ELECTION, "run.term.stop(); run.body.stop();", "run.body.stop();"),
        /** A body that does not end keeps the leadership of a closed election. */
        GRACE_NEVER_ENDS(ELECTION, "run.abandoned = true; run.term.release();", "run.abandoned = true;"),
        /** A body that was given up on counts as ended. */
        UNCLEAN_END_IS_HIDDEN(ELECTION, "finishLeaving(!run.abandoned);", "finishLeaving(true);"),
        /** The policy for the time after a term is not looked at. */
        POLICY_IS_IGNORED(ELECTION, "case NEVER -> true;", "case NEVER -> false;"),
        /** A failure is no reason to end. */
        FAILURE_IS_IGNORED(ELECTION, "case UNTIL_FAILURE -> failure.isPresent();", "case UNTIL_FAILURE -> false;"),
        /** An election stands for one term. */
        ELECTION_DOES_NOT_STAND_AGAIN(ELECTION, "candidacy.enterAfter(pauseAfter(failure));", "pauseAfter(failure);"),
        /** An idle instance of a scheduled job ignores a request to stop. */
        IDLE_TURN_DOES_NOT_END("internal/job/JobTurn.java", "} else if (term.shouldStop()) { finish(null); }", "}"),
        /** A new entry of a scheduled job, after a deletion, repeats due times. */
        DELETED_ENTRY_BEGINS_TOO_EARLY(
                "internal/job/JobEntry.java",
                "Instant now = options.clock().instant();",
                "Instant now = options.clock().instant().minusMillis(500);");

        @SuppressWarnings("ImmutableEnumChecker") // A mutation never changes.
        private final Mutation mutation;

        Bug(String file, String find, String replace) {
            this.mutation = new Mutation(SOURCES + file, find, replace);
        }
    }

    /** The contract of latches on the model. Nested, so that no build runs it as a test of its own. */
    static class LatchOnTheModel extends LeaderLatchContract {
        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(6));
        }
    }

    /** The contract of elections on the model. */
    static class ElectionOnTheModel extends LeaderElectionContract {
        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(6));
        }
    }

    /** The contract of scheduled jobs on the model: each instance stands for election. */
    static class JobOnTheModel extends ScheduledJobContract {
        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(6));
        }
    }

    /** Some worlds. */
    static class Worlds {
        @ParameterizedTest
        @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
        void leadershipIsExclusiveAndComesBack(long seed) {
            new LeadershipSimulation(seed, false).run();
        }

        @ParameterizedTest
        @MethodSource("io.quorate.leader.LeadershipSimulationTest#seeds")
        void leadershipIsExclusiveAfterTheWholeQueueWasDeleted(long seed) {
            new LeadershipSimulation(seed, true).run();
        }
    }

    static List<Bug> bugs() {
        return PlantedMistakes.ofThisRun(List.of(Bug.values()), bug -> List.of(bug.mutation));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void mistakeIsNoticed(Bug bug) throws Exception {
        assertThat(firstToNotice(bug.mutation)).as("test that notices %s", bug).isNotEmpty();
    }

    @Test
    void sourcesWithoutAMistakePass() throws Exception {
        assertThat(firstToNotice(new Mutation(SOURCES + LATCH, "super.failed(cause);", "super.failed(cause);")))
                .isEmpty();
    }

    private static Set<String> firstToNotice(Mutation mutation) throws Exception {
        MutatedClasses classes = MutatedClasses.with(List.of(mutation));
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(classes);
        try {
            // The shortest first: only the mistakes that it misses need the others.
            return FailedTests.firstOf(
                            classes.loadClass(PLACES_OF_A_SESSION),
                            classes.loadClass(ATTEMPTS),
                            classes.loadClass(LatchOnTheModel.class.getName()),
                            classes.loadClass(ElectionOnTheModel.class.getName()),
                            classes.loadClass(Worlds.class.getName()),
                            classes.loadClass(JobOnTheModel.class.getName()))
                    .all();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
