package io.quorate.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.StoreConnection;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.LogWriter;
import io.quorate.testing.AlteredBackend;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows on a real server which flushes {@code flushLocks=false} saves, and what a crash then costs. */
@Gate
final class UnflushedLocksTest extends ServerTest {

    /** A pause for this session timeout outlasts {@link #LIMIT}. */
    private static final Duration LONG = Duration.ofMinutes(1);

    /** The exchanges that have flushed. Guarded by itself. */
    private final List<Exchange> flushes = new ArrayList<>();

    private static PostgresBackend backend(DataSource source, boolean flushLocks) {
        return PostgresBackend.create(
                source, PostgresOptions.builder().flushLocks(flushLocks).build());
    }

    @Test
    void leaseThatACrashHasLostIsOverBeforeTheNextGrant() throws Exception {
        LockLease lost = loseLease();
        // This client's own timeout and options would not make it wait.
        PostgresOptions lossless =
                PostgresOptions.builder().losslessFailover(true).build();
        Quorate rival = client("rival", PostgresBackend.create(server.dataSource(), lossless), TIMEOUT.dividedBy(2));

        LockLease next = rival.lock("a").acquire(LIMIT);

        assertThat(lost.isHeld()).as("the lost lease is still held").isFalse();
        assertThat(next.token()).isGreaterThan(lost.token());
    }

    @Test
    @Full
    void secondCrashDoesNotEndThePause() throws Exception {
        LockLease lost = loseLease();
        Quorate rival = client("rival", backend(server.dataSource(), false), TIMEOUT.dividedBy(2));

        server.crash();
        server.restart();
        LockLease next = rival.lock("a").acquire(LIMIT);

        assertThat(lost.isHeld()).as("the lost lease is still held").isFalse();
        assertThat(next.token()).isGreaterThan(lost.token());
    }

    /** Returns a lease whose ticket the server has lost in a crash. Its holder never learns of the loss. */
    private LockLease loseLease() throws Exception {
        // A renewal between the grant and the crash saves the ticket. That is rare, and the test then starts again.
        for (int attempt = 0; attempt < 5; attempt++) {
            TcpProxy proxy = proxy();
            Quorate holder = client("holder", backend(through(proxy), false), TIMEOUT);
            LogWriter writer = own(server.logWriter());
            writer.suspend();
            for (int i = 0; i < 5; i++) {
                holder.lock("other").acquire(LIMIT).close();
            }
            awaitRenewals(await(holder.context().session()), 1);
            LockLease lease = holder.lock("a").acquire(LIMIT);
            silence(proxy);
            assertThat(hasTicket(lease)).isTrue();
            writer.kill();
            writer.awaitRecovery();
            if (!hasTicket(lease)) {
                return lease;
            }
        }
        throw new AssertionError("no crash has lost the ticket");
    }

    private boolean hasTicket(LockLease lease) {
        return !server.query("select key from quorate.entries where owner is not null and created = " + lease.token())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void evictedHolderCannotCommitAfterACrash(TicketRemoval removal) throws Exception {
        TcpProxy proxy = proxy();
        Quorate holder = client("holder", backend(through(proxy), true), LONG);
        TcpProxy waiterProxy = proxy();
        Quorate waiter = client("waiter", backend(through(waiterProxy), false), LONG);
        PostgresFence fence = PostgresFence.of(holder);
        LockLease evicted = holder.lock("a").acquire();
        CompletableFuture<LockLease> next = waiter.lock("a").acquireAsync();
        eventually(() -> watchers() == 2);
        TicketRemoval.openOperatorSession(server, 60_000);
        LogWriter writer = own(server.logWriter());
        writer.suspend();
        silence(proxy);

        removal.remove(server, evicted);
        await(next);
        silence(waiterProxy);
        writer.kill();
        writer.awaitRecovery();

        Connection transaction = transaction();
        assertThatThrownBy(() -> {
                    fence.protect(transaction, evicted);
                    transaction.commit();
                })
                .isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void cleanRestartDoesNotPause() throws Exception {
        LockLease held = client("holder", backend(server.dataSource(), false), LONG)
                .lock("a")
                .acquire();

        server.stop();
        server.restart();

        assertServesWithoutPause(held);
    }

    @Test
    void crashDoesNotPauseIfAllClientsFlush() throws Exception {
        Quorate holder = client("holder", backend(server.dataSource(), true), LONG);
        LogWriter writer = own(server.logWriter());
        writer.suspend();
        LockLease held = holder.lock("a").acquire();

        writer.kill();
        writer.awaitRecovery();

        assertServesWithoutPause(held);
    }

    private void assertServesWithoutPause(LockLease held) throws InterruptedException {
        String epoch = server.query("select max(epoch) from quorate.head");
        Quorate rival = client("rival", backend(server.dataSource(), false), LONG);

        assertThat(rival.lock("b").acquire(LIMIT).token()).isGreaterThan(held.token());
        assertThat(rival.lock("a").tryAcquire()).isEmpty();
        assertThat(held.isHeld()).isTrue();
        assertThat(server.query("select max(epoch) from quorate.head")).isEqualTo(epoch);
    }

    /** Only a flushed exchange extends a lease, and those of a busy client must not crowd it out. */
    @Test
    void clientThatLocksWithoutABreakKeepsItsOtherLeases() throws Exception {
        Quorate client = client("busy", backend(server.dataSource(), false), TIMEOUT);
        Session session = await(client.context().session());
        LockLease held = client.lock("a").acquire();
        CompletableFuture<LockLease> rival = client("rival").lock("a").acquireAsync();
        long goalNanos = session.provenUntilNanos() + TIMEOUT.toNanos();

        while (session.provenUntilNanos() - goalNanos < 0 && held.isHeld()) {
            client.lock("b").acquire(LIMIT).close();
        }

        assertThat(held.isHeld()).isTrue();
        assertThat(rival).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void locksFlushOnlyWithFlushLocksAndValuesAlways(boolean flushLocks) throws Exception {
        server.set("autovacuum", "off");
        Quorate first = client("first", countingFlushes(flushLocks), LONG);
        Quorate second = client("second", countingFlushes(flushLocks), LONG);
        own(server.logWriter()).suspend();
        // A new client reads some entries in the background.
        first.commit(creating("first"));
        second.commit(creating("second"));
        assertFlushed(true, "the first writes");

        await(first.lock("a").acquire().closeAsync());
        assertFlushed(flushLocks, "acquire");

        LockLease held = first.lock("b").tryAcquire().orElseThrow();
        assertFlushed(flushLocks, "tryAcquire of a free lock");

        eventually(() -> watchers() == 1);
        assertThat(second.lock("b").tryAcquire()).isEmpty();
        assertFlushed(flushLocks, "a long hold, and tryAcquire of a held lock");

        CompletableFuture<LockLease> next = second.lock("b").acquireAsync();
        eventually(() -> watchers() == 2);
        await(held.closeAsync());
        await(await(next).closeAsync());
        assertFlushed(flushLocks, "a hand-over");

        first.commit(creating("value"));
        assertFlushed(true, "a write of a value");
    }

    private int watchers() {
        return Integer.parseInt(
                server.query("select count(distinct session) from quorate.watches where key like '/locks/%'"));
    }

    private void assertFlushed(boolean expected, String operation) {
        synchronized (flushes) {
            if (expected) {
                assertThat(flushes).as("the flushes of %s", operation).isNotEmpty();
            } else {
                // The periodic maintenance always flushes.
                assertThat(flushes).as("the flushes of %s", operation).allMatch(Exchange::maintenance);
            }
            flushes.clear();
        }
    }

    /** Records the exchanges during which the flushed part of the log grows. */
    private Backend countingFlushes(boolean flushLocks) throws Exception {
        Connection probe = own(server.dataSource().getConnection());
        PostgresBackend backend = own(backend(server.dataSource(), flushLocks));
        UnaryOperator<StoreConnection> wrapper = connection -> (StoreConnection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StoreConnection.class}, counting(connection, probe));
        return AlteredBackend.intercepting(
                backend,
                (target, method, arguments, call) -> method.equals("open")
                        ? backend.open((SessionOptions) requireNonNull(arguments.get(0)), wrapper)
                        : call.get());
    }

    private InvocationHandler counting(StoreConnection connection, Connection probe) {
        return (proxy, method, arguments) -> {
            if (!method.getName().equals("exchange")) {
                return method.invoke(connection, arguments);
            }
            Exchange exchange = (Exchange) arguments[0];
            // One exchange at a time, so that each flush has one cause.
            synchronized (flushes) {
                String before = SharedDatabase.run(probe, "select pg_current_wal_flush_lsn()");
                Exchange.Reply reply = connection.exchange(exchange);
                String after = SharedDatabase.run(probe, "select pg_current_wal_flush_lsn()");
                if (!after.equals(before)) {
                    flushes.add(exchange);
                }
                return reply;
            }
        };
    }
}
