package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imitates crashes. Session 1 flushes its locks. Session 2 does not, and has a timeout of 5 seconds. */
final class CrashSqlTest extends SqlTest {

    /** Crash recovery empties the unlogged table. */
    static final String CRASH = "delete from quorate.crash_marker;";

    static final String LOG_MARKER = "alter table quorate.crash_marker set logged;";

    private static final String UNFLUSHED = "channel = 'news_unflushed'";
    private static final String CHECK = "select quorate.checked_head(false);";
    private static final String MARKERS = "select count(*) from quorate.crash_marker;";
    private static final String PAUSE = "select quarantined, longest_timeout_ms from quorate.status();";
    private static final String ENDED = error(SqlFailures.LEASE_ENDED);

    @BeforeEach
    void skipFlushes() {
        run(session(2, UNFLUSHED + ", timeout_ms = 5000") + owned(2, "/ticket"));
    }

    /** Session 1 maintains with a stamp of the present epoch. */
    private static String maintain(int ageMillis) {
        return "select quorate.maintain(1, 5500, false, array[(select epoch_stamp from quorate.head)], '{" + ageMillis
                + "}', 3);";
    }

    private static String dequeue() {
        return "select quorate.exchange_writes(2, 5500, 950, 32, true, 3, null,"
                + " '{1}', '{/,/ticket}', '{dequeue}', '{/ticket}', '{}', '{0}');";
    }

    private static String open(String channel) {
        return "select id > 0 from quorate.insert_session('new', 1000, '" + channel + "', false);";
    }

    private static String protect(long stamp) {
        return "select 'passes' from quorate.protect(quorate.origin(), '{/ticket}', '{-1,2," + stamp + "}');";
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void crashBeginsOneEpochWithAPause(boolean isLossless) {
        String check = "select epoch, quarantined from quorate.checked_head(" + isLossless + ");";

        assertTrial(check, "0 f");
        assertTrial(CRASH + check, "1 t");
        assertTrial(CRASH + check + check + EPOCH, "1 t");
        assertTrial(CRASH + check + MARKERS, "1");
    }

    @Test
    void losslessPromotionPausesToo() {
        assertTrial(PROMOTE + CRASH + "select quorate.checked_head(true);" + PAUSE, "t 5000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"channel = 'news'", "ended = true"})
    void crashChangesNothingIfAllLiveSessionsFlush(String change) {
        run(session(2, change) + CRASH + CHECK);

        assertResult(EPOCH, "0 f");
        assertResult(REVISION, "1000");
        assertResult(MARKERS, "1");
    }

    @Test
    void twoClientsBeginOnlyOnePause() throws Exception {
        run(CRASH);
        hold(CHECK);

        assertThat(afterWaitingFor("commit", CHECK + EPOCH)).isEqualTo("1 t");
        assertResult(MARKERS, "1");
    }

    @Test
    void writeNoticesTheCrash() {
        assertTrial(dequeue() + KEYS, "");
        assertTrial(CRASH + dequeue() + KEYS, "/ticket");
        assertTrial(CRASH + dequeue() + EPOCH, "1 t");
    }

    @Test
    void endOfTheLastUnflushedSessionHidesNoCrash() {
        assertTrial(CRASH + "select quorate.mark_ended(2, true);" + EPOCH, "1 t");
    }

    @Test
    void pauseLastsForTheLongestUnflushedTimeout() {
        assertTrial(CRASH + CHECK + maintain(4999) + EPOCH, "1 t");
        assertTrial(CRASH + CHECK + maintain(5000) + EPOCH, "1 f");

        run(session(1, UNFLUSHED + ", timeout_ms = 7000"));

        assertTrial(CRASH + CHECK + maintain(6999) + EPOCH, "1 t");
        assertTrial(CRASH + CHECK + maintain(7000) + EPOCH, "1 f");
    }

    @Test
    void newcomerEndsThePauseAfterTwiceItsLength() {
        String asNewcomer = "select quorate.maintain(1, 5500, false, '{}', '{}', 3);";
        String state = "select overdue_at is not null, quarantined from quorate.head;";
        String paused = CRASH + CHECK;

        assertTrial(paused + head("epoch_began_at = now() + '1 hour'") + asNewcomer + state, "f t");
        assertTrial(paused + head("epoch_began_at = now() - interval '6 s'") + asNewcomer + state, "t t");
        assertTrial(paused + head("overdue_at = now() - interval '6 s'") + asNewcomer + state, "t f");
    }

    @Test
    void crashNeverShortensAQuarantine() {
        for (String cause : new String[] {QUARANTINE, PROMOTE, RESTORE}) {
            assertTrial(cause + CRASH + CHECK + maintain(59_999) + PAUSE, "t 60000");
        }
    }

    @Test
    void laterQuarantineDoesNotInheritTheShortPause() {
        assertTrial(CRASH + CHECK + "select quorate.begin_epoch();" + maintain(59_999) + PAUSE, "t 60000");
    }

    /** The crash may have lost the end of the first pause, and the grants after it. */
    @Test
    void secondCrashRestartsThePause() {
        run(CRASH + CHECK);
        String stamp = run("select epoch_stamp from quorate.head");

        run(CRASH + "select quorate.maintain(1, 5500, false, '{" + stamp + "}', '{60000}', 3)");

        assertResult(EPOCH, "2 t");
    }

    @Test
    void epochHasAMarginIfTheClockWasSetBack() {
        long ahead = 1L << 50;

        assertTrial(
                head("revision = " + ahead) + CRASH + CHECK + "select revision - " + ahead + ", epoch_stamp - "
                        + ahead * 1000 + " from quorate.head",
                "20001 20001000");
    }

    @Test
    void outdatedCallHidesNoLostGrant() {
        String reply = "select quorate.exchange_reads(2, %d, 950, 0, 3, false, '{}', '{}', '{}') is not null;";

        run(CRASH + "select quorate.renew(2, 5500, 950, 32, false, null)");

        assertResult(reply.formatted(5500), "t");
        assertResult(reply.formatted(5501), "f");
    }

    @Test
    void fenceRefusesALostGrant() {
        assertTrial(CRASH + protect(5500), "passes");
        assertTrial(CRASH + protect(5501), ENDED);
        assertTrial(CRASH + CHECK + protect(5500), "passes");
        assertTrial(CRASH + CHECK + protect(5501), ENDED);
    }

    @Test
    void fenceRefusesALostGrantAfterAnOutdatedCall() {
        run(CRASH + "select quorate.renew(2, 5500, 950, 32, false, null)");

        assertTrial(protect(5500), "passes");
        assertTrial(protect(5501), ENDED);
    }

    @Test
    void fenceAcceptsAStampThatIsNewerThanItsSnapshot() {
        assertTrial(protect(5501), "passes");
    }

    @Test
    void fenceKeepsNoLockOnTheTablesOfRenewals() {
        assertTrial(protect(5500) + """
                select count(*) from pg_locks where pid = pg_backend_pid()
                    and relation = any ('{quorate.head, quorate.sessions, quorate.crash_marker}'::regclass[])""", "0");
    }

    @Test
    void openingWaitsForTheDisk() {
        assertTrial(
                "set local synchronous_commit = off;" + open("news_unflushed")
                        + "select current_setting('synchronous_commit')",
                "on");
    }

    @Test
    void auroraRefusesOnlyASessionThatDoesNotFlush() {
        String onAurora = AS_ADMINISTRATOR
                + "create function pg_catalog.aurora_version() returns text language sql as 'select null';"
                + AS_WORKER;

        assertTrial(onAurora + open("news"), "t");
        assertTrial(onAurora + open("news_unflushed"), error(SqlFailures.SCHEMA_NOT_READY));
    }

    @Test
    void loggedMarkerRefusesOnlyASessionThatDoesNotFlush() {
        assertTrial(LOG_MARKER + open("news"), "t");
        assertTrial(LOG_MARKER + open("news_unflushed"), error(SqlFailures.SCHEMA_NOT_READY));
        assertTrial(LOG_MARKER + "alter table quorate.crash_marker set unlogged;" + open("news_unflushed"), "t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete from quorate.crash_marker;", "truncate quorate.crash_marker;"})
    void toolThatEmptiesTheMarkerCausesNoPause(String statement) {
        String emptying = "set local search_path = public;" + statement;

        assertTrial(emptying + CHECK + EPOCH, "0 f");
        assertTrial(CRASH + CHECK + emptying + CHECK + PAUSE, "t 5000");
    }

    @Gate
    @Test
    void standbyNeverReadsTheMarker() {
        try (PostgresServer primary = PostgresServer.start()) {
            primary.query(Schema.script() + open("news_unflushed"));
            primary.query("set local search_path = pg_catalog, pg_own_routine, pg_temp;" + CRASH + CHECK);
            try (PostgresServer standby = primary.startStandby()) {
                assertThat(standby.query("select quarantined from quorate.status()"))
                        .isEqualTo("t");
                for (String call : new String[] {CHECK, dequeue(), protect(5500)}) {
                    assertThatThrownBy(() -> standby.query(call)).hasStackTraceContaining("the server is a standby");
                }

                standby.promote();

                assertThat(standby.query(MARKERS)).isEqualTo("0");
            }
        }
    }
}
