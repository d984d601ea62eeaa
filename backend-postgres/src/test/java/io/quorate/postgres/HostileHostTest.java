package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.LogicalSubscriber;
import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Three healthy clients move money under one lock, while the server's other users do all that is legal. */
@Full
final class HostileHostTest extends ServerTest {

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private interface Step {
        void run() throws Exception;
    }

    /** A thread that repeats a step until the test ends or the step throws. */
    private record Loop(Future<?> end, AtomicInteger steps, int leastSteps) {
        boolean hasRunEnough() {
            return end.isDone() || steps.get() >= leastSteps;
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Loop> loops = new ArrayList<>();
    private final List<LockLease> kept = new ArrayList<>();
    private volatile boolean isOver;

    @Test
    void noLeaseIsLostAndEachHandOverComes() throws Exception {
        server.administer("alter system set " + LogicalSubscriber.PUBLISHER_SETTING);
        // A commit waits for its commit_delay only if it flushes.
        server.administer("alter system set fsync = on");
        server.stop();
        server.restart();
        server.query("create table accounts (id int primary key, balance bigint);"
                + " insert into accounts select generate_series(0, 2), 1000000");
        Quorate observer = client("observer", backend(server.dataSource()), SESSION_TIMEOUT);
        server.administer("create publication everything for all tables");
        LogicalSubscriber subscriber = own(LogicalSubscriber.start(server, "everything"));
        try {
            for (int i = 0; i < Teller.ACCOUNTS; i++) {
                startTeller("teller " + i);
            }
            startHost();
            awaitRenewals(await(observer.context().session()), 12);
            eventually(() -> loops.stream().allMatch(Loop::hasRunEnough));
        } finally {
            isOver = true;
            threads.shutdown();
        }

        for (Loop loop : loops) {
            loop.end().get();
        }
        assertThat(kept).allMatch(LockLease::isHeld);
        assertThat(server.query("select sum(balance) from accounts")).isEqualTo("3000000");
        subscriber.catchUp();
        String balances = "select array_agg(balance order by id) from accounts";
        assertThat(subscriber.server().query(balances)).isEqualTo(server.query(balances));
    }

    /** The teller keeps the only connection that Quorate leaves in its pool. */
    private void startTeller(String name) throws Exception {
        HikariDataSource pool = own(new HikariDataSource());
        pool.setDataSource(server.dataSource());
        pool.setMaximumPoolSize(3);
        Quorate teller = client(name, backend(pool), SESSION_TIMEOUT);
        kept.add(teller.lock(name).acquire());
        Connection connection = own(pool.getConnection());
        connection.setAutoCommit(false);
        Random random = new Random(kept.size());
        repeat(15, () -> {
            try (LockLease lease = teller.lock("accounts").acquire(LIMIT)) {
                Teller.transfer(connection, lease, PostgresFence.of(teller), random);
            }
        });
    }

    private void startHost() throws SQLException {
        server.administer("create database other owner app");
        server.administer(
                "alter database other set commit_delay = 10000; alter database other set commit_siblings = 0");
        for (int i = 0; i < 8; i++) {
            Connection other = own(PostgresServer.dataSource(server.port(), "other", PostgresServer.USER)
                    .getConnection());
            execute(other, "create table if not exists events (id int)");
            repeat(10, () -> execute(other, "insert into events values (1); notify events"));
        }
        execute(transaction(), "set transaction isolation level repeatable read; select pg_current_xact_id()");
        execute(transaction(), "select pg_current_xact_id(); prepare transaction 'forgotten'");
        repeat(2, () -> {
            ClientPrograms.dump(server);
            server.administer("vacuum full");
        });
    }

    private void repeat(int leastSteps, Step step) {
        AtomicInteger steps = new AtomicInteger();
        Future<?> end = threads.submit(() -> {
            while (!isOver) {
                step.run();
                steps.incrementAndGet();
            }
            return true;
        });
        loops.add(new Loop(end, steps, leastSteps));
    }
}
