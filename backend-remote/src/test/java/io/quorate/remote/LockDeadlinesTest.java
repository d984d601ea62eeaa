package io.quorate.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.SessionState;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Every operation ends within its time limit and reports the reason, even if the servers fail. The attempt leaves
 * nothing behind, not even if its requests reach the servers later.
 *
 * <p>Operations end within a few milliseconds of their limit. The assertions allow more, for busy machines.
 */
@Gate
final class LockDeadlinesTest {

    private static final Duration LIMIT = Duration.ofSeconds(1);

    private static final Duration TOLERANCE = Duration.ofMillis(500);

    private static final String QUEUE = "/locks/ledger";

    private ZooKeeperServers servers;
    private ZooKeeperProxy proxy;
    private Quorate client;
    private Quorate other;
    private DistributedLock lock;

    /** An operation that may fail. */
    private interface Operation {
        Object run() throws InterruptedException;
    }

    /**
     * How an operation ended.
     *
     * @param stalled the longest time for which a busy machine did not run a thread of this process that had to run
     */
    private record End(
            Duration elapsed, Duration stalled, @Nullable RuntimeException failure) {

        /** Returns the latest end that is in time. */
        Duration limit() {
            return LIMIT.plus(TOLERANCE).plus(stalled);
        }

        RuntimeException failed() {
            return requireNonNull(failure, "the operation succeeded");
        }
    }

    @BeforeEach
    void open() throws Exception {
        servers = ZooKeeperServers.standalone();
        proxy = ZooKeeperProxy.start(servers.leaderAddress());
        client = client(proxy.connectString());
        other = client(servers.connectString());
        lock = client.lock("ledger");
    }

    private static Quorate client(String connectString) throws InterruptedException {
        return Quorate.builder()
                .sessionTimeout(Duration.ofSeconds(20))
                .operationTimeout(LIMIT)
                .open("zookeeper://" + connectString);
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        other.close();
        proxy.close();
        servers.close();
    }

    @Full
    @Test
    void acquireEndsInTimeWhileTheServerIsSilent() throws Exception {
        proxy.hang();

        expectTimeout(this::acquire, "the backend did not answer");

        proxy.resume();
        expectNothingLeft();
    }

    @Full
    @Test
    void acquireEndsInTimeWhenTheConnectionBreaksAfterTheServerCommitted() throws Exception {
        // The queue exists, so that one request is enough to create the ticket.
        lock.acquire().closeAsync().get(10, TimeUnit.SECONDS);
        proxy.cutReplies();
        CompletableFuture<End> ending = inBackground(this::acquire);
        await().until(() -> tickets().size() == 1);
        proxy.cut();

        expectTimeout(ending.get(10, TimeUnit.SECONDS), "the connection to the backend is lost");

        proxy.restore();
        expectNothingLeft();
    }

    /** The client knows that it has a ticket, but not yet who is ahead of it. */
    @Test
    void acquireEndsInTimeWhenTheConnectionBreaksBeforeTheQueueWasRead() throws Exception {
        LockLease held = other.lock("ledger").acquire();
        CompletableFuture<Frame> broken = proxy.cutAfterRequest(
                frame -> frame.op().isRequest() && !frame.op().isWrite());
        CompletableFuture<End> ending = inBackground(this::acquire);
        broken.get(10, TimeUnit.SECONDS);
        proxy.cut();

        expectTimeout(ending.get(10, TimeUnit.SECONDS), "the connection to the backend is lost");
        assertThat(tickets()).hasSize(2);

        proxy.restore();
        held.close();
        expectNothingLeft();
    }

    @Full
    @Test
    void waiterEndsInTimeWhenTheServiceStopsWhileItWaits() throws Exception {
        LockLease held = other.lock("ledger").acquire();
        CompletableFuture<End> ending = inBackground(this::acquire);
        await().until(() -> tickets().size() == 2);
        servers.stop();

        expectTimeout(ending.get(10, TimeUnit.SECONDS), "the connection to the backend is lost");

        servers.start();
        held.close();
        expectNothingLeft();
    }

    @Test
    void everyOtherOperationEndsWithinTheOperationTimeout() throws Exception {
        servers.stop();
        awaitSuspended();

        expectTimeout(() -> lock.tryAcquire(), "");
        expectTimeout(lock::view, "");
        expectTimeout(() -> client.get(Key.of("/data")), "");
        Commit commit =
                Commit.builder().create(Key.of("/data"), Bytes.utf8("1")).build();
        End end = run(() -> client.commit(commit));
        assertThat(end.failed())
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("read before retrying");
        assertThat(end.elapsed()).isLessThan(end.limit());

        servers.start();
        expectNothingLeft();
    }

    private LockLease acquire() throws InterruptedException {
        return lock.acquire(LIMIT);
    }

    private static void expectTimeout(Operation operation, String reason) throws InterruptedException {
        expectTimeout(run(operation), reason);
    }

    private static void expectTimeout(End end, String reason) {
        assertThat(end.failed()).isInstanceOf(TimeoutExceededException.class).hasMessageContaining(reason);
        assertThat(end.elapsed()).isBetween(LIMIT, end.limit());
    }

    /**
     * Waits for the answer to a later operation of the session, which arrives after those to all requests of the
     * attempt.
     */
    private void expectNothingLeft() throws Exception {
        await().until(() -> client.context().session().get(10, TimeUnit.SECONDS).state() == SessionState.CONNECTED);
        assertThat(client.get(Key.of("/nothing"))).isEmpty();
        await().until(() -> tickets().isEmpty());
        LockLease lease = lock.tryAcquire().orElseThrow();
        assertThat(lease.isHeld()).isTrue();
        assertThat(tickets()).hasSize(1);
        lease.close();
    }

    private void awaitSuspended() throws Exception {
        var session = client.context().session().get(10, TimeUnit.SECONDS);
        await().until(() -> session.state() == SessionState.SUSPENDED);
    }

    /** Returns the tickets of the lock as the server has them. */
    private Set<String> tickets() {
        return servers.ephemeralsBelow(QUEUE);
    }

    private static CompletableFuture<End> inBackground(Operation operation) {
        CompletableFuture<End> end = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        end.complete(run(operation));
                    } catch (InterruptedException | RuntimeException | Error e) {
                        end.completeExceptionally(e);
                    }
                })
                .start();
        return end;
    }

    private static End run(Operation operation) throws InterruptedException {
        RuntimeException failure = null;
        Sampler sampler = new Sampler(() -> true);
        long start = System.nanoTime();
        try {
            operation.run();
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            sampler.close();
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        return new End(elapsed, sampler.longestPause(), failure);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(5));
    }
}
