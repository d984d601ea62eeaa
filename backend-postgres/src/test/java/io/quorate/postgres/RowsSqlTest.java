package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The routines find the current rows, and skip the versions that an old snapshot keeps. */
final class RowsSqlTest extends SqlTest {

    /** A sequential scan visits all dead rows, but does not count them. */
    private static final String ROWS_READ =
            "select sum(pg_stat_get_xact_tuples_returned(oid) + 150 * (relkind = 'r')::int"
                    + " * pg_stat_get_xact_numscans(oid)) from pg_class where relnamespace = 'quorate'::regnamespace";

    @BeforeAll
    static void dropTheDeadRowsOfOtherTests() {
        DATABASE.discardSchema();
    }

    @Test
    void eachSessionIsFoundOnce() {
        assertResult("select id from quorate.current_sessions order by id", "1, 2");
        assertResult("select a.id, b.id from quorate.session(1) a, quorate.session(2) b", "1 2");
    }

    @Test
    void routinesSkipDeadRows() {
        // An open transaction keeps its own dead rows.
        run("begin; set local enable_seqscan = off; set local enable_bitmapscan = off;" + entries("/q") + owned(2, "/x")
                + """
                do $$ begin for i in 1 .. 150 loop
                    update quorate.sessions set bucket = bucket + 1;
                    update quorate.head set bucket = bucket + 1, revision = revision + 32;
                    insert into quorate.entries values ('/q/' || i, '/q', i, i, now());
                    insert into quorate.fences values ('{}', '{}', true);
                end loop; end $$;
                delete from quorate.entries where parent = '/q'; delete from quorate.fences;
                update quorate.entries set children_since = 500, temporary = true where key = '/q';
                insert into quorate.entries values ('/q/first', '/q', 500, 500, now(), 1, false, 0, 0);""");
        String maintain = "select quorate.maintain(1, 0, false, '{}', '{}', 1);";

        for (String statement : List.of(
                "select from quorate.current_head",
                "select quorate.exchange_reads(1, 0, 0, 0, 1, false, '{}', '{}', '{}')",
                "select from quorate.entries_in('/q', 1)",
                "select quorate.protect(quorate.origin(), '{/x}', '{-1}'); set constraints all immediate",
                "select quorate.renew(1, 0, 0, 1, false, null)",
                "select quorate.exchange_writes(1, 5500, 0, 1, false, 1, null, '{1}', '{}',"
                        + " '{enqueue,queue}', '{w,/q}', '{}', '{1,1}')",
                "update quorate.current_head set epoch_began_at = 'epoch'; update quorate.sessions"
                        + " set renewed_at = 'epoch' where id = 2 and bucket = 150;"
                        + maintain,
                "update quorate.current_head set quarantined = true; select quorate.mark_ended(2, false)",
                "update quorate.current_head set quarantined = false;" + maintain)) {
            long before = Long.parseLong(run(ROWS_READ));
            run(statement);
            assertThat(Long.parseLong(run(ROWS_READ)) - before).as(statement).isLessThan(150);
        }
    }
}
