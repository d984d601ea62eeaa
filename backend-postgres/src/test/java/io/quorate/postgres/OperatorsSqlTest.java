package io.quorate.postgres;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routines that operators call. */
final class OperatorsSqlTest extends SqlTest {

    private static final String DELETE = AS_WORKER + "select quorate.delete_key('/a');";
    private static final String BLOCKERS = AS_WORKER + "select regexp_replace(quorate.blockers(), '\\d+', 'N', 'g')";

    @Test
    void deletionRemovesASubtreeAndNotifiesItsWatchers() throws Exception {
        run(entries("/a", "/b") + owned(1, "/a/b") + watch(2, "/a/b", 0));
        hold(fenced("/b"));

        assertResult(DELETE, "2");

        assertResult(KEYS, "/b");
        assertResult(CHANGES, "2 1001 /a/b");
        assertThat(notified()).containsExactly("2");
    }

    @Test
    void deletionRefusesTheRootAndMalformedKeys() {
        for (String key : List.of("null", "''", "'/'", "'a'", "'/a/'")) {
            assertTrial("select quorate.delete_key(" + key + ")", error("22023"));
        }
    }

    @Test
    void deletionIsRefusedAfterAFailover() {
        assertTrial(PROMOTE + DELETE, error("55000"));
    }

    @Test
    void deletionLeavesTheHeadFreeWhileItWaitsForAFence() throws Exception {
        run(entries("/a"));
        hold(fenced("/a"));

        assertThat(afterWaitingFor(LOCK_HEAD + "commit", DELETE)).isEqualTo("1");
    }

    @Test
    void operatorBeginsAnEpochWithAQuarantine() {
        run(AS_WORKER + "select quorate.begin_epoch()");

        assertResult(EPOCH, "1 t");
    }

    @Test
    void onlyOpenSessionsAreListedAndCounted() {
        String counts = AS_WORKER + "select sessions, connections from quorate.status()";
        run(session(2, "pid = pg_backend_pid()"));
        assertResult(counts, "2 1");

        run(session(2, "ended = true"));
        assertResult(counts, "1 0");
        assertResult(AS_WORKER + "select * from quorate.list_sessions()", "1 owner1 60000");
    }

    @Test
    void onlyOpenSessionsThatMissedTheirTimeoutAreOverdue() {
        String overdue = AS_WORKER + "select quorate.overdue_sessions()";
        run(session(2, "renewed_at = quorate.clock() - interval '30 seconds'"));
        assertResult(overdue, "{}");

        run(session(2, "renewed_at = quorate.clock() - interval '61 seconds'"));
        assertResult(overdue, "{2}");

        run(session(2, "ended = true"));
        assertResult(overdue, "{}");
    }

    @Test
    void statusNamesOnlyAnObstacleThatLasts() {
        String obstacles = "select unnest(obstacles) from quorate.status()";

        assertTrial(session(1, "obstacle = 'x', blocked_at = 'infinity'") + obstacles, "");
        assertTrial(session(1, "blocked_at = 'epoch'") + obstacles, "");
        assertTrial(
                session(1, "obstacle = 'x', blocked_at = 'epoch'") + obstacles, "the session of owner1 has to wait: x");
    }

    @Test
    void oldestSnapshotOfThisDatabaseIsNamed() throws Exception {
        try (Connection elsewhere = PostgresServer.dataSource(DATABASE.server.port(), "postgres", "app")
                .getConnection()) {
            SharedDatabase.run(elsewhere, "begin isolation level repeatable read; select");
            run("select pg_current_xact_id()");
            String pid = hold("set transaction isolation level repeatable read; select pg_backend_pid()");
            run("select pg_current_xact_id()");

            assertResult("select holder from quorate.oldest_snapshot", "process " + pid);
        }
    }

    @Test
    void onlyLocksThatCanBlockASessionAreNamed() {
        hold(LOCK_HEAD + fenced("/a") + """
                select from quorate.sessions, quorate.current_head for share of current_head;
                lock quorate.fences in row exclusive mode; lock quorate.changes in share update exclusive mode;
                alter index quorate.watches_pkey set tablespace pg_default; alter view quorate.keys owner to app;
                set role none; lock pg_seclabel; alter database template1 rename to other""");

        assertResult(
                BLOCKERS,
                Stream.of("index watches_pkey", "table entries", "table head")
                        .map(name -> "process N holds a lock on the " + name)
                        .collect(joining(", ")));
    }

    @Test
    void preparedTransactionIsNamed() {
        hold("select pg_current_xact_id(); prepare transaction 'harmless'");
        hold(LOCK_HEAD + "prepare transaction 'stuck'");
        try {
            assertResult(BLOCKERS, "the prepared transaction 'stuck' holds a lock on the table head");
        } finally {
            other("rollback prepared 'harmless'");
            other("rollback prepared 'stuck'");
        }
    }

    /** A client locks the head first, and never a whole table. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            update quorate.head set epoch = 1; update quorate.sessions set pid = 1 | 0
            update quorate.head set epoch = 1; table quorate.changes               | 0
            begin; table quorate.head; lock quorate.changes                        | 1
            delete from quorate.changes                                            | 1
            """)
    void waitingProcessIsNamedUnlessItIsAClient(String statement, int named) throws Exception {
        String pid = run("select pg_backend_pid()");
        hold("lock quorate.changes; update quorate.sessions set pid = 2");

        afterWaitingFor("select set_config('test.blockers', quorate.blockers(), false); commit", statement);

        assertThat(other("show test.blockers").split(", ", -1))
                .filteredOn(text -> text.startsWith("process " + pid + " "))
                .hasSize(named)
                .allMatch(text -> text.matches(".* waits behind process \\d+ to lock the table changes"));
    }
}
