package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.Session;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** The server's work for a lock cycle, counted instead of timed. */
@Gate
final class CostTest extends ServerTest {

    private static final int CYCLES = 300;
    private static final Key QUEUE = Key.of("queue");

    @Test
    void cycleTakesFourTransactionIds() {
        cycles(1);
        long before = number("pg_current_xact_id()");

        cycles(CYCLES);

        assertThat((number("pg_current_xact_id()") - before) / CYCLES).isEqualTo(4);
    }

    @Test
    @Full
    void cyclesReadNoMorePagesAsASnapshotAges() throws SQLException {
        // A permanent queue, because a new one begins without dead tickets anyway.
        try (Session session = session(server.dataSource(), LIMIT)) {
            await(session.commit(creating("queue")));
        }
        execute(transaction(), "select pg_current_xact_id()");
        cycles(CYCLES);
        long early = pagesOfCycles();

        cycles(5 * CYCLES);

        assertThat(pagesOfCycles()).isLessThan(early * 3 / 2);
    }

    private long pagesOfCycles() {
        long before = pages();
        cycles(CYCLES);
        return pages() - before;
    }

    /** A process reports its statistics when it ends. */
    private long pages() {
        eventually(() -> number("count(*) from pg_stat_activity where state = 'idle'") == 0);
        return number("sum(heap_blks_hit + idx_blks_hit) from pg_statio_user_tables");
    }

    private void cycles(int count) {
        try (Session session = session(server.dataSource(), LIMIT)) {
            for (int i = 0; i < count; i++) {
                session.enqueue(QUEUE, "lock", null)
                        .thenCompose(session::dequeue)
                        .join();
            }
        }
    }

    private long number(String expression) {
        return Long.parseLong(server.query("select " + expression));
    }
}
