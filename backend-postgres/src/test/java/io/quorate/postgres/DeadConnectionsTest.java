package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alibaba.druid.pool.DruidDataSource;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real pools with their default settings, most of which lend a connection without checking it. */
@Gate
final class DeadConnectionsTest extends ServerTest {

    private static final int POOL_SIZE = 50;

    enum Pool {
        AGROAL,
        C3P0,
        DRUID,
        TOMCAT,
        HIKARI
    }

    private final AtomicInteger borrowed = new AtomicInteger();

    static Stream<Arguments> poolsAndCrashes() {
        return Stream.of(Pool.values()).flatMap(pool -> Stream.of(true, false).map(crash -> Arguments.of(pool, crash)));
    }

    @Full
    @ParameterizedTest
    @MethodSource("poolsAndCrashes")
    void lockSurvivesARestart(Pool kind, boolean crashes) throws Exception {
        DataSource pool = filledPool(kind, server.port(), POOL_SIZE);
        PostgresBackend backend = backend(pool);
        Quorate client = own(Quorate.open(backend));
        LockLease lease = client.lock("orders").acquire();

        restart(crashes);

        // The default session timeout is shorter than the pauses after fifty dead connections would be.
        awaitRenewals(await(client.context().session()), 1);
        assertThat(client.lock("other").tryAcquire(LIMIT)).isPresent();
        assertThat(lease.isHeld()).isTrue();

        lease.close();
        client.close();
        backend.close();
        // The pool has lost none of its places.
        fill(pool, POOL_SIZE);
    }

    @ParameterizedTest
    @MethodSource("poolsAndCrashes")
    void firstRequestAfterARestartGetsAConnection(Pool kind, boolean crashes) throws Exception {
        Connections connections = connections(filledPool(kind, server.port(), 10), DEFAULTS);

        restart(crashes);

        take(connections).close();
    }

    @ParameterizedTest
    @EnumSource
    void poolReplacesABrokenConnectionThatQuorateHasAborted(Pool kind) throws Exception {
        TcpProxy proxy = proxy();
        DataSource pool = filledPool(kind, proxy.port(), 1);
        BorrowedConnection connection = take(connections(pool, DEFAULTS));
        proxy.cut();
        assertThatThrownBy(() -> connection.execute("select 1")).isInstanceOf(SQLException.class);

        connection.abort();

        try (Connection next = pool.getConnection()) {
            execute(next, "select 1");
        }
    }

    /** Such a pool never drops a dead connection, so Quorate must not return one that it has closed itself. */
    @Test
    void agroalWithoutASorterDoesNotLendAnAbortedConnection() throws Exception {
        DataSource pool = own(AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(each ->
                        each.maxSize(1).connectionFactoryConfiguration(factory -> factory.jdbcUrl(server.jdbcUrl())))));

        take(connections(pool, DEFAULTS)).abort();

        try (Connection next = pool.getConnection()) {
            execute(next, "select 1");
        }
    }

    @Test
    void silentNetworkCostsOneTimeout() throws Exception {
        TcpProxy proxy = proxy();
        PostgresOptions options = PostgresOptions.builder()
                .connectionTimeout(Duration.ofSeconds(1))
                .build();
        Connections connections = connections(filledPool(Pool.AGROAL, proxy.port(), 5), options);
        proxy.back().hold(true);

        assertThatThrownBy(() -> take(connections)).isInstanceOf(SQLException.class);

        assertThat(borrowed).hasValue(1);
        proxy.back().hold(false);
    }

    @ParameterizedTest
    @EnumSource
    void poolKeepsItsPlaceAfterASilentTimeout(Pool kind) throws Exception {
        TcpProxy proxy = proxy();
        DataSource pool = filledPool(kind, proxy.port(), 1);
        BorrowedConnection connection = take(connections(pool, DEFAULTS));
        connection.setTimeout(Duration.ofMillis(200));
        proxy.back().hold(true);
        assertThatThrownBy(() -> connection.execute("select 1")).isInstanceOf(SQLException.class);
        proxy.back().hold(false);

        connection.abort();

        try (Connection next = pool.getConnection()) {
            execute(next, "select 1");
        }
    }

    @Test
    void serverThatClosesEachNewConnectionCausesNoLastingStorm() throws Exception {
        TcpProxy proxy = proxy();
        // A login succeeds, but the connection ends before Quorate's first statement.
        DataSource closing = observed(through(proxy), proxy::cut);
        Connections connections = connections(closing, DEFAULTS);
        int requests = 5;

        for (int i = 0; i < requests; i++) {
            assertThatThrownBy(() -> take(connections)).isInstanceOf(SQLException.class);
        }

        assertThat(borrowed).hasValue(Connections.MAX_DEAD_IN_A_ROW + requests);
    }

    @Test
    void eachOutageMayReplaceAWholePool() throws Exception {
        TcpProxy proxy = proxy();
        AtomicInteger toCut = new AtomicInteger();
        Runnable cutSome = () -> {
            if (toCut.getAndDecrement() > 0) {
                proxy.cut();
            }
        };
        Connections connections = connections(observed(through(proxy), cutSome), DEFAULTS);

        for (int outage = 0; outage < 2; outage++) {
            toCut.set(Connections.MAX_DEAD_IN_A_ROW / 2 + 1);
            take(connections).close();
        }
    }

    @Full
    @Test
    void poolerWithoutItsServerCostsOneConnectionForEachRequest() throws Exception {
        assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
        PgBouncer pooler = own(new PgBouncer(server));
        Connections connections = connections(filledPool(Pool.AGROAL, pooler.port(), 5), DEFAULTS);
        server.stop();
        int requests = 3;

        for (int i = 0; i < requests; i++) {
            assertThatThrownBy(() -> take(connections)).isInstanceOf(SQLException.class);
        }

        assertThat(borrowed).hasValue(requests);
    }

    /** Outside a transaction, Micronaut Data's data source lends a connection on which each call throws. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dataSourceThatThrowsIsNamedAndAskedAgain(boolean throwsAtOnce) throws Exception {
        AtomicBoolean lends = new AtomicBoolean();
        ClassLoader loader = getClass().getClassLoader();
        InvocationHandler refusal = (proxy, method, arguments) -> {
            throw new IllegalStateException("no current connection");
        };
        DataSource throwing = (DataSource) Proxy.newProxyInstance(
                loader, new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (lends.get()) {
                        return method.invoke(server.dataSource(), arguments);
                    }
                    return throwsAtOnce || !method.getName().equals("getConnection")
                            ? refusal.invoke(proxy, method, arguments)
                            : Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, refusal);
                });
        Quorate client = own(Quorate.builder().openLazily(backend(throwing)));
        assertThatThrownBy(() -> client.lock("orders").acquire())
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageStartingWith("the data source has thrown IllegalStateException: no current connection");

        lends.set(true);

        eventually(() -> catchThrowable(() -> client.lock("orders").acquire().close()) == null);
    }

    private void restart(boolean crashes) {
        if (crashes) {
            server.crash();
        } else {
            server.stop();
        }
        server.restart();
    }

    private Connections connections(DataSource source, PostgresOptions options) {
        Connections connections =
                new Connections(new Database(observed(source, () -> {}, borrowed), options, System::nanoTime));
        own((AutoCloseable) connections::close);
        return connections;
    }

    private static BorrowedConnection take(Connections connections) throws SQLException {
        return connections.take(Connections.Use.SESSION, LIMIT, () -> true);
    }

    private static DataSource observed(DataSource source, Runnable afterBorrowing) {
        return observed(source, afterBorrowing, new AtomicInteger());
    }

    private static DataSource observed(DataSource source, Runnable afterBorrowing, AtomicInteger calls) {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    try {
                        calls.incrementAndGet();
                        Object connection = method.invoke(source, arguments);
                        afterBorrowing.run();
                        return connection;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    /** Returns a pool that has grown to its full size, as after a busy moment. */
    private DataSource filledPool(Pool kind, int port, int size) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:%d/%s?user=%s"
                .formatted(port, PostgresServer.DATABASE, PostgresServer.USER);
        DataSource pool = pool(kind, url, size);
        fill(pool, size);
        return pool;
    }

    private static void fill(DataSource pool, int size) throws SQLException {
        List<Connection> all = new ArrayList<>();
        while (all.size() < size) {
            all.add(pool.getConnection());
        }
        for (Connection connection : all) {
            connection.close();
        }
    }

    private DataSource pool(Pool kind, String url, int size) throws SQLException {
        return switch (kind) {
            // Quarkus adds this sorter. Without it, Agroal never drops a dead connection.
            case AGROAL ->
                own(AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                        .connectionPoolConfiguration(pool -> pool.maxSize(size)
                                .acquisitionTimeout(Duration.ofSeconds(10))
                                .exceptionSorter(new PostgreSQLExceptionSorter())
                                .connectionFactoryConfiguration(each -> each.jdbcUrl(url)))));
            case C3P0 -> {
                ComboPooledDataSource pool = own(new ComboPooledDataSource());
                pool.setJdbcUrl(url);
                pool.setMinPoolSize(1);
                pool.setInitialPoolSize(1);
                pool.setMaxPoolSize(size);
                pool.setCheckoutTimeout(10_000);
                yield pool;
            }
            case DRUID -> {
                DruidDataSource pool = own(new DruidDataSource());
                pool.setUrl(url);
                pool.setMaxActive(size);
                yield pool;
            }
            case TOMCAT -> {
                var pool = new org.apache.tomcat.jdbc.pool.DataSource();
                own((AutoCloseable) pool::close);
                pool.setDriverClassName(org.postgresql.Driver.class.getName());
                pool.setUrl(url);
                pool.setMaxActive(size);
                yield pool;
            }
            case HIKARI -> {
                HikariDataSource pool = own(new HikariDataSource());
                pool.setJdbcUrl(url);
                pool.setMaximumPoolSize(size);
                yield pool;
            }
        };
    }
}
