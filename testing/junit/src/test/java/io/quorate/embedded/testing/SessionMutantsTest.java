package io.quorate.embedded.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.Mutants;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import io.quorate.support.Gate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The tests in virtual time must detect each mutant of a session's timeout. */
@Gate
class SessionMutantsTest {

    /** Mistakes in the engine. */
    private enum Bug {
        /** A leader that pauses repeatedly never ends a session. */
        PAUSES_ARE_NO_SILENCE(
                "member/SessionExpiry.java", "pausedNanos += since - pauseNanos;", "pausedNanos += since;"),
        /** Reading the state of a session extends its timeout. */
        LOOK_IS_A_SIGN_OF_LIFE(
                "member/SessionExpiry.java",
                "heard.lookAt = heard.at + heard.timeoutNanos;",
                "heard.lookAt = now + heard.timeoutNanos;"),
        /** The life of a session is measured from the answer to its renewal. */
        PROOF_COUNTS_FROM_THE_ANSWER(
                "session/SessionCore.java", "renewal.confirmed(now)", "renewal.confirmed(frontEnd.ticker.nanos())"),
        /** The same for a write or a read. */
        ANSWER_PROVES_FROM_ITS_ARRIVAL(
                "session/SessionLink.java",
                "renewal.confirmed(operation.sentNanos);",
                "renewal.confirmed(frontEnd.ticker.nanos());");

        @SuppressWarnings("ImmutableEnumChecker") // A mutation never changes.
        private final Mutation mutation;

        Bug(String file, String right, String wrong) {
            this.mutation = new Mutation("backend-embedded/src/main/java/io/quorate/embedded/" + file, right, wrong);
        }
    }

    /** Runs the tests with the class loader of this class. Returns the first one that fails, or null. */
    static @Nullable String firstFailure() throws InterruptedException {
        String test = "ProvenDeadlineTest";
        try {
            for (ProvenDeadlineTest.Request request : ProvenDeadlineTest.Request.values()) {
                new ProvenDeadlineTest().pauseOfTheClientIsNotCountedAsProven(request);
            }
            test = "DeadClientTest";
            for (long seed = 1; seed <= 6; seed++) {
                new DeadClientTest().lockOfADeadClientIsReleasedThoughLeadersPauseAndChange(seed);
            }
            return null;
        } catch (AssertionError e) {
            return test;
        }
    }

    @Test
    void everyMutantIsCaught() throws Exception {
        Mutants mutants = new Mutants();
        for (Bug bug : Mutants.ofThisRun(List.of(Bug.values()), bug -> List.of(bug.mutation))) {
            MutatedClasses classes = MutatedClasses.with(List.of(bug.mutation), Quorate.class, EmbeddedEnsemble.class);
            mutants.report(bug.name(), (String) classes.call(SessionMutantsTest.class, "firstFailure"));
        }
        assertThat(mutants.missed()).isEmpty();
    }
}
