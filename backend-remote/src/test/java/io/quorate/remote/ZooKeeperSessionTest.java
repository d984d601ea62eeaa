package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.TooLargeException;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.BackendView;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.client.ZKClientConfig;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** Checks the behaviour that the contract of backends leaves open. */
@Timeout(60)
@Gate
class ZooKeeperSessionTest {

    @AutoClose
    private static ZooKeeperServers server;

    private ZooKeeperBackend backend;
    private Session session;

    @BeforeAll
    static void startServer() throws Exception {
        server = ZooKeeperServers.standalone();
    }

    @BeforeEach
    void openSession(TestInfo test) {
        backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(server.connectString())
                .namespace(Key.of(test.getTestMethod().orElseThrow().getName()))
                .minSessionTimeout(Duration.ofMillis(1))
                .maxSessionTimeout(Duration.ofSeconds(60))
                .build());
        session = open("first");
    }

    @AfterEach
    void close() {
        backend.close();
    }

    private Session open(String name) {
        return await(backend.open(SessionOptions.builder(name).build()));
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.orTimeout(20, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private long create(String key, String value) {
        return await(session.commit(
                        Commit.builder().create(Key.of(key), Bytes.utf8(value)).build()))
                .revision();
    }

    private Entry read(String key) {
        return await(session.get(Key.of(key), Read.ANY)).orElseThrow();
    }

    @Test
    void commitsOnOneKeyTakeEffectInIssueOrderWithoutWaiting() {
        List<CompletableFuture<?>> pending = new ArrayList<>();
        pending.add(session.commit(
                Commit.builder().create(Key.of("deep/down/k"), Bytes.utf8("0")).build()));
        for (int i = 1; i <= 300; i++) {
            pending.add(session.commit(Commit.builder()
                    .update(Key.of("deep/down/k"), Bytes.utf8("" + i))
                    .build()));
        }
        CompletableFuture<Entry> last =
                session.get(Key.of("deep/down/k"), Read.ANY).thenApply(entry -> entry.orElseThrow());
        pending.forEach(ZooKeeperSessionTest::await);
        assertThat(await(last).value()).isEqualTo(Bytes.utf8("300"));
    }

    @Test
    void largeSnapshotAndListingShowNoNodesOfTheAdapter() {
        long revision = 0;
        for (int i = 0; i < 200; i++) {
            revision = create("config/group" + i % 7 + "/k" + i, "v" + i);
        }
        Snapshot snapshot = await(session.snapshot(Key.of("config")));
        assertThat(snapshot.entries())
                .hasSize(208)
                .isSortedAccordingTo((a, b) -> a.key().compareTo(b.key()));
        assertThat(snapshot.revision()).isGreaterThanOrEqualTo(revision);
        assertThat(await(session.snapshot(Key.of("missing"))).entries()).isEmpty();
        assertThat(await(session.snapshot(Key.ROOT)).entries()).hasSize(208);
        assertThat(await(session.list(Key.ROOT, Listing.Content.KEYS, Read.LATEST))
                        .keys())
                .containsExactly(Key.of("config"));
    }

    private static final class Recorder implements WatchListener {

        final List<WatchBatch> batches = Collections.synchronizedList(new ArrayList<>());
        final List<RuntimeException> ends = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onBatch(WatchBatch batch) {
            batches.add(batch);
        }

        @Override
        public void onEnd(QuorateException cause) {
            ends.add(cause);
        }
    }

    @Test
    void queueWatchSeesTicketsComeAndGo() {
        Session other = open("second");
        Recorder recorder = new Recorder();
        session.watch(Key.of("queue"), Watch.Scope.QUEUE, recorder);
        Ticket mine = await(session.enqueue(Key.of("queue"), "x", null));
        assertThat(recorder.batches).hasSize(2);
        assertThat(recorder.batches.get(0).revision()).isZero();
        assertThat(recorder.batches.get(1).revision()).isEqualTo(mine.revision());
        Ticket one = await(other.enqueue(Key.of("queue"), "x", null));
        Ticket two = await(other.enqueue(Key.of("queue"), "y", null));
        Awaitility.await().until(() -> recorder.batches.size() == 4);
        other.close();
        Awaitility.await().until(() -> recorder.batches.size() == 5);
        assertThat(recorder.batches.get(4).changes())
                .containsExactlyInAnyOrder(
                        new WatchBatch.Change.Left(one.place()), new WatchBatch.Change.Left(two.place()));
        await(session.dequeue(mine));
        assertThat(recorder.batches.get(5).changes()).containsExactly(new WatchBatch.Change.Left(mine.place()));
        assertThat(recorder.batches).extracting(WatchBatch::revision).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void closedSessionRefusesEverythingAndReleasesWhatItOwned() throws Exception {
        Session other = open("second");
        List<SessionState> states = Collections.synchronizedList(new ArrayList<>());
        other.onState(states::add);
        Recorder recorder = new Recorder();
        other.watch(Key.of("own"), Watch.Scope.ENTRY, recorder);
        await(other.commit(Commit.builder().createOwned(Key.of("own"), null).build()));
        CompletableFuture<?> inFlight =
                other.commit(Commit.builder().create(Key.of("last"), null).build());
        other.close();
        other.close();
        await(inFlight);

        assertThat(other.state()).isEqualTo(SessionState.CLOSED);
        assertThat(states).containsExactly(SessionState.CLOSED);
        assertThat(recorder.ends).singleElement().isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(other.get(Key.of("own"), Read.ANY))).isInstanceOf(SessionClosedException.class);
        assertThat(await(session.get(Key.of("own"), Read.LATEST))).isEmpty();
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().contains(other.id().toString()));
    }

    @Test
    void limitsAreEnforcedBeforeAnythingIsSent() {
        Bytes big = Bytes.of(new byte[512 * 1024]);
        Bytes tooBig = Bytes.of(new byte[512 * 1024 + 1]);
        await(session.commit(Commit.builder().create(Key.of("big"), big).build()));
        assertThat(read("big").value()).isEqualTo(big);
        assertThatThrownBy(() -> session.commit(
                        Commit.builder().create(Key.of("bigger"), tooBig).build()))
                .isInstanceOf(TooLargeException.class);
        assertThatThrownBy(() -> session.commit(Commit.builder()
                        .create(Key.of("one"), big)
                        .create(Key.of("two"), big)
                        .build()))
                .isInstanceOf(TooLargeException.class);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
    }

    /** ZooKeeper's client would try for the whole connection timeout. */
    @Test
    void unknownHostNamesAreReportedAtOnce() {
        ZooKeeperOptions config =
                ZooKeeperOptions.builder("one.invalid:2181,two.invalid:2181").build();
        try (ZooKeeperBackend nowhere = ZooKeeperBackend.create(
                config.toBuilder().connectionTimeout(Duration.ofDays(1)).build())) {
            assertThatThrownBy(
                            () -> await(nowhere.open(SessionOptions.builder("x").build())))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("host names")
                    .hasMessageContaining("one.invalid")
                    .hasMessageContaining("two.invalid");
        }
    }

    @Test
    void sessionOpensThoughOneHostNameIsUnknown() {
        ZooKeeperOptions config = ZooKeeperOptions.builder("one.invalid:2181," + server.connectString())
                .build();
        try (ZooKeeperBackend partly = ZooKeeperBackend.create(config)) {
            assertThat(await(partly.open(SessionOptions.builder("x").build())).state())
                    .isEqualTo(SessionState.CONNECTED);
        }
    }

    @Test
    void describeReportsModeAndLatency() {
        BackendView view = await(backend.describe());
        assertThat(view.available()).isTrue();
        assertThat(view.leader()).hasValueSatisfying(member -> {
            assertThat(member.role()).isEqualTo(BackendView.Role.STANDALONE);
            assertThat(member.latency()).isPresent();
            assertThat(member.connections().orElse(0)).isPositive();
        });
    }

    /** The server does not use TLS, so it cannot answer a question that does. */
    @Test
    void describeUsesTheTlsSettingsOfCuratorsBuilder() {
        ZKClientConfig tls = new ZKClientConfig();
        tls.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        ZooKeeperOptions options = backend.config().toBuilder()
                .curator(() -> CuratorFrameworkFactory.builder().zkClientConfig(tls))
                .build();
        try (ZooKeeperBackend secure = ZooKeeperBackend.create(options)) {
            assertThat(await(secure.describe()).available()).isFalse();
        }
    }
}
