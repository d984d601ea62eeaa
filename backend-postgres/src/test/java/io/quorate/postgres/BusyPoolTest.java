package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.CommitResult;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PgBouncer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Pools and poolers without a free connection, and the timeouts of the host. */
@Gate
final class BusyPoolTest extends ServerTest {

    private static final String SESSION = "from quorate.sessions where owner = 'a'";
    private static final String LISTENER = "from pg_stat_activity where query like 'listen %' or query = 'select 1'";

    private final HikariDataSource pool = own(new HikariDataSource());

    private PostgresBackend pooled() {
        pool.setJdbcUrl(server.jdbcUrl());
        pool.setMaximumPoolSize(2);
        pool.setConnectionTimeout(LIMIT.multipliedBy(2).toMillis());
        return backend(pool);
    }

    private static Session open(PostgresBackend backend) {
        return await(backend.open(SessionOptions.builder("a").timeout(TIMEOUT).build()));
    }

    /** Lets threads of the application wait for the pool, and keep whatever they get. */
    private void exhaust() {
        eventually(() -> server.query("select count(*) " + LISTENER).equals("1"));
        for (int i = 0; i < 2; i++) {
            Thread thread = new Thread(() -> {
                try {
                    own(pool.getConnection());
                } catch (SQLException e) {
                    // The test has ended.
                }
            });
            thread.start();
            own(thread::interrupt);
        }
        eventually(() -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 2);
    }

    private static String alertOf(BackendView view) {
        return view.members().get(0).alert().orElse("");
    }

    @Test
    void brokenConnectionInAnExhaustedPoolEndsNoLease() throws Exception {
        PostgresBackend backend = pooled();
        Quorate client = client("a", backend, TIMEOUT);
        LockLease lease = client.lock("a").acquire();
        exhaust();
        client("rival").lock("a").acquireAsync();
        eventually(() -> await(backend.describe()).available());
        assertThat(alertOf(await(backend.describe()))).contains("pool is exhausted");

        server.query("select pg_terminate_backend(pid) " + SESSION);

        awaitRenewals(await(client.context().session()), 7);
        assertThat(lease.isHeld()).isTrue();
        assertThat(alertOf(await(backend.describe()))).contains("pool is exhausted");
    }

    @Test
    void serverErrorReturnsNoConnectionToAnExhaustedPool() {
        Session session = open(pooled());
        exhaust();
        server.query("revoke execute on all routines in schema quorate from app");
        CompletableFuture<CommitResult> write = session.commit(creating("a"));
        eventually(() -> session.state() == SessionState.SUSPENDED);
        String process = server.query("select pid " + SESSION);

        server.query("grant execute on all routines in schema quorate to app");

        await(write);
        assertThat(server.query("select pid " + SESSION)).isEqualTo(process);
    }

    @Test
    void nextSessionInheritsTheConnectionsOfAnExpiredOne() {
        PostgresBackend backend = pooled();
        Session first = open(backend);
        exhaust();
        server.query("call quorate.end_session(" + first.id().value() + ", true, null)");
        eventually(() -> first.state() == SessionState.EXPIRED);

        Session second = open(backend);
        server.query("select pg_terminate_backend(pid) " + SESSION);

        assertThat(await(second.commit(creating("a"))).revision()).isPositive();
    }

    @Test
    void sessionGetsTheFirstFreeConnectionAfterLosingBoth() {
        Session session = open(pooled());
        exhaust();
        server.query("select pg_terminate_backend(pid) from (select pid " + LISTENER + " union select pid " + SESSION
                + ") p");
        eventually(() -> session.state() == SessionState.SUSPENDED);
        eventually(() -> pool.getHikariPoolMXBean().getActiveConnections() == 2);

        pool.setMaximumPoolSize(3);

        assertThat(await(session.commit(creating("a"))).revision()).isPositive();
    }

    @Test
    void fullPoolerIsNamedAndEndsNoLeaseOfADirectClient() throws Exception {
        Assumptions.assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
        PGSimpleDataSource pooler = own(new PgBouncer(server)).dataSource();
        PostgresBackend behind = backend(pooler);
        open(behind);
        Quorate direct = client("direct");
        LockLease lease = direct.lock("a").acquire();
        Connection[] transactions = new Connection[4];
        for (int i = 0; i < transactions.length; i++) {
            transactions[i] = own(pooler.getConnection());
            transactions[i].setAutoCommit(false);
            PostgresFence.of(direct).protect(transactions[i], lease);
        }

        assertThat(alertOf(await(behind.describe()))).contains("PgBouncer");

        awaitRenewals(await(direct.context().session()), 4);
        transactions[0].commit();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    @Full
    void timeoutsOfTheRoleAndEvictionsBreakNoConnection() throws Exception {
        client("first").close();
        server.query("""
                alter function quorate.commit_durably rename to original;
                create function quorate.commit_durably(int) returns text language plpgsql as
                    'begin perform pg_sleep(0.6); return quorate.original($1); end'""");
        for (String name : List.of("statement", "lock", "idle_session", "idle_in_transaction_session")) {
            server.administer("alter role app set " + name + "_timeout = 500");
        }
        PostgresBackend backend = pooled();
        Session session = await(backend.open(
                SessionOptions.builder("a").timeout(Duration.ofSeconds(6)).build()));
        String process = server.queryAsAdministrator("select pid " + SESSION);

        // HikariCP does the same at a connection's maxLifetime.
        pool.getHikariPoolMXBean().softEvictConnections();
        awaitRenewals(session, 2);

        assertThat(server.queryAsAdministrator("select pid " + SESSION)).isEqualTo(process);
    }
}
