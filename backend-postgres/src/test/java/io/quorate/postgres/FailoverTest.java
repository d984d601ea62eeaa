package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.lease.LockLease;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Promotions and restores that lose confirmed writes. Tokens must still rise, and a lock must not have two holders. */
@Gate
final class FailoverTest extends ServerTest {

    /** The server that clients reach through {@link #address}. */
    private volatile PostgresServer primary = server;

    private final TcpProxy address = own(new TcpProxy(() -> primary.port()));

    FailoverTest() throws IOException {}

    private void failOverTo(PostgresServer standby) {
        primary.crash();
        standby.promote();
        primary = standby;
    }

    private static long lastOfSomeTokens(Quorate client) throws InterruptedException {
        long token = 0;
        for (int i = 0; i < 20; i++) {
            try (LockLease lease = client.lock("other").acquire(LIMIT)) {
                token = lease.token();
            }
        }
        return token;
    }

    private PostgresServer laggingStandby() throws InterruptedException {
        client("first").close();
        PostgresServer standby = own(server.startStandby());
        standby.stopReplicating();
        return standby;
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-10 minutes", "10 minutes"})
    void lostGrantIsOverBeforeTheNextOne(String clockOfStandby) throws Exception {
        PostgresServer standby = laggingStandby();
        // The holder never learns of the failover.
        Quorate holder = client("holder", backend(server.dataSource()), TIMEOUT.multipliedBy(2));
        lastOfSomeTokens(holder);
        LockLease lost = holder.lock("a").acquire();

        failOverTo(standby);
        shiftClock(standby, clockOfStandby);
        PostgresBackend backend = backend(through(address));
        Quorate successor = client("successor", backend, TIMEOUT.multipliedBy(2));
        CompletableFuture<LockLease> next = successor.lock("a").acquireAsync();
        CompletableFuture<Boolean> overlaps = next.thenApply(lease -> lost.isHeld());

        assertThat(await(backend.describe()).members().get(0).alert().orElseThrow())
                .contains("writes wait for 8000 ms");
        // One jump of the clock does not end the wait, whichever client comes.
        shiftClock(standby, "1 hour");
        await(session(through(address), TIMEOUT).get(Key.of("x"), Read.LATEST));
        await(session(through(address), TIMEOUT).get(Key.of("x"), Read.LATEST));
        assertThat(await(overlaps)).isFalse();
        assertThat(await(next).token()).isGreaterThan(lost.token());
        assertThat(await(backend.describe()).available()).isTrue();
    }

    @Test
    void watchersStartAheadOfAWriteThatIsHeldBack() throws Exception {
        // The pause after the failover is as long as this timeout, so it outlasts the wait below.
        client("patient", backend(server.dataSource()), Duration.ofMinutes(1)).close();
        failOverTo(laggingStandby());
        Quorate client = client("successor", backend(through(address)), TIMEOUT);

        // On the event loop, so that no reply arrives between the three calls.
        CompletableFuture<CompletableFuture<Void>> started = new CompletableFuture<>();
        await(client.context().session()).eventLoop().execute(() -> {
            started.complete(CompletableFuture.allOf(
                    client.watchGroup("workers").awaitAsync(group -> true), CircuitBreaker.connectAsync(client)));
            var unused = client.joinGroup("workers", Bytes.EMPTY);
        });

        await(await(started));
    }

    @Test
    @Full
    void tokensRiseIfASecondPromotionLosesTheFirstEpoch() throws Exception {
        client("first").close();
        PostgresServer second = own(server.startStandby());
        failOverTo(second);
        PostgresServer third = own(second.startStandby());
        third.stopReplicating();
        long before = lastOfSomeTokens(client("a", second.dataSource()));

        failOverTo(third);

        assertThat(client("b", third.dataSource()).lock("a").acquire(LIMIT).token())
                .isGreaterThan(before);
    }

    @Test
    void sessionWhoseReleaseWasLostExpiresAndFreesItsLock() throws Exception {
        PostgresServer standby = own(server.startStandby());
        Quorate client = client("a", through(address));
        LockLease released = client.lock("a").acquire();
        Session before = await(client.context().session());
        standby.catchUpWith(server);
        standby.stopReplicating();
        await(released.closeAsync());
        // After this flush, the client no longer remembers the release.
        client.commit(creating("value"));

        failOverTo(standby);

        eventually(() -> before.state() == SessionState.EXPIRED);
        assertThat(client.lock("a").acquire(LIMIT).token()).isGreaterThan(released.token());
    }

    @Test
    @Full
    void sessionRepeatsAnUnflushedReleaseOnTheNewPrimary() throws Exception {
        PostgresServer standby = own(server.startStandby());
        PostgresOptions lossless =
                PostgresOptions.builder().losslessFailover(true).build();
        Quorate client = client("a", PostgresBackend.create(through(address), lossless), Duration.ofMinutes(1));
        LockLease released = client.lock("a").acquire();
        Session before = await(client.context().session());
        // The next renewal, whose stamp the standby would lack, is then ten seconds away.
        awaitRenewals(before, 1);
        standby.catchUpWith(server);
        standby.stopReplicating();
        released.close();

        failOverTo(standby);

        assertThat(client.lock("a").acquire(LIMIT).token()).isGreaterThan(released.token());
        assertThat(before.state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void holderWhoseEvictionWasLostCannotPassTheLockOnEarly() throws Exception {
        PostgresServer standby = own(server.startStandby());
        TcpProxy proxy = proxy();
        Quorate evicted = client("evicted", through(proxy));
        evicted.lock("a").acquire();
        SessionId id = await(evicted.context().session()).id();
        standby.catchUpWith(server);
        standby.stopReplicating();
        silence(proxy);
        await(backend(server.dataSource()).endSession(id));
        LockLease lost = client("holder").lock("a").acquire();

        failOverTo(standby);
        PostgresBackend backend = backend(through(address));
        CompletableFuture<Boolean> overlaps =
                client("next", backend, TIMEOUT).lock("a").acquireAsync().thenApply(lease -> lost.isHeld());

        assertThatThrownBy(() -> await(backend.endSession(id))).hasMessageContaining("its entries stay");
        assertThat(await(overlaps)).isFalse();
    }

    @Test
    @Full
    void waiterWhoseExpiryWasLostDoesNotGetTheLock() throws Exception {
        PostgresServer standby = own(server.startStandby());
        Quorate holder = client("holder", backend(server.dataSource()), Duration.ofMinutes(1));
        // With its short timeout, this client soon expires a silent session.
        LockLease first = client("first").lock("a").acquire();
        Quorate waiter = client("waiter", through(address));
        Session session = await(waiter.context().session());
        CompletableFuture<LockLease> waiting = waiter.lock("a").acquireAsync();
        awaitRenewals(session, 2);
        silence(address);
        first.close();
        standby.catchUpWith(server);
        standby.stopReplicating();
        LockLease held = holder.lock("a").acquire(LIMIT);

        failOverTo(standby);
        address.refuse(false);

        eventually(() -> waiting.isDone() || session.state() == SessionState.EXPIRED);
        assertThat(held.isHeld()).isTrue();
        assertThat(waiting).isNotCompleted();
    }

    @Test
    void holderKeepsItsLockIfNothingWasLost() throws Exception {
        PostgresServer standby = own(server.startStandby());
        server.set("synchronous_standby_names", "*");
        Quorate holder = client("holder", backend(through(address)), TIMEOUT.multipliedBy(2));
        LockLease held = holder.lock("a").acquire();

        failOverTo(standby);

        assertThat(holder.lock("b").acquire(LIMIT).token()).isGreaterThan(held.token());
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void cancelledWaitForAMissingStandbyConfirmsNothing() throws Exception {
        PostgresServer standby = own(server.startStandby());
        server.set("synchronous_standby_names", "*");
        server.administer(
                "alter role app set client_min_messages = error; alter role app set synchronous_commit = off");
        Session session = session(server.dataSource(), Duration.ofMinutes(1));
        await(session.commit(creating("before")));
        standby.stop();

        CompletableFuture<CommitResult> write = session.commit(creating("a"));
        awaitWaitEvent("SyncRep");
        server.administer("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'");

        eventually(() -> session.state() == SessionState.SUSPENDED || write.isDone());
        assertThat(write).isNotDone();
        standby.restart();
        assertThat(await(write).revision()).isPositive();
    }

    @Test
    void shortLivedClientsEndTheWaitInTwoSteps() throws Exception {
        session(server.dataSource(), Duration.ofMinutes(1)).close();
        server.query("select quorate.begin_epoch()");
        List<Boolean> available = new ArrayList<>();

        for (String offset : List.of("1 hour", "2 hours")) {
            shiftClock(server, offset);
            await(session(server.dataSource(), TIMEOUT).get(Key.of("x"), Read.LATEST));
            available.add(await(backend(server.dataSource()).describe()).available());
        }

        assertThat(available).containsExactly(false, true);
    }

    @Test
    void survivingClientNoticesARestoredCopyOfTheFiles() throws Exception {
        Quorate client = client("a", through(address));
        PostgresServer backup = own(server.copy());
        long before = lastOfSomeTokens(client);
        LockLease lost = client.lock("a").acquire(LIMIT);

        server.crash();
        backup.restart();
        primary = backup;

        eventually(() -> !lost.isHeld());
        assertThat(client.lock("a").acquire(LIMIT).token())
                .isGreaterThan(before)
                .isGreaterThan(lost.token());
    }

    @Test
    @Full
    void tokensRiseIfOneCopyIsRestoredTwice() throws Exception {
        client("first").close();
        List<PostgresServer> copies = List.of(own(server.copy()), own(server.copy()));
        server.query("select quorate.begin_epoch(), quorate.begin_epoch()");
        long before = lastOfSomeTokens(client("a"));

        for (PostgresServer copy : copies) {
            copy.restart();
            copy.query("select quorate.begin_epoch()");
            Quorate client = client("b", copy.dataSource());
            assertThat(client.lock("a").acquire(LIMIT).token()).isGreaterThan(before);
            before = lastOfSomeTokens(client);
        }
    }

    @Test
    void tokensRiseInACopiedDatabaseAndInANewSchema() throws Exception {
        client("first").close();
        server.administer("postgres", "create database copied template shop");
        long before;
        try (Quorate client = client("a")) {
            before = lastOfSomeTokens(client);
        }

        server.query("drop schema quorate cascade");

        assertThat(client("b").lock("a").acquire().token()).isGreaterThan(before);
        DataSource copied = PostgresServer.dataSource(server.port(), "copied", PostgresServer.USER);
        assertThat(client("c", copied).lock("a").acquire(LIMIT).token()).isGreaterThan(before);
    }
}
