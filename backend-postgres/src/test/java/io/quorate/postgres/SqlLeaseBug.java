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
            "stamp_older_than(quorate.pause_ms(epoch_stamp, longest_timeout_ms),",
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
            "and quorate.is_over(epoch_began_at, quorate.pause_ms(epoch_stamp, longest_timeout_ms))",
            ""),
    OVERDUE_QUARANTINE_ENDS_AT_ONCE(
            MaintenanceSqlTest.class,
            "onlyANewcomerEndsAQuarantineByTheClock",
            "quorate.is_over(overdue_at, quorate.pause_ms(epoch_stamp, longest_timeout_ms))",
            "overdue_at is not null"),
    NEW_QUARANTINE_STAYS_OVERDUE(
            EpochsSqlTest.class,
            "newEpochRestartsTheWaitOfAQuarantine",
            "or p_quarantine, overdue_at = null",
            "or p_quarantine"),
    CRASH_HAS_NO_PAUSE(
            CrashSqlTest.class,
            "crashBeginsOneEpochWithAPause",
            "quorate.margin(), 0, true)",
            "quorate.margin(), 0, false)"),
    LOSSLESS_CLIENT_CANCELS_THE_PAUSE(
            CrashSqlTest.class,
            "crashBeginsOneEpochWithAPause",
            "if v_found.has_crashed then",
            "if v_found.has_crashed and not p_lossless then"),
    CRASH_BEGINS_NO_EPOCH(
            CrashSqlTest.class,
            "outdatedCallHidesNoLostGrant",
            "v_head := quorate.advance_epoch(v_head.epoch, v_head.revision + quorate.margin(), 0, true);",
            "update quorate.current_head set quarantined = true returning * into v_head;"),
    CRASH_HAS_NO_MARGIN(
            CrashSqlTest.class, "epochHasAMarginIfTheClockWasSetBack", "v_head.revision + quorate.margin(), 0", "0, 0"),
    WRITE_IGNORES_A_CRASH(
            CrashSqlTest.class,
            "writeNoticesTheCrash",
            "and (exists (select from quorate.crash_marker) or quorate.unflushed_timeout_ms() is null) returning",
            "returning"),
    PAUSE_USES_THE_SHORTEST_TIMEOUT(
            CrashSqlTest.class,
            "pauseLastsForTheLongestUnflushedTimeout",
            "max(timeout_ms) from quorate.current_sessions",
            "min(timeout_ms) from quorate.current_sessions"),
    PAUSE_SHORTENS_A_QUARANTINE(
            CrashSqlTest.class,
            "crashNeverShortensAQuarantine",
            "case when not v_head.quarantined then v_pause_ms end",
            "v_pause_ms"),
    PAUSE_LIMITS_A_LATER_EPOCH(
            CrashSqlTest.class, "laterQuarantineDoesNotInheritTheShortPause", "where epoch_stamp = p_epoch_stamp", ""),
    CRASH_DURING_A_PAUSE_IS_IGNORED(
            CrashSqlTest.class,
            "secondCrashRestartsThePause",
            "if v_pause_ms is null then",
            "if v_pause_ms is null or v_head.quarantined then"),
    OPENING_PRECEDES_THE_DISK(
            CrashSqlTest.class,
            "openingWaitsForTheDisk",
            "perform quorate.commit_durably(2000); perform quorate.merge_heads();",
            "perform quorate.merge_heads();"),
    AURORA_IS_ACCEPTED(
            CrashSqlTest.class, "auroraRefusesOnlyASessionThatDoesNotFlush", "proname = 'aurora_version'", "false"),
    FENCE_IGNORES_A_LOST_STAMP(
            CrashSqlTest.class,
            "fenceRefusesALostGrant",
            "or stamp < p_stamp and (p_stamp <",
            "or false and (p_stamp <"),
    FENCE_IGNORES_THE_RECORDED_STAMPS(
            CrashSqlTest.class,
            "fenceRefusesALostGrantAfterAnOutdatedCall",
            "where lost_stamps @> p_stamp or",
            "where"),
    EACH_SESSION_SKIPS_FLUSHES(
            UnflushedSqlTest.class, "otherSessionsFlush", "not quorate.flushes_locks(channel) into", "true into"),
    MAINTENANCE_SKIPS_THE_FLUSH(
            UnflushedSqlTest.class,
            "maintenanceFlushes",
            "p_actions := pg_catalog.array_append(p_actions, 'maintain');",
            ""),
    NEW_EPOCH_SKIPS_THE_FLUSH(UnflushedSqlTest.class, "firstReplyOfAnEpochFlushes", "p_stamp >= p_epoch_stamp and", ""),
    SNAPSHOT_GETS_NO_STAMP(
            UnflushedSqlTest.class,
            "replyThatShowsTicketsRaisesTheStamp",
            "greatest(stamp, quorate.stamp(v_found.head))",
            "stamp"),
    REMOVAL_SKIPS_THE_FLUSH(
            UnflushedSqlTest.class,
            "replyAfterTheRemovalOfASessionFlushes",
            "note_removal(v_revision) where v_free",
            "note_removal(0) where v_free"),
    EVICTION_SKIPS_THE_FLUSH(
            UnflushedSqlTest.class, "replyAfterAnEvictionFlushes", "note_removal(p_revision);", "note_removal(0);"),
    DELETE_KEY_SKIPS_THE_FLUSH(
            UnflushedSqlTest.class,
            "replyAfterDeleteKeyFlushes",
            "note_removal(v_revision) where exists",
            "note_removal(0) where exists"),
    LOGGED_MARKER_IS_ACCEPTED(
            CrashSqlTest.class,
            "loggedMarkerRefusesOnlyASessionThatDoesNotFlush",
            "elsif not quorate.is_marker_unlogged()",
            "elsif false"),
    OPEN_SESSION_IGNORES_A_LOGGED_MARKER(
            UnflushedSqlTest.class, "openSessionFlushesOnceTheMarkerIsLogged", "and quorate.is_marker_unlogged()", ""),
    OPENING_STARTS_NO_RECORD_OF_REMOVALS(
            UnflushedSqlTest.class,
            "removalsAreRecordedOnlyOnceASessionSkipsFlushes",
            "set removal_revision = 0 where removal_revision is null",
            "set removal_revision = null"),
    RELEASE_IS_NO_REMOVAL(
            ReleaseSqlTest.class,
            "releaseCountsAsARemoval",
            "note_removal(v_revision); end if; return v_reply",
            "note_removal(0); end if; return v_reply"),
    RELEASE_GIVES_A_NEW_STAMP(
            ReleaseSqlTest.class,
            "releaseShowsNothingNew",
            "concat(p_stamp, ' t')",
            "concat(quorate.stamp(head), ' t')"),
    RELEASE_GRANTS_A_WAITER_OF_ITS_SESSION(
            ReleaseSqlTest.class, "releaseFlushesForAWaiterOfItsOwnSession", "other.owner = p_session", "false"),
    WRITE_PASSES_A_LOST_RELEASE(
            ReleaseSqlTest.class,
            "lostReleasePostponesWrites",
            "and own.number >= quorate.last_release(p_actions, p_numbers)",
            ""),
    READ_PASSES_A_LOST_RELEASE(
            ReleaseSqlTest.class,
            "lostReleasePostponesReads",
            "then quorate.last_release(p_actions, p_numbers) else",
            "then 0 else");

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
