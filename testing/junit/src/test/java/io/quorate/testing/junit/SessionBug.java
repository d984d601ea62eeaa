package io.quorate.testing.junit;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/** Mistakes in the timeout of a session. The named test must detect each. */
enum SessionBug {
    /** A leader that pauses repeatedly never ends a session. */
    PAUSES_ARE_NO_SILENCE(
            DeadClientTest.class,
            "member/SessionExpiry.java",
            "pausedNanos += since - pauseNanos;",
            "pausedNanos += since;"),
    /** Reading the state of a session extends its timeout. */
    LOOK_IS_A_SIGN_OF_LIFE(
            DeadClientTest.class,
            "member/SessionExpiry.java",
            "heard.checkAt = heard.at + heard.timeoutNanos;",
            "heard.checkAt = now + heard.timeoutNanos;"),
    /** The proof does not allow for a slow clock. */
    PROOF_HAS_NO_MARGIN(
            ProvenDeadlineTest.class,
            "session/SessionProof.java",
            "- timeoutNanos / 500 - Math.max(TimeUnit.MILLISECONDS.toNanos(50), timeoutNanos / 50)",
            ""),
    /** The life of a session is measured from the answer to its renewal. */
    PROOF_COUNTS_FROM_THE_ANSWER(
            ProvenDeadlineTest.class,
            "session/SessionCore.java",
            "renewal.confirmed(now)",
            "renewal.confirmed(frontEnd.ticker.nanos())"),
    /** The same for a write or a read. */
    ANSWER_PROVES_FROM_ITS_ARRIVAL(
            ProvenDeadlineTest.class,
            "session/SessionLink.java",
            "renewal.confirmed(operation.sentNanos);",
            "renewal.confirmed(frontEnd.ticker.nanos());");

    final Class<?> test;

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    SessionBug(Class<?> test, String file, String right, String wrong) {
        this.test = test;
        this.mutations =
                Mutation.in("backend-embedded/src/main/java/io/quorate/embedded/internal/", file, right, wrong);
    }
}
