package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.breaker.guard.GuardedBackend;
import io.quorate.breaker.guard.GuardedBackendOptions;
import io.quorate.job.Schedule;
import io.quorate.lease.Lease;
import io.quorate.lease.LeaseTask;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import io.quorate.testing.AlteredBackend;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A protected transaction commits before the next holder gets the lease, or not at all. */
final class FenceTest extends ServerTest {

    private final Quorate holder = own(Quorate.builder()
            .ownerName("holder")
            .namespace(Key.of("shop"))
            .sessionTimeout(TIMEOUT)
            .open(backend(server.dataSource())));
    private final PostgresFence fence = PostgresFence.of(holder);

    FenceTest() throws InterruptedException {
        server.query("create table orders (id int)");
    }

    private Quorate rival() throws InterruptedException {
        return own(Quorate.builder()
                .ownerName("rival")
                .namespace(Key.of("shop"))
                .sessionTimeout(TIMEOUT)
                .open(backend(server.dataSource())));
    }

    private Connection protectedInsert(Lease lease) throws SQLException {
        Connection connection = transaction();
        fence.protect(connection, lease);
        execute(connection, "insert into orders values (1)");
        return connection;
    }

    private int orders() {
        return Integer.parseInt(server.query("select count(*) from orders"));
    }

    private void evict(Key key) {
        server.query("select quorate.delete_key('/shop" + key + "')");
    }

    private static void assertIsRefused(Connection connection) {
        assertThatThrownBy(connection::commit).matches(PostgresFence::isRefusal);
    }

    /** Commits under a lease, and is refused after one of its entries is gone. */
    private void assertIsFenced(Lease lease) throws SQLException {
        protectedInsert(lease).commit();
        Connection late = protectedInsert(lease);

        evict(lease.guard()
                .flattened()
                .reduce((first, second) -> second)
                .orElseThrow()
                .key());

        assertIsRefused(late);
        assertThat(orders()).isEqualTo(1);
    }

    @Test
    void lockProtects() throws Exception {
        assertIsFenced(holder.lock("a").acquire());
    }

    @Test
    void fenceHoldsWhileOrdinaryTriggersAreOff() throws Exception {
        // Only a superuser may change this setting.
        server.administer("create function public.as_replica() returns text language sql security definer"
                + " return set_config('session_replication_role', 'replica', true)");
        Lease lease = holder.lock("a").acquire();
        Connection late = transaction();
        execute(late, "select public.as_replica()");
        fence.protect(late, lease);

        evict(lease.guard().key());

        assertIsRefused(late);
    }

    @Test
    void eachPartOfAMultiLockProtects() throws Exception {
        assertIsFenced(holder.multiLock(List.of("a", "b")).acquire());
    }

    /** Hands the first lease of a task to the test, and keeps the task running. */
    private static <L extends Lease> LeaseTask<L> handingOver(CompletableFuture<Lease> lease, CountDownLatch end) {
        return granted -> {
            lease.complete(granted);
            end.await();
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "job", "shard"})
    void leaseOfATaskProtects(String recipe) throws Exception {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        CountDownLatch end = new CountDownLatch(1);
        own(end::countDown);
        switch (recipe) {
            case "leader" -> holder.startElection("a", handingOver(lease, end));
            case "job" -> holder.startJob("a", Schedule.every(Duration.ofSeconds(1)), handingOver(lease, end));
            default ->
                ShardOwner.builder("a", 1)
                        .task(handingOver(lease, end))
                        .build(holder)
                        .start();
        }

        assertIsFenced(await(lease));
    }

    @Test
    void taskThatWasReturnedToItsQueueNoLongerProtects() throws Exception {
        TaskQueue queue = TaskQueue.builder("mails").build(holder);
        queue.put(Bytes.utf8("hello"));
        TaskLease first = queue.take(LIMIT);
        Connection late = protectedInsert(first);

        await(first.releaseAsync());
        TaskLease second = queue.take(LIMIT);

        assertIsRefused(late);
        assertIsFenced(second);
    }

    @Test
    @Gate
    void healthyHolderCommitsAfterALongTransaction() throws Exception {
        Connection connection = protectedInsert(holder.lock("a").acquire());
        CompletableFuture<LockLease> next = rival().lock("a").acquireAsync();

        awaitRenewals(await(holder.context().session()), 18);
        connection.commit();

        assertThat(orders()).isEqualTo(1);
        assertThat(next).isNotDone();
    }

    @Test
    @Gate
    void silentHolderLosesTheLockAtEachIsolationLevel() throws Exception {
        TcpProxy proxy = proxy();
        Quorate silent = client("silent", through(proxy));
        LockLease lease = silent.lock("a").acquire();
        List<Connection> open = new ArrayList<>();
        for (String level : List.of("read committed", "repeatable read", "serializable")) {
            Connection connection = transaction();
            execute(connection, "set transaction isolation level " + level + "; insert into orders values (1)");
            PostgresFence.of(silent).protect(connection, lease);
            open.add(connection);
        }

        silence(proxy);
        client("next").lock("a").acquire(LIMIT);

        assertThat(open)
                .map(connection -> SqlFailures.stateOf(catchThrowable(connection::commit)))
                .containsExactly("QR001", "40001", "40001");
        assertThat(orders()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set constraints all immediate", "prepare transaction 'p'"})
    @Gate
    void nextHolderWaitsForACommitThatWasChecked(String earlyCheck) throws Exception {
        LockLease lease = holder.lock("a").acquire();
        LockLease other = holder.lock("b").acquire();
        // The holder opens this watch after 250 ms. It would otherwise wait behind the blocked release.
        eventually(() -> !server.query("select key from quorate.watches where key like '%/locks/b/%'")
                .isEmpty());
        Quorate rival = rival();
        CompletableFuture<Integer> seenByNext = rival.lock("a").acquireAsync().thenApply(next -> orders());
        Connection connection = protectedInsert(lease);
        execute(connection, earlyCheck);

        lease.close();
        awaitRenewals(await(holder.context().session()), 2);

        // The release waits, but the session lives and sees changes, and other clients continue.
        assertThat(seenByNext).isNotDone();
        assertThat(rival.lock("c").tryAcquire()).isPresent();
        evict(other.guard().key());
        eventually(() -> other.state() == Lease.State.LOST);
        if (earlyCheck.startsWith("prepare")) {
            server.query("commit prepared 'p'");
        } else {
            connection.commit();
        }
        assertThat(await(seenByNext)).isEqualTo(1);
    }

    @Test
    @Gate
    void endedSessionIsRemovedAfterACommitThatWasChecked() throws Exception {
        Connection connection = protectedInsert(holder.lock("a").acquire());
        execute(connection, "set constraints all immediate");
        CompletableFuture<Integer> seenByNext = rival().lock("a").acquireAsync().thenApply(next -> orders());

        SessionId id = await(holder.context().session()).id();
        assertThatThrownBy(() -> await(backend(server.dataSource()).endSession(id)))
                .isInstanceOf(OutcomeUnknownException.class);
        connection.commit();

        assertThat(await(seenByNext)).isEqualTo(1);
    }

    @Test
    void rollbackToAnEarlierSavepointRemovesTheFence() throws Exception {
        LockLease lease = holder.lock("a").acquire();
        Connection connection = transaction();
        Savepoint before = connection.setSavepoint();
        fence.protect(connection, lease);

        connection.rollback(before);
        execute(connection, "insert into orders values (1)");
        await(lease.closeAsync());
        connection.commit();

        assertThat(orders()).isEqualTo(1);
    }

    @Test
    void transactionCannotCommitAfterProtectHasThrown() throws Exception {
        LockLease released = holder.lock("a").acquire();
        released.close();
        LockLease foreign = client("other namespace").lock("a").acquire();

        for (Lease lease : List.of(released, foreign)) {
            Connection connection = transaction();
            execute(connection, "insert into orders values (1)");
            assertThatThrownBy(() -> fence.protect(connection, lease)).isInstanceOf(OwnershipLostException.class);
            connection.commit();
        }

        assertThat(orders()).isZero();
    }

    @Test
    void idleTimeoutFreesTheRowsOfAFrozenHolder() throws Exception {
        Connection frozen = transaction();
        execute(frozen, "lock table orders");

        fence.withIdleTimeout(Duration.ofMillis(100))
                .protect(frozen, holder.lock("a").acquire());

        assertThat(orders()).isZero();
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }

    /** The copy has another identity, as the database has after a {@code pg_upgrade}. */
    @Test
    @Gate
    void fenceFollowsItsSessionIntoACopyOfTheDatabase() throws Exception {
        server.administer("postgres", "alter database shop allow_connections false");
        server.administer("postgres", "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'shop'");
        server.administer("postgres", "alter database shop rename to former");
        server.administer("postgres", "create database shop template former owner app");

        assertIsFenced(holder.lock("a").acquire(LIMIT));
    }

    @Test
    void unfitConnectionIsRefused() throws Exception {
        LockLease lease = holder.lock("a").acquire();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fence.protect(own(server.dataSource().getConnection()), lease))
                .withMessageContaining("setAutoCommit(false)");

        server.administer("create database second owner app");
        DataSource second = PostgresServer.dataSource(server.port(), "second", PostgresServer.USER);
        Connection elsewhere = own(second.getConnection());
        elsewhere.setAutoCommit(false);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fence.protect(elsewhere, lease))
                .withMessageContaining("another database");

        elsewhere.rollback();
        client("creates the schema there", second);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fence.protect(elsewhere, lease))
                .withMessageContaining("another database");
    }

    @Test
    void fenceFindsItsBackendBehindAWrapperAndRefusesOthers() throws Exception {
        Quorate wrapped = client(
                "wrapped",
                GuardedBackend.around(
                        backend(server.dataSource()),
                        GuardedBackendOptions.builder().build()),
                TIMEOUT);
        PostgresFence.of(wrapped).protect(transaction(), wrapped.lock("a").acquire());

        Backend opaque = AlteredBackend.intercepting(
                backend(server.dataSource()),
                (target, method, arguments, call) -> method.equals("unwrap") ? Optional.empty() : call.get());
        Quorate other = client("other", opaque, TIMEOUT);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PostgresFence.of(other))
                .withMessageContaining("token");
    }

    @Test
    void fenceWorksBehindAPooler() throws Exception {
        Assumptions.assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
        PGSimpleDataSource pooled = own(new PgBouncer(server)).dataSource();
        pooled.setPrepareThreshold(0);
        Quorate client = client("pooled", pooled);
        LockLease lease = client.lock("a").acquire();
        Connection connection = own(pooled.getConnection());
        connection.setAutoCommit(false);

        PostgresFence.of(client).protect(connection, lease);
        connection.commit();
        PostgresFence.of(client).protect(connection, lease);
        await(lease.closeAsync());

        assertIsRefused(connection);
    }

    @Test
    @Gate
    void standbyServesNeitherAFenceNorAnExchange() throws Exception {
        PostgresServer standby = own(server.startStandby());
        Quorate client = client("after the restart");
        LockLease lease = client.lock("a").acquire();
        Connection connection = own(standby.dataSource().getConnection());
        connection.setAutoCommit(false);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> PostgresFence.of(client).protect(connection, lease))
                .withMessageContaining("use the primary");
        assertThatThrownBy(() -> standby.query("select quorate.exchange_writes(1, 0, 0, 1, false, 1, null, '{}', '{}',"
                        + " '{}', '{}', '{}', '{}')"))
                .matches(failure -> SqlFailures.stateOf(failure).equals(SqlFailures.STANDBY));
    }
}
