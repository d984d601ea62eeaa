package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** No statement of an exchange reads more buffers because an old snapshot keeps the rows of many used names. */
@Gate
final class OldSnapshotTest extends SqlTest {

    private static final String BUFFERS = "select sum(pg_stat_get_xact_blocks_fetched(oid)) from pg_class"
            + " where relnamespace = 'quorate'::regnamespace;";

    private static final String ROUTINES = """
            create or replace function pg_temp.write(p_session bigint, p_actions text[], p_keys text[],
                p_numbers bigint[]) returns void language sql as $$
                select quorate.exchange_writes(p_session, own.stamp, revision, own.number + 1, false,
                    0, null, case when p_actions[1] like '%watch' then '{}'::int[] else '{1}' end,
                    quorate.lineage(p_keys[cardinality(p_keys)]), p_actions, p_keys, '{}', p_numbers)
                from (select revision from quorate.head order by bucket desc limit 1) head,
                    quorate.session(p_session) own $$;
            create or replace function pg_temp.cycle(p_session bigint, p_queue text) returns void language plpgsql as $$
            begin
                perform pg_temp.write(p_session, '{enqueue,queue}', array['x', p_queue], '{1,1}');
                perform pg_temp.write(1, '{watch}', array[p_queue], '{1}');
                perform pg_temp.write(p_session, '{dequeue}',
                    array(select key from quorate.entries where parent = p_queue), '{0}');
                perform pg_temp.write(1, '{unwatch}', array[p_queue], '{1}');
            end $$;
            create or replace function pg_temp.maintain() returns void language sql as $$
                update quorate.turns set taken_at = 'epoch' where (task, number) in (
                    select name, (select max(number) from quorate.turns where task = name)
                    from unnest('{queues,sessions}'::text[]) name);
                select quorate.renew(2, 0, revision, (quorate.session(2)).number, false, null)
                from (select revision from quorate.head order by bucket desc limit 1) head;
                select quorate.maintain(1, 0, false, '{1}', '{60000}', 0) $$;
            """;

    private int names;

    @BeforeAll
    @AfterAll
    static void dropTheDeadRows() {
        DATABASE.discardSchema();
    }

    @Test
    void costsStayAfter1000Names() {
        assertCostsStay(1_000);
    }

    @Full
    @Test
    void costsStayAfter20000Names() {
        assertCostsStay(20_000);
    }

    private void assertCostsStay(int count) {
        run(ROUTINES + "set enable_seqscan = off; set enable_bitmapscan = off");
        useNames(20);
        Map<String, Long> before = buffers();
        hold("set transaction isolation level repeatable read; select from quorate.head");

        useNames(count);

        Map<String, Long> after = buffers();
        run("reset enable_seqscan; reset enable_bitmapscan");
        assertThat(after)
                .allSatisfy((statement, buffers) -> assertThat(buffers)
                        .as("%s, with %s before and %s after", statement, before, after)
                        .isLessThanOrEqualTo(3 * before.getOrDefault(statement, 0L)));
        assertResult("select pg_temp.maintain() from generate_series(1, 4);" + KEYS, "");
    }

    /** A session takes each name once while session 1 watches it, and then ends. */
    private void useNames(int count) {
        String session = run("select id from quorate.insert_session('shop', 60000, 'news', false)");
        for (int end = names + count; names < end; names += 20) {
            run("select pg_temp.cycle(%s, '/locks/orders/' || i) from generate_series(%d, %d) i;"
                    .formatted(session, names, names + 19));
            if (names % 500 == 0) {
                run("select pg_temp.maintain()");
            }
        }
        run("select quorate.mark_ended(" + session + ", false); select pg_temp.maintain()");
    }

    private Map<String, Long> buffers() {
        String seen = "(select revision from quorate.head order by bucket desc limit 1)";
        Map<String, String> statements = new LinkedHashMap<>();
        statements.put("cycle", "pg_temp.cycle(2, '/locks/orders/new" + names + "')");
        statements.put("commit", "pg_temp.write(2, '{commit,create}', '{\"\",/locks/orders/value}', '{1,0}')");
        statements.put("delete", "pg_temp.write(2, '{commit,delete}', '{\"\",/locks/orders/value}', '{1,-1}')");
        statements.put("read", "quorate.exchange_reads(1, 0, " + seen + ", 0, 0, false, '{read}', '{/a}', '{1}')");
        statements.put("reply", "quorate.exchange_reads(1, 0, " + seen + ", 0, 0, false, '{}', '{}', '{}')");
        statements.put("poll", "quorate.sessions_with_news('{1}', array[" + seen + "])");
        statements.put("renewal", "quorate.renew(1, 0, 0, 0, false, null)");
        statements.put("busy maintenance", "pg_temp.maintain()");
        statements.put("idle maintenance", "pg_temp.maintain()");
        Map<String, Long> buffers = new LinkedHashMap<>();
        statements.forEach((name, statement) -> {
            long start = Long.parseLong(run("begin;" + BUFFERS));
            buffers.put(name, Long.parseLong(run("select " + statement + ";" + BUFFERS)) - start);
            run("commit");
        });
        return buffers;
    }
}
