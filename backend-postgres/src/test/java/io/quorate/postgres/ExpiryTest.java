package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions end by the clients' monotonic clocks, whatever the server's clock does. */
@Gate
final class ExpiryTest extends ServerTest {

    @Test
    void jumpsOfTheClockEndNoHealthySession() throws Exception {
        LockLease held = client("holder").lock("a").acquire();
        Quorate waiter = client("waiter");
        CompletableFuture<LockLease> waiting = waiter.lock("a").acquireAsync();
        awaitRenewals(await(waiter.context().session()), 7);

        for (String offset : List.of("10 minutes", "-10 minutes", "0", "1 day")) {
            shiftClock(server, offset);
            // A client that has just connected has no stamps to go by.
            assertThat(client("newcomer").lock("a").tryAcquire()).isEmpty();
            awaitRenewals(await(waiter.context().session()), 2);
        }

        assertThat(waiting).isNotDone();
        assertThat(held.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10 minutes", "-10 minutes"})
    void silentHolderLosesItsLockOnlyAfterItsProof(String offset) throws Exception {
        TcpProxy proxy = proxy();
        LockLease held = client("holder", through(proxy)).lock("a").acquire();
        // Its own timeout is shorter than that of the holder.
        Quorate waiter = client("waiter", backend(server.dataSource()), TIMEOUT.dividedBy(2));
        CompletableFuture<Boolean> overlaps = waiter.lock("a").acquireAsync().thenApply(next -> held.isHeld());
        awaitRenewals(await(waiter.context().session()), 7);

        silence(proxy);
        shiftClock(server, offset);

        assertThat(await(overlaps)).isFalse();
    }

    /** Returns whether a program that ends at once gets the lock. */
    private boolean shortLivedClientAcquires() throws InterruptedException {
        try (Quorate client = client("cron", backend(server.dataSource()), Duration.ofMinutes(1))) {
            return client.lock("a").tryAcquire().isPresent();
        }
    }

    @Test
    void shortLivedClientsFreeTheLockOfADeadOneInTwoSteps() throws Exception {
        TcpProxy proxy = proxy();
        client("dead", backend(through(proxy)), Duration.ofMinutes(1)).lock("a").acquire();
        silence(proxy);
        assertThat(shortLivedClientAcquires()).isFalse();

        shiftClock(server, "1 hour");
        assertThat(shortLivedClientAcquires()).isFalse();
        assertThat(shortLivedClientAcquires()).isFalse();

        shiftClock(server, "2 hours");
        assertThat(shortLivedClientAcquires()).isTrue();
    }

    @Test
    void clientThatKeepsReconnectingStillEndsADeadSession() throws Exception {
        TcpProxy dead = proxy();
        TcpProxy flapping = proxy();
        client("dead", through(dead)).lock("a").acquire();
        Quorate survivor = client("survivor", through(flapping));
        CompletableFuture<LockLease> next = survivor.lock("a").acquireAsync();
        silence(dead);

        for (int i = 0; i < 20 && !next.isDone(); i++) {
            flapping.cut();
            awaitRenewals(await(survivor.context().session()), 1);
        }

        assertThat(next).isCompleted();
    }

    @Test
    void sessionGetsAWholeTimeoutAfterAnOutage() throws Exception {
        TcpProxy proxy = proxy();
        Session slow = session(through(proxy), TIMEOUT);
        Session quick = session(server.dataSource(), TIMEOUT);
        await(slow.enqueue(Key.of("q"), "w", null));
        silence(proxy);
        awaitRenewals(quick, 2);

        server.crash();
        eventually(() -> quick.ticker().nanos() - quick.provenUntilNanos() > 0);
        server.restart();
        await(quick.commit(creating("back")));
        awaitRenewals(quick, 1);
        proxy.refuse(false);

        assertThat(await(slow.list(Key.of("q"), Listing.Content.ENTRIES, Read.LATEST))
                        .entries())
                .hasSize(1);
    }

    @Test
    void maintenanceLeavesNoRowBehind() throws Exception {
        Quorate first = client("first");
        Quorate second = client("second");
        for (int i = 0; i < 20; i++) {
            LockLease lease = first.lock("a/" + i).acquire();
            CompletableFuture<LockLease> next = second.lock("a/" + i).acquireAsync();
            eventually(() -> !server.query("select count(*) from quorate.watches where key <> '/~generation'")
                    .equals("0"));
            lease.close();
            await(next).close();
        }

        eventually(() -> server.query(
                        "select (select count(*) from quorate.entries) + (select count(*) from quorate.changes)"
                                + " + (select count(*) from quorate.watches where key <> '/~generation')")
                .equals("0"));
    }
}
