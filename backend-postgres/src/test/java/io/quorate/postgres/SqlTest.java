package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.suite.testing.ProcessWideTestsRunAlone;
import io.quorate.support.NeedsPostgres;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * A test that calls the routines directly, on a shared server. A statement that has to wait for a lock fails at once.
 *
 * <p>It begins at revision 1000, in an epoch whose stamps run from 5000 to a little over 6000. The sessions 1 and 2
 * have the stamp 5500 and a timeout of a minute, and have seen revision 900.
 */
@ExtendWith(ProcessWideTestsRunAlone.class)
@ResourceLock("shared database")
@NeedsPostgres
abstract class SqlTest {

    static final SharedDatabase DATABASE = new SharedDatabase();

    static final String WAITS = error(SqlFailures.LOCK_TIMEOUT);
    static final String DENIED = error("42501");

    /** Continues the transaction as a role that may only call the routines. */
    static final String AS_WORKER = "set local role worker;";

    static final String AS_ADMINISTRATOR = "set local role none;";
    static final String QUARANTINE = "update quorate.head set quarantined = true;";
    static final String PROMOTE = "update quorate.head set timeline = timeline - 1;";
    static final String RESTORE = "update quorate.head set origin = 'elsewhere';";
    static final String LOCK_HEAD = "select from quorate.head for share;";
    static final String KEYS = "select key from quorate.entries order by key;";
    static final String REVISION = "select revision from quorate.head;";
    static final String EPOCH = "select epoch, quarantined from quorate.head;";
    static final String SESSIONS = "select id, ended from quorate.sessions order by id;";
    static final String CHANGES = "select * from quorate.changes order by 1, 2, 3;";
    static final String SETTINGS = "select current_setting('synchronous_commit'), current_setting('lock_timeout');";

    @BeforeEach
    final void resetRows() throws SQLException {
        DATABASE.reset();
        run("""
                set local lock_timeout = 0;
                delete from quorate.sessions; delete from quorate.head; delete from quorate.entries;
                delete from quorate.watches; delete from quorate.changes;
                delete from quorate.session_ids; delete from quorate.turns;
                delete from quorate.crash_marker; insert into quorate.crash_marker default values;
                comment on function quorate.versions is null;
                insert into quorate.head values (30, 1000, 60000, 0, 5000, pg_current_xact_id()::text::bigint - 1000,
                    now(), quorate.origin(), quorate.timeline());
                insert into quorate.sessions (id, timeout_ms, owner, channel, stamp, renewed_at, pid, seen_revision)
                select i, 60000, 'owner' || i, 'news', 5500, now(), 0, 900 from generate_series(1, 2) i;
                insert into quorate.session_ids select id from quorate.sessions;
                listen news""");
        notified();
    }

    static String run(String sql) {
        return SharedDatabase.run(DATABASE.first, sql);
    }

    /** Runs statements on the second connection. */
    static String other(String sql) {
        return SharedDatabase.run(DATABASE.second, sql);
    }

    /** Runs statements in a new transaction of the second connection, and leaves it open. */
    static String hold(String sql) {
        return other("rollback; begin;" + sql);
    }

    static String error(String state) {
        return "SQLSTATE " + state;
    }

    /** Checks the last result of some statements, or their {@link #error}. */
    static void assertResult(String sql, String expected) {
        String label = sql.replace(Schema.script(), "<script>");
        try {
            assertThat(run(sql)).as("%.600s", label).isEqualTo(expected);
        } catch (IllegalStateException e) {
            assertThat(error(SqlFailures.stateOf(e))).as("%.600s: %s", label, e).isEqualTo(expected);
        }
    }

    /** Checks the result of some statements, and rolls them back. */
    static void assertTrial(String sql, String expected) {
        assertResult("begin;" + sql, expected);
        run("rollback");
    }

    /** Returns the result of statements that have to wait until the second connection has run some others. */
    static String afterWaitingFor(String others, String sql) throws Exception {
        String pid = run("set lock_timeout = 0; select pg_backend_pid()");
        FutureTask<String> result = new FutureTask<>(() -> run(sql));
        new Thread(result).start();
        ServerTest.eventually(() -> result.isDone()
                || !other("select pg_blocking_pids(" + pid + ")").equals("{}"));
        assertThat(result).as("the statement waits").isNotDone();
        other(others);
        return result.get();
    }

    /** Returns the sessions that were notified since the last call. */
    static List<String> notified() throws SQLException {
        run("select");
        return Stream.of(DATABASE.first.unwrap(PGConnection.class).getNotifications())
                .map(PGNotification::getParameter)
                .toList();
    }

    /** Returns a statement that creates entries at revision 10. */
    static String entries(String... keys) {
        return owned(null, keys);
    }

    static String owned(@Nullable Integer session, String... keys) {
        return "insert into quorate.entries select key, quorate.parent_of(key), 10, 10, 'epoch', " + session
                + " from unnest('{" + String.join(",", keys) + "}'::text[]) key;";
    }

    static String watch(int session, String key, int depth) {
        return "insert into quorate.watches values ('%s', %d, %d);".formatted(key, session, depth);
    }

    static String session(int id, String assignments) {
        return "update quorate.sessions set " + assignments + " where id = " + id + ";";
    }

    static String head(String assignments) {
        return "update quorate.head set " + assignments + ";";
    }

    /** Returns a statement that locks an entry as a fenced commit does. */
    static String fenced(String key) {
        return "select from quorate.entries where key = '" + key + "' for key share;";
    }

    /** Returns statements that run a body before an event, such as "delete on quorate.entries", during this test. */
    static String before(String event, String body) {
        return "create function pg_temp.hook() returns trigger language plpgsql as $$ begin " + body
                + "; return null; end $$;create trigger hook before " + event
                + " execute function pg_temp.hook();";
    }
}
