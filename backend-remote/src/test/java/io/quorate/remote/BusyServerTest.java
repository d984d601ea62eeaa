package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.support.Gate;
import io.quorate.support.RealTime;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn.DisconnectReason;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sessions on a server that refuses requests because it is too busy, as with {@code zookeeper.throttledOpWaitTime}. */
@Timeout(60)
@Gate
final class BusyServerTest {

    private static final Key KEY = Key.of("queue");

    /** Refuses some requests that concern watches or renew a session. */
    private static final class BusyServer extends ZooKeeperServer {

        /** The number of requests that it will refuse as too busy. */
        private final AtomicInteger throttled = new AtomicInteger();

        /** The number of renewals that it will refuse as too busy. */
        private final AtomicInteger throttledRenewals = new AtomicInteger();

        private final AtomicInteger throttledTransactions = new AtomicInteger();

        private volatile boolean refusesWatches;

        BusyServer(File directory) throws IOException {
            super(directory, directory, 500);
        }

        @Override
        public void submitRequestNow(Request request) {
            boolean setsWatches = request.type == OpCode.addWatch || request.type == OpCode.setWatches2;
            boolean removesWatches = request.type == OpCode.removeWatches;
            if (setsWatches && refusesWatches) {
                request.setException(new KeeperException.UnimplementedException());
            } else if ((setsWatches || removesWatches) && take(throttled)) {
                request.setIsThrottled(true);
            } else if (request.type == OpCode.multi && take(throttledTransactions)) {
                request.setIsThrottled(true);
            } else if (request.type == OpCode.setData && take(throttledRenewals)) {
                request.setIsThrottled(true);
            }
            super.submitRequestNow(request);
        }

        private static boolean take(AtomicInteger refusals) {
            return refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        }
    }

    private static final class Recorder implements WatchListener {

        private final List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        private final List<QuorateException> ends = new CopyOnWriteArrayList<>();

        @Override
        public void onBatch(WatchBatch batch) {
            batches.add(batch);
        }

        @Override
        public void onEnd(QuorateException cause) {
            ends.add(cause);
        }

        private long changes() {
            return batches.stream().mapToLong(batch -> batch.changes().size()).sum();
        }
    }

    private final Recorder recorder = new Recorder();
    private BusyServer server;
    private ServerCnxnFactory connections;
    private ZooKeeperBackend backend;
    private Session session;
    private Session other;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        server = new BusyServer(directory.toFile());
        connections = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        connections.startup(server);
        backend = ZooKeeperBackend.create(ZooKeeperOptions.builder("127.0.0.1:" + connections.getLocalPort())
                .build());
        session = await(backend.open(SessionOptions.builder("watching").build()));
        other = await(backend.open(SessionOptions.builder("writing").build()));
    }

    @AfterEach
    void close() {
        backend.close();
        connections.shutdown();
    }

    private void enqueue() {
        assertThat(await(other.enqueue(KEY, "x", null))).isNotNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"SUBTREE", "QUEUE"})
    void watchIsSetAgainIfTheServerWasTooBusy(Watch.Scope scope) {
        enqueue();
        server.throttled.set(2);

        session.watch(KEY, scope, recorder);
        session.watch(KEY, scope, batch -> {});
        await().until(() -> !recorder.batches.isEmpty());
        long before = recorder.changes();
        enqueue();

        await().until(() -> recorder.changes() == before + 1);
        assertThat(recorder.batches.get(0).initial()).isTrue();
        assertThat(server.throttled).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SUBTREE", "QUEUE"})
    void watchIsSetAgainIfTheServerIsTooBusyAfterAReconnection(Watch.Scope scope) {
        enqueue();
        session.watch(KEY, scope, recorder);
        await().until(() -> !recorder.batches.isEmpty());
        long before = recorder.changes();

        server.throttled.set(4);
        connections.closeAll(DisconnectReason.SERVER_SHUTDOWN);
        await().until(() -> recorder.batches.size() == 2);
        enqueue();

        await().until(() -> recorder.changes() == before + 1);
    }

    @Test
    void releasesInARefusedTransactionAreSentAgain() {
        List<Ticket> tickets = Stream.generate(() -> await(session.enqueue(KEY, "x", null)))
                .limit(3)
                .toList();
        server.throttledTransactions.set(1);

        await(CompletableFuture.supplyAsync(
                        () -> tickets.stream().map(session::dequeue).toArray(CompletableFuture<?>[]::new),
                        session.eventLoop())
                .thenCompose(CompletableFuture::allOf));

        assertThat(server.throttledTransactions).hasValue(0);
        assertThat(await(other.list(KEY, Listing.Content.KEYS, Read.LATEST)).keys())
                .isEmpty();
    }

    @Test
    void snapshotWaitsForItsWatch() {
        enqueue();
        server.throttled.set(1);

        assertThat(await(session.snapshot(KEY)).entries()).hasSize(2);
        assertThat(server.throttled).hasValue(0);
    }

    /** A removal that is repeated too late would end the next watch of the same key. */
    @Test
    void removalThatTheServerWasTooBusyForSparesTheNextWatch() {
        Watch first = session.watch(KEY, Watch.Scope.SUBTREE, batch -> {});
        await(session.commit(Commit.builder().create(KEY, null).build()));
        server.throttled.set(1);

        first.close();
        await().until(() -> server.throttled.get() == 0);
        session.watch(KEY, Watch.Scope.SUBTREE, recorder);
        await().until(() -> !recorder.batches.isEmpty());
        RealTime.sleep(Duration.ofMillis(300), "a late removal of the first watch would arrive meanwhile");
        await(other.commit(Commit.builder().update(KEY, null).build()));

        await().until(() -> recorder.batches.size() == 2);
    }

    /** A refused renewal is no longer in flight. If it still counted, two of them would stop the renewals. */
    @Test
    void renewalsContinueAfterTheServerWasTooBusy() {
        other.close();
        server.throttledRenewals.set(3);
        await(session.get(KEY, Read.LATEST));
        await().until(() -> server.throttledRenewals.get() == 0);
        long now = session.ticker().nanos();
        long proof = session.options().timeout().toNanos() / 2;

        // Only a renewal that is sent from now on can prove the session for that long.
        await().until(() -> session.provenUntilNanos() - now > proof);
    }

    @Test
    void watchEndsIfTheServerRefusesIt() {
        server.refusesWatches = true;

        session.watch(KEY, Watch.Scope.SUBTREE, recorder);

        await().until(() -> !recorder.ends.isEmpty());
        assertThat(recorder.ends).singleElement().isInstanceOf(BackendUnavailableException.class);
        assertThat(recorder.batches).isEmpty();
    }
}
