package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;

/**
 * Mistakes in the schema's rules for leases. The named test must detect each. The files
 * {@code testing/specs/lease-postgres-*.checks} describe the rules.
 */
enum SqlLeaseBug {
    REMOVED_SESSION_GETS_A_REPLY(
            ExchangesSqlTest.class,
            "expiredSessionNeitherWritesNorRenewsNorReads",
            "if not found then return null; elsif p_only_renews",
            "if p_only_renews"),
    LATE_CALL_LOWERS_THE_STAMP(
            ExchangesSqlTest.class,
            "lateExchangeTakesNoProgressBack",
            "greatest(stamp, quorate.stamp(v_head))",
            "quorate.stamp(v_head)"),
    YOUNG_STAMP_ENDS_A_SESSION(
            MaintenanceSqlTest.class,
            "sessionEndsAfterAWholeTimeoutOfSilence",
            "stamp_older_than(timeout_ms,",
            "stamp_older_than(timeout_ms * 2 / 3,"),
    EXPIRY_IGNORES_THE_STAMP(
            MaintenanceSqlTest.class,
            "sessionEndsAfterAWholeTimeoutOfSilence",
            "greatest(stamp, p_head.epoch_stamp)",
            "p_head.epoch_stamp"),
    VERDICT_IS_NOT_CHECKED_AGAIN(
            MaintenanceSqlTest.class,
            "sessionThatRenewsAfterItsVerdictSurvives",
            "and stamp = v_found.stamp and renewed_at = v_found.renewed_at",
            ""),
    SESSION_IS_OVERDUE_AT_ONCE(
            MaintenanceSqlTest.class,
            "onlyANewcomerEndsASessionByTheClock",
            "and quorate.is_over(greatest(renewed_at, p_head.epoch_began_at), timeout_ms)",
            ""),
    OVERDUE_SESSION_ENDS_AT_ONCE(
            MaintenanceSqlTest.class,
            "onlyANewcomerEndsASessionByTheClock",
            "quorate.is_over(overdue_at, timeout_ms)",
            "overdue_at is not null"),
    RENEWED_SESSION_STAYS_OVERDUE(
            ExchangesSqlTest.class,
            "exchangeRenewsOnlyItsSession",
            "(v_head)), renewed_at = quorate.clock(), overdue_at = null,",
            "(v_head)), renewed_at = quorate.clock(),"),
    PROMOTION_HAS_NO_QUARANTINE(
            EpochsSqlTest.class, "promotionOrRestoreBeginsOneEpoch", "0, 0, not p_lossless)", "0, 0, false)"),
    WRITE_IGNORES_A_PROMOTION(
            ExchangesSqlTest.class,
            "writeIsNotAppliedTwiceOrAcrossAFailover",
            "and timeline = quorate.timeline() and (not",
            "and (not"),
    WRITE_IGNORES_THE_QUARANTINE(
            ExchangesSqlTest.class,
            "writeIsNotAppliedTwiceOrAcrossAFailover",
            "and (not quarantined or p_writes = '{}')",
            ""),
    RENEWAL_IGNORES_A_LOST_STAMP(
            ExchangesSqlTest.class,
            "expiredSessionNeitherWritesNorRenewsNorReads",
            "or v_session.stamp < p_stamp then",
            "then"),
    WRITE_IGNORES_A_LOST_STAMP(
            ExchangesSqlTest.class, "expiredSessionNeitherWritesNorRenewsNorReads", "and own.stamp >= p_stamp", ""),
    READ_IGNORES_A_LOST_STAMP(
            ExchangesSqlTest.class,
            "expiredSessionNeitherWritesNorRenewsNorReads",
            "and stamp >= p_stamp and not lost_stamps",
            "and not lost_stamps"),
    LOST_STAMPS_ARE_NOT_RECORDED(
            ExchangesSqlTest.class, "outdatedCallHidesNoLostStamp", "greatest(stamp, v_head.epoch_stamp)", "stamp"),
    READ_IGNORES_THE_RECORDED_STAMPS(
            ExchangesSqlTest.class, "outdatedCallHidesNoLostStamp", "and not lost_stamps @> p_stamp", ""),
    NEW_EPOCH_FORGETS_LOST_STAMPS(
            ExchangesSqlTest.class,
            "lostStampStaysLostAfterAnotherFailover",
            "lost_stamps = lost_stamps +",
            "lost_stamps = case when stamp < v_head.epoch_stamp then '{}' else lost_stamps end +"),
    WRITE_ACCEPTS_AN_EARLIER_EPOCH(
            ExchangesSqlTest.class, "outdatedCallHidesNoLostStamp", "and p_stamp >= epoch_stamp", ""),
    REMOVAL_IGNORES_THE_QUARANTINE(
            MaintenanceSqlTest.class,
            "quarantineKeepsTheEntriesOfAnEndedSession",
            "where p_count = 0 or not quarantined",
            ""),
    SILENCE_SPANS_EPOCHS(
            MaintenanceSqlTest.class,
            "sessionEndsAfterAWholeTimeoutOfSilence",
            "greatest(stamp, p_head.epoch_stamp)",
            "stamp"),
    REPLY_PRECEDES_THE_DISK(
            ExchangesSqlTest.class,
            "onlyTheReadsWaitForTheDisk",
            "set_config('synchronous_commit', 'on', true) ||",
            "set_config('synchronous_commit', 'off', true) ||"),
    LONGEST_TIMEOUT_IS_NOT_RECORDED(
            SessionsSqlTest.class,
            "longestTimeoutNeverFalls",
            "where longest_timeout_ms < p_timeout_ms",
            "where false"),
    QUARANTINE_USES_THE_CALLERS_TIMEOUT(
            MaintenanceSqlTest.class,
            "quarantineLastsForTheLongestTimeout",
            "stamp_older_than(longest_timeout_ms,",
            "stamp_older_than(v_own.timeout_ms,"),
    EARLIER_STAMP_ENDS_THE_QUARANTINE(
            MaintenanceSqlTest.class, "quarantineLastsForTheLongestTimeout", "where epoch_stamp <=", "where 0 <="),
    EPOCH_REPEATS_STAMPS(
            EpochsSqlTest.class,
            "stampsContinueAboveThoseOfAllSessionsAndTheClient",
            ", (select max(stamp) + 1 from quorate.sessions)",
            ""),
    MAINTENANCE_TRUSTS_A_LOST_STAMP(
            MaintenanceSqlTest.class,
            "expiredCallerEndsNoSession",
            "where not ended and stamp >= p_stamp;",
            "where not ended;"),
    QUARANTINE_IS_OVERDUE_AT_ONCE(
            MaintenanceSqlTest.class,
            "onlyANewcomerEndsAQuarantineByTheClock",
            "and quorate.is_over(epoch_began_at, longest_timeout_ms)",
            ""),
    OVERDUE_QUARANTINE_ENDS_AT_ONCE(
            MaintenanceSqlTest.class,
            "onlyANewcomerEndsAQuarantineByTheClock",
            "quorate.is_over(overdue_at, longest_timeout_ms)",
            "overdue_at is not null"),
    NEW_QUARANTINE_STAYS_OVERDUE(
            EpochsSqlTest.class,
            "newEpochRestartsTheWaitOfAQuarantine",
            "or p_quarantine, overdue_at = null",
            "or p_quarantine");

    final Class<? extends SqlTest> test;
    final String method;
    private final String right;
    private final String wrong;

    SqlLeaseBug(Class<? extends SqlTest> test, String method, String right, String wrong) {
        this.test = test;
        this.method = method;
        this.right = right;
        this.wrong = wrong;
    }

    /** Returns the script with this mistake. A space in the right code also matches a line break. */
    String applyTo(String script) {
        Pattern code = Pattern.compile(Pattern.quote(right).replace(" ", "\\E\\s+\\Q"));
        assertThat(code.matcher(script).results())
                .as("occurrences of `%s`", right)
                .hasSize(1);
        return code.matcher(script).replaceFirst(wrong);
    }
}
