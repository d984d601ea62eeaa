package io.quorate.postgres;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/**
 * Mistakes in the client's rules for leases. The named test must detect each. The files
 * {@code testing/specs/lease-postgres-*.checks} describe the rules.
 */
enum ClientLeaseBug {
    PROOF_COUNTS_FROM_THE_REPLY(
            ExchangeProofTest.class,
            "proofCountsFromTheSending",
            Source.KIT + "ExchangeSession.java",
            "renewed(sentNanos);",
            "renewed(ticker().nanos());"),
    PROOF_IGNORES_DRIFT(
            ExchangeProofTest.class,
            "proofCountsFromTheSending",
            Source.KIT + "Proofs.java",
            "timeout - timeout / 500 - marginNanos(sessionTimeout)",
            "timeout"),
    REMOVAL_PRECEDES_CLOSING(
            ExchangeProofTest.class,
            "sessionIsClosedBeforeTheStoreEndsIt",
            Source.KIT + "ExchangeSession.java",
            "lifecycle.publish(SessionState.CLOSED);",
            ""),
    STAMP_AGES_FROM_THE_SENDING(
            SessionConnectionTest.class,
            "stampAgesFromItsArrival",
            Source.BACKEND + "SessionConnection.java",
            "stamps.add(row.stamp(),",
            "stamps.add(sentNanos, row.stamp(),",
            Source.BACKEND + "Stamps.java",
            "void add(long stamp, Duration longestTimeout) { long now = ticker.awakeNanos();",
            "void add(long now, long stamp, Duration longestTimeout) {"),
    STAMP_AGES_BY_THE_WALL_CLOCK(
            StampsTest.class,
            "jumpOfTheWallClockAgesNoStamp",
            Source.BACKEND + "Stamps.java",
            "this.ticker = ticker;",
            "this.ticker = ticker::nanos;"),
    LATE_SESSION_SURVIVES_A_FAILOVER(
            SessionConnectionTest.class,
            "sessionSurvivesAFailoverOnlyWhileProven",
            Source.BACKEND + "SessionConnection.java",
            "|| mayHaveExpiredBeforeFailover(row)",
            ""),
    LATE_SESSION_SURVIVES_A_QUARANTINE(
            SessionConnectionTest.class,
            "sessionSurvivesAFailoverOnlyWhileProven",
            Source.BACKEND + "SessionConnection.java",
            "stamp < row.epochStamp()",
            "row.isQuarantined()"),
    WARNING_IS_IGNORED(
            FailoverTest.class,
            "cancelledWaitForAMissingStandbyConfirmsNothing",
            Source.BACKEND + "BorrowedConnection.java",
            "SqlFailures.mayBeUnreplicated(warning)",
            "false"),
    UNFLUSHED_REPLY_EXTENDS_THE_PROOF(
            ExchangeProofTest.class,
            "replyThatDoesNotRenewExtendsNoProof",
            Source.KIT + "ExchangeSession.java",
            "if (reply.renews())",
            "if (true)"),
    EACH_REPLY_COUNTS_AS_FLUSHED(
            UnflushedConnectionTest.class,
            "onlyAFlushedReplyRenews",
            Source.BACKEND + "ReplyRow.java",
            "state.length == 7",
            "true"),
    UNFLUSHED_REPLY_DELAYS_THE_DEADLINE(
            UnflushedConnectionTest.class,
            "unflushedReplyDoesNotHelpToSurviveACrash",
            Source.BACKEND + "SessionConnection.java",
            "if (row.reply().renews())",
            "if (true)"),
    FENCE_GETS_NO_STAMP(
            UnflushedConnectionTest.class,
            "fenceGetsTheStampOfAnUnflushedReply",
            Source.BACKEND + "SessionConnection.java",
            "LongStream.of(id.value(), stamp)",
            "LongStream.empty()");

    private static final class Source {
        static final String KIT = "recipes/src/main/java/io/quorate/spi/kit/";
        static final String BACKEND = "backend-postgres/src/main/java/io/quorate/postgres/";
    }

    final Class<?> test;
    final String method;

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    ClientLeaseBug(Class<?> test, String method, String... changes) {
        this.test = test;
        this.method = method;
        this.mutations = Mutation.in("", changes);
    }
}
