package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A paused PgBouncer keeps a request on which its client has given up. A failover then loses that client's lock. */
@Full
@EnabledIf(value = "io.quorate.support.postgres.PgBouncer#isInstalled", disabledReason = "PgBouncer is not installed")
final class PgBouncerFailoverTest extends ServerTest {

    /** Larger than PgBouncer's buffer. With a small request, it notices the closed connection and drops the request. */
    private static final Bytes LARGE_VALUE = Bytes.utf8("x".repeat(6000));

    private final PostgresServer standby = own(server.startStandby());
    private volatile PostgresServer primary = server;
    private final TcpProxy primaryAddress = own(new TcpProxy(() -> primary.port()));

    private final PgBouncer firstPooler = own(new PgBouncer(primaryAddress.port()));
    private volatile PgBouncer poolerForNewConnections = firstPooler;
    private final TcpProxy loadBalancer = own(new TcpProxy(() -> poolerForNewConnections.port()));

    private final Quorate holder = client("holder", backend(through(loadBalancer)), Duration.ofSeconds(20));
    private final Session session = await(holder.context().session());

    PgBouncerFailoverTest() throws IOException, InterruptedException {}

    @Test
    void outdatedRequestAtTheNewPrimaryHidesNoLostGrant() throws Exception {
        PgBouncer secondPooler = own(new PgBouncer(primaryAddress.port()));
        await(writeWhileFirstPoolerPauses(secondPooler));
        LockLease lost = acquireAndFailOver();

        firstPooler.resume();
        // Only the outdated request can have renewed the session.
        eventually(() -> standby.query("select epoch > 0 and stamp >= epoch_stamp from quorate.head, quorate.sessions")
                .equals("t"));
        loadBalancer.refuse(false);

        assertEndsBeforeNextGrant(lost);
    }

    /** With a single pooler, the client can continue only after the old primary has received the outdated request. */
    @Test
    void outdatedRequestAtTheOldPrimaryHidesNoLostGrant() throws Exception {
        CompletableFuture<CommitResult> write = writeWhileFirstPoolerPauses(firstPooler);
        eventually(() -> session.state() == SessionState.SUSPENDED);
        firstPooler.resume();
        await(write);
        LockLease lost = acquireAndFailOver();

        loadBalancer.refuse(false);

        assertEndsBeforeNextGrant(lost);
    }

    /** Pauses the pooler just before it gets the write, so that it holds back this request and no earlier renewal. */
    private CompletableFuture<CommitResult> writeWhileFirstPoolerPauses(PgBouncer poolerForRetry) {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        loadBalancer.forth().breakAt(request -> {
            if (request.contains("/large") && !paused.isDone()) {
                firstPooler.pause();
                poolerForNewConnections = poolerForRetry;
                paused.complete(true);
            }
            return false;
        });
        CompletableFuture<CommitResult> write = session.commit(
                Commit.builder().create(Key.of("large"), LARGE_VALUE).build());
        await(paused);
        return write;
    }

    /** Returns a lease that the new primary does not know. The load balancer then refuses the holder's connections. */
    private LockLease acquireAndFailOver() throws InterruptedException {
        standby.catchUpWith(server);
        standby.stopReplicating();
        LockLease lease = holder.lock("a").acquire(LIMIT);
        // The holder soon sets a watch on its ticket. On the new primary, that would reveal the loss.
        awaitRenewals(session, 1);
        silence(loadBalancer);
        server.crash();
        standby.promote();
        primary = standby;
        return lease;
    }

    private void assertEndsBeforeNextGrant(LockLease lost) throws InterruptedException {
        Quorate successor = client(
                "successor", backend(standby.dataSource()), session.options().timeout());
        CompletableFuture<Boolean> overlaps = successor.lock("a").acquireAsync().thenApply(lease -> lost.isHeld());

        assertThat(await(overlaps)).as("two clients hold the lock").isFalse();
        eventually(() -> session.state() == SessionState.EXPIRED);
    }
}
