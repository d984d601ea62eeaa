package io.quorate.remote;

import io.quorate.mutation.testing.FirstFailure;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Mistakes in the proof of a session. Each removes the same rule as a switch of
 * {@code testing/specs/lease-zookeeper.pml}. {@code SessionProof} explains the writes A, B and C.
 */
enum ProofBug {
    /** Each confirmed write counts as a touch. */
    TRUST_A(
            Check.PROOF,
            "request/SessionProof.java",
            "lastSent = later(lastSent, sentAt);",
            "lastSent = later(lastSent, sentAt); connectsAfter(sentAt);"),
    /** The touch counts before the leader has read the answer to its ping. */
    TRUST_B(
            Check.PROOF,
            "request/SessionProof.java",
            "reported.add(new Reported(noted.removeFirst().sentAt(), now));",
            "connectsAfter(noted.removeFirst().sentAt());"),
    /** B may follow A at once. */
    NO_WAIT_FOR_PING(Check.PROOF, "request/SessionProof.java", ">= pingNanos", ">= 0"),
    /** The wait for a ping begins before the follower has noted A. */
    WAIT_FROM_SENDING_OF_A(
            Check.PROOF,
            "request/SessionProof.java",
            "new Noted(sentAt, earliestAwake)",
            "new Noted(sentAt, sentAwake)"),
    /** A jump of the wall clock shortens the wait for a ping. */
    JUMP_COUNTS_AS_WAIT(Check.PROOF, "request/SessionProof.java", "ticker.awakeNanos()", "ticker.nanos()"),
    /** C may be sent before the reply to B. */
    C_OVERLAPS_B(Check.PROOF, "request/SessionProof.java", ".sentAt(), now)", ".sentAt(), sentAt)"),
    /** The touch counts from the reply to A. */
    TOUCH_FROM_REPLY_TO_A(
            Check.PROOF,
            "request/SessionProof.java",
            "new Noted(sentAt, earliestAwake)",
            "new Noted(now, earliestAwake)"),
    /** The deadline does not allow for a slow clock. */
    NO_MARGIN(Check.PROOF, "request/SessionProof.java", "sentAt + proven - marginNanos", "sentAt + proven"),
    /** A write may prove more than half of the timeout. */
    NO_HALF_TIMEOUT_LIMIT(
            Check.PROOF, "request/SessionProof.java", "Math.min(timeoutNanos / 2,", "Math.min(timeoutNanos,"),
    /** The next connection counts as younger than the event that reports the loss of the last one. */
    TOUCH_FROM_DISCONNECTION_EVENT(
            Check.OUTAGE, "request/SessionProof.java", "connectsAfter(lastSent);", "connectsAfter(ticker.nanos());"),
    /** A connection counts from the event that reports it. */
    TOUCH_FROM_CONNECTION_EVENT(
            Check.OUTAGE,
            "request/Renewal.java",
            "public void reconnected() {",
            "public void reconnected() { proof.connectsAfter(ticker.nanos());"),
    /** An outage counts until the event loop learns that a read has failed. */
    TOUCH_FROM_FAILURE_OF_PROBE(
            Check.OUTAGE, "request/Renewal.java", "connectsAfter(askedAt)", "connectsAfter(ticker.nanos())"),
    /** A read that succeeds counts as evidence of an outage. */
    TRUST_ANSWERED_PROBE(
            Check.OUTAGE,
            "request/Requests.java",
            "if (answer.code() == Code.CONNECTIONLOSS) { action.run(); }",
            "action.run();"),
    /** An attempt to connect counts from the server's reply. */
    ATTEMPT_FROM_ACCEPTANCE(
            Check.RENEWAL,
            "session/ServerRotation.java",
            "delegate.onConnected();",
            "delegate.onConnected(); attemptBeganNanos = ticker.nanos();"),
    /** An attempt to connect counts for a write that an earlier connection has confirmed. */
    ATTEMPT_READ_AT_REPLY(
            Check.OUTAGE,
            "request/Renewal.java",
            "proof.confirmed(sentAt);",
            "attemptBeganNanos.get().ifPresent(proof::connectsAfter); proof.confirmed(sentAt);"),
    /** The first connection counts from the event that reports it. */
    TOUCH_FROM_OPENING(
            Check.RENEWAL,
            "session/SessionConnector.java",
            "config.ticker(), connectingAt)",
            "config.ticker(), config.ticker().nanos())"),
    /** A read counts as a confirmed write. */
    TRUST_READS(
            Check.RENEWAL,
            "operation/ReadOperation.java",
            "case ANY -> {}",
            "case ANY -> context.renewal().proven(context.ticker().nanos());"),
    /** The servers end a closing session while its leases still seem held. */
    CLOSE_BEFORE_PUBLISHING(
            Check.RENEWAL, "session/ZooKeeperSession.java", "lifecycle.publish(SessionState.CLOSED);", "");

    /** The test that must detect a mistake. */
    enum Check {
        PROOF("internal.request.SessionProofTest"),
        OUTAGE("internal.request.OutageProofTest"),
        RENEWAL("RenewalTest");

        private final String test;

        Check(String test) {
            this.test = "io.quorate.remote." + test;
        }

        /** Runs the test on these classes. Returns its first failure, or null. */
        @Nullable
        AssertionError firstFailure(MutatedClasses classes) throws ClassNotFoundException {
            return FirstFailure.in(classes.loadClass(test));
        }
    }

    final Check check;

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    ProofBug(Check check, String source, String right, String wrong) {
        this.check = check;
        this.mutations = Mutation.in("backend-remote/src/main/java/io/quorate/remote/internal/", source, right, wrong);
    }
}
