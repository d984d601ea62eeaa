package io.quorate.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.StoreConnection;
import io.quorate.suite.testing.LockCycles;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.testing.AlteredBackend;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server's work for a lock cycle, counted instead of timed. */
@Gate
final class CostTest extends ServerTest {

    private static final int CYCLES = 300;
    private static final Key QUEUE = Key.of("queue");

    private record Cost(int roundTrips, long rows) {}

    @Test
    void cycleTakesThreeTransactionIds() {
        cycles(1);
        long before = number("pg_current_xact_id()");

        cycles(CYCLES);

        assertThat((number("pg_current_xact_id()") - before) / CYCLES).isEqualTo(3);
    }

    /** A handover enqueues, watches the ticket ahead, fetches the news of its removal, and dequeues. */
    @ParameterizedTest
    @CsvSource({"1, 0, 2, 6", "1, 25, 2, 6", "16, 25, 4, 12"})
    void cycleTakesTheseRoundTripsAndRows(int clients, int workMillis, int roundTrips, int rows)
            throws InterruptedException {
        AtomicInteger exchanges = new AtomicInteger();
        LockCycles cycles = new LockCycles();
        for (int i = 0; i < clients; i++) {
            cycles.add(client("client-" + i, cycles.recording(counting(exchanges)), Duration.ofMinutes(1)));
        }
        countWrittenRows();
        List<Cost> costs = new ArrayList<>();

        for (int i = 0; i < 32; i++) {
            number("setval('written_rows', 0)");
            exchanges.set(0);
            cycles.cycle(Duration.ofMillis(workMillis));
            costs.add(new Cost(exchanges.get(), number("last_value from written_rows")));
        }

        // The first cycles differ, and so do those that coincide with the periodic renewal of a session.
        Cost usual = Collections.max(costs, Comparator.comparingInt(cost -> Collections.frequency(costs, cost)));
        assertThat(usual).as("the most frequent of %s", costs).isEqualTo(new Cost(roundTrips, rows));
    }

    private Backend counting(AtomicInteger exchanges) {
        PostgresBackend backend = backend(server.dataSource());
        UnaryOperator<StoreConnection> wrapper = connection -> (StoreConnection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StoreConnection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("exchange")) {
                        exchanges.incrementAndGet();
                    }
                    return method.invoke(connection, arguments);
                });
        return AlteredBackend.intercepting(
                backend,
                (target, method, arguments, call) -> method.equals("open")
                        ? backend.open((SessionOptions) requireNonNull(arguments.get(0)), wrapper)
                        : call.get());
    }

    private void countWrittenRows() {
        server.query("""
                create sequence written_rows minvalue 0;
                create function count_row() returns trigger language plpgsql
                as $$ begin perform nextval('public.written_rows'); return null; end $$""");
        for (String table : List.of("head", "sessions", "entries", "watches", "changes")) {
            // The maintenance deletes the changes later.
            String events = table.equals("changes") ? "insert" : "insert or update or delete";
            server.query("create trigger counted after " + events + " on quorate." + table
                    + " for each row execute function count_row()");
        }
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
