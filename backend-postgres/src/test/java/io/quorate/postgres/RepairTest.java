package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Gate;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.PostgresServer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other tools empty, copy or restore the tables. */
@Gate
final class RepairTest extends ServerTest {

    private static final String TRUNCATE =
            "truncate quorate.head, quorate.changes, quorate.entries, quorate.sessions, quorate.watches";

    private void forEachTable(String statement) {
        server.query("select string_agg(tablename, E'\\n' order by tablename)"
                        + " from pg_tables where schemaname = 'quorate'")
                .lines()
                .forEach(table -> server.administer(statement.replace("@", "quorate." + table)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TRUNCATE,
                "truncate @ restart identity cascade",
                "set search_path = pg_catalog, pg_temp; truncate @",
                "set session_replication_role = replica; delete from @"
            })
    void emptyingAllTablesRemovesValuesAndKeepsLeases(String statement) throws Exception {
        LockLease lease = client("a").lock("a").acquire();
        Session session = session(server.dataSource(), TIMEOUT);
        await(session.commit(creating("value")));
        BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
        session.watch(Key.of("value"), Watch.Scope.ENTRY, batches::add);
        batches.take();

        forEachTable(statement);

        assertThat(await(backend(server.dataSource()).describe()).available()).isTrue();
        eventually(() -> !batches.isEmpty());
        await(session.commit(creating("value")));
        Quorate other = client("b");
        assertThat(other.lock("a").tryAcquire()).isEmpty();
        assertThat(lease.isHeld()).isTrue();
        lease.close();
        assertThat(other.lock("a").acquire().token()).isGreaterThan(lease.token());
    }

    @ParameterizedTest
    @ValueSource(strings = {TRUNCATE, "truncate @", "delete from @"})
    void handOversContinueWhileTablesAreEmptied(String statement) throws Exception {
        try (Contest contest = new Contest()) {
            contest.add(client("a"));
            contest.add(client("b"));

            forEachTable(statement);

            contest.awaitHandOvers();
        }
    }

    @Test
    void truncationWithoutTriggersWaitsForASilentHolder() throws Exception {
        var proxy = proxy();
        LockLease lease = client("a", through(proxy)).lock("a").acquire();
        Quorate running = client("b");
        LockLease other = running.lock("b").acquire();
        forEachTable("alter table @ disable trigger all");
        silence(proxy);

        server.query(TRUNCATE);

        eventually(() -> !other.isHeld());
        assertThat(running.lock("a").acquire().token()).isGreaterThan(other.token());
        assertThat(lease.isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--no-owner", "--disable-triggers"})
    @EnabledIf(value = "io.quorate.support.postgres.ClientPrograms#areInstalled", disabledReason = "no pg_dump")
    void copyWithoutRowsServesAtOnceAndTakesLateRows(String option) throws Exception {
        long token = client("a").lock("a").acquire().token();
        PostgresServer copy = newCopy();
        restore(copy, "--schema-only");
        assertThat(await(backend(copy.dataSource()).describe()).available()).isTrue();

        try (Quorate early = client("b", copy.dataSource())) {
            assertThat(copy.query("select quarantined from quorate.head")).isEqualTo("f");
            assertThat(early.lock("a").acquire().token()).isGreaterThan(token);
        }
        copy.query("delete from quorate.entries");
        restore(copy, "--data-only", option);
        client("c", copy.dataSource());

        assertThat(copy.query("select array_agg(epoch) from quorate.head")).isEqualTo("{1}");
    }

    @Test
    @EnabledIf(value = "io.quorate.support.postgres.ClientPrograms#areInstalled", disabledReason = "no pg_dump")
    void restoreInProgressIsLeftAlone() throws Exception {
        client("a").close();
        PostgresServer copy = newCopy();
        for (String section : List.of("pre-data", "data")) {
            restore(copy, "--section=" + section);
            assertThatThrownBy(() -> client("b", copy.dataSource())).hasMessageContaining("end of its restore");
        }
        restore(copy, "--section=post-data");

        client("b", copy.dataSource());

        assertThat(copy.query("select array_agg(epoch) from quorate.head")).isEqualTo("{1}");
    }

    /** Creates the database again, because all test servers are copies of the same files. */
    private PostgresServer newCopy() {
        PostgresServer copy = own(PostgresServer.start());
        copy.administer("postgres", "drop database shop");
        copy.administer("postgres", "create database shop owner app");
        return copy;
    }

    private void restore(PostgresServer copy, String... options) {
        ClientPrograms.psql(copy, "postgres", ClientPrograms.dump(server, options));
    }
}
