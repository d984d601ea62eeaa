package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.pool.DruidPooledConnection;
import com.alibaba.druid.wall.WallConfig;
import com.alibaba.druid.wall.WallFilter;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** The backend and the fence keep their promises with each setting of the driver, and behind a pool's SQL filter. */
@Gate
final class ConnectionSettingsTest extends ServerTest {

    /** These decide whether there is a connection that can write at all. */
    private static final Set<String> LOGIN = Set.of(
            "sslmode", "requireAuth", "sslNegotiation", "gssEncMode", "channelBinding", "targetServerType", "readOnly");

    ConnectionSettingsTest() {
        server.query("create table orders (id int)");
    }

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> promisesHoldWithTheSettingsThatOnceFailed() {
        return casesFor(Stream.of("autosave=always", "prepareThreshold=-1"));
    }

    @Full
    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> promisesHoldWithEachSettingOfTheDriver() {
        Stream<String> choices = Stream.of(PGProperty.values())
                .filter(property -> !LOGIN.contains(property.getName()))
                .flatMap(property -> otherValues(property).map(value -> property.getName() + "=" + value));
        Stream<String> numbers = Stream.of(
                "prepareThreshold=-1",
                "prepareThreshold=0",
                "prepareThreshold=1",
                "preparedStatementCacheQueries=0",
                "defaultRowFetchSize=1",
                "currentSchema=public");
        return casesFor(Stream.concat(choices, numbers)
                .flatMap(setting -> setting.startsWith("autosave=")
                        ? Stream.of(setting, setting + "&cleanupSavepoints=true")
                        : Stream.of(setting, setting + "&autosave=always")));
    }

    private static Stream<String> otherValues(PGProperty property) {
        String usual = String.valueOf(property.getDefaultValue());
        String[] choices = usual.matches("true|false") ? new String[] {"true", "false"} : property.getChoices();
        return Stream.ofNullable(choices).flatMap(Stream::of).filter(value -> !value.equals(usual));
    }

    private Stream<DynamicTest> casesFor(Stream<String> settings) {
        return settings.map(setting -> dynamicTest(setting, () -> {
            try (HikariDataSource pool = new HikariDataSource()) {
                pool.setJdbcUrl(server.jdbcUrl() + "&" + setting);
                pool.setMinimumIdle(0);
                assertPromisesHold(pool);
            } catch (Exception | AssertionError e) {
                throw new AssertionError(setting + ": " + e, e);
            }
        }));
    }

    @Test
    void promisesHoldBehindDruidsWall() throws Exception {
        DruidDataSource pool = druid();
        pool.setFilters("stat,wall");

        assertPromisesHold(pool);

        assertThat(pool.getWallStatMap()).containsEntry("violationCount", 0L);
        try (Connection connection = pool.getConnection()) {
            assertThatThrownBy(() -> execute(connection, "select 1; select 2")).hasMessageContaining("injection");
        }
    }

    @Test
    void druidDropsTheBrokenConnectionsOfTheBackend() throws Exception {
        DruidDataSource pool = druid();
        pool.setFilters("wall");
        Quorate client = client("holder", pool);

        for (int i = 0; i < 3; i++) {
            server.administer("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'app'");
            client.lock("lock" + i).acquire(LIMIT);
        }
    }

    @Test
    void readOnlyConnectionIsRefused() {
        PGSimpleDataSource source = server.dataSource();
        source.setReadOnly(true);
        source.setReadOnlyMode("always");

        assertThatThrownBy(() -> session(source, TIMEOUT)).hasMessageContaining("read-only");
    }

    @Test
    void poolThatHidesTheDriverIsRefused() throws Exception {
        WallFilter wall = new WallFilter();
        wall.setConfig(new WallConfig());
        wall.getConfig().setWrapAllow(false);
        DruidDataSource pool = druid();
        pool.setProxyFilters(List.of(wall));
        Quorate direct = client("direct");

        assertThatThrownBy(() -> session(pool, TIMEOUT))
                .hasMessageContainingAll("wrapAllow", "a wrapper", "a second copy of the driver", "URI")
                .hasMessageNotContaining("needs PostgreSQL");
        assertThatThrownBy(() -> PostgresFence.of(direct)
                        .protect(own(pool.getConnection()), direct.lock("a").acquire()))
                .hasMessageContaining("wrapAllow");
        LockLease lease = direct.lock("b").acquire();
        Connection hidden = own(pool.getConnection());
        assertThat(PostgresFence.of(direct).protectIfSameDatabase(hidden, lease))
                .isFalse();
        lease.close();
        assertThatThrownBy(() -> PostgresFence.of(direct).protectIfSameDatabase(hidden, lease))
                .isInstanceOf(OwnershipLostException.class);

        wall.getConfig().setWrapAllow(true);
        wall.getConfig().setMetadataAllow(false);
        assertPromisesHold(pool);
    }

    /** With {@code removeAbandoned}, Druid closes the borrower's handle and lends the same socket again. */
    @Test
    void connectionThatThePoolHasReclaimedIsNotUsed() throws Exception {
        DruidDataSource pool = druid();
        pool.setRemoveAbandoned(true);
        try (BorrowedConnection borrowed = BorrowedConnection.from(
                pool.getConnection(), LIMIT, new ScheduledThreadPoolExecutor(1, task -> null))) {
            for (DruidPooledConnection lent : pool.getActiveConnections()) {
                lent.close();
            }

            assertThatThrownBy(() -> borrowed.execute("select 1")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> borrowed.prepare("select 1")).isInstanceOf(SQLException.class);
        }
    }

    /** HikariCP rolls a returned connection back only if it has seen a statement. */
    @Test
    void poolRollsBackATransactionThatOnlyProtectHasUsed() throws Exception {
        HikariDataSource pool = own(new HikariDataSource());
        pool.setJdbcUrl(server.jdbcUrl());
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(1);
        Quorate client = client("holder");
        LockLease lease = client.lock("a").acquire();

        for (int i = 0; i < 2; i++) {
            try (Connection connection = pool.getConnection()) {
                assertThat(catchThrowable(() -> PostgresFence.of(client).protect(connection, lease)) == null)
                        .isEqualTo(lease.isHeld());
            }
            await(lease.closeAsync());
            try (Connection next = pool.getConnection()) {
                execute(next, "insert into orders values (1)");
                next.commit();
            }
        }

        assertThat(server.query("select count(*) from orders")).isEqualTo("2");
    }

    private DruidDataSource druid() {
        DruidDataSource pool = own(new DruidDataSource());
        pool.setUrl(server.jdbcUrl());
        pool.setValidationQuery("select 1");
        return pool;
    }

    private void assertPromisesHold(DataSource pool) throws Exception {
        server.query("drop schema if exists quorate cascade; delete from orders");
        try (Backend backend = PostgresBackend.create(pool);
                Quorate client = Quorate.open(backend);
                Connection connection = pool.getConnection()) {
            Bytes value = Bytes.of(new byte[] {0, '\'', '\\', '"', -1});
            await(await(client.context().session())
                    .commit(Commit.builder().create(Key.of("value"), value).build()));
            assertThat(server.query("select encode(value, 'hex') from quorate.entries where key like '%/value'"))
                    .isEqualTo("00275c22ff");
            LockLease released = client.lock("a").acquire();
            CompletableFuture<LockLease> next = client.lock("a").acquireAsync();
            released.close();
            LockLease held = await(next);
            assertThat(await(backend.sessions())).hasSize(1);

            connection.setAutoCommit(false);
            Object autosave = connection.unwrap(PGConnection.class).getAutosave();
            PostgresFence fence = PostgresFence.of(client).withIdleTimeout(LIMIT);
            assertLaterLossStopsTheCommit(connection, fence, client.lock("b").acquire());
            assertFailureStopsTheCommit(connection, fence, released);
            // Only the server knows that this lease does not fit.
            try (Quorate other = Quorate.builder().namespace(Key.of("other")).open(backend)) {
                assertFailureStopsTheCommit(connection, fence, other.lock("a").acquire());
            }

            // The driver prepares a statement on the server at its fifth use.
            for (int i = 0; i < 6; i++) {
                assertThat(fence.protectIfSameDatabase(connection, held)).isTrue();
                execute(connection, "insert into orders values (1)");
                connection.commit();
            }
            assertThat(server.query("select count(*) from orders")).isEqualTo("6");
            assertThat(connection.unwrap(PGConnection.class).getAutosave()).isEqualTo(autosave);
        }
    }

    private void assertLaterLossStopsTheCommit(Connection connection, PostgresFence fence, LockLease lease)
            throws SQLException {
        fence.protect(connection, lease);
        // The driver sets no savepoint for a copy, so the next statement returns to an earlier one.
        assertThatThrownBy(() -> connection
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn("copy orders from stdin", new StringReader("no number")))
                .isInstanceOf(SQLException.class);
        await(lease.closeAsync());

        assertCannotCommit(connection);
    }

    private void assertFailureStopsTheCommit(Connection connection, PostgresFence fence, Lease lease)
            throws SQLException {
        execute(connection, "insert into orders values (1)");
        execute(connection, "insert into orders values (2)");
        assertThatThrownBy(() -> fence.protect(connection, lease)).isInstanceOf(OwnershipLostException.class);

        assertCannotCommit(connection);
    }

    /** Acts as a caller that ignores each exception. */
    private void assertCannotCommit(Connection connection) {
        for (int i = 0; i < 3; i++) {
            Throwable unused = catchThrowable(() -> execute(connection, "insert into orders values (3)"));
        }
        Throwable refusal = catchThrowable(connection::commit);

        assertThat(server.query("select count(*) from orders"))
                .as("rows after a commit that threw %s", refusal)
                .isEqualTo("0");
    }
}
