package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.internal.request.SlotPool;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.Operation;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Disconnects one session three times, to find state that outlives a connection. {@link RenewalTest} does so for the
 * renewals.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Gate
class ReconnectionTest {

    private static final int ROUNDS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Key KEY = Key.of("key");

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.standalone();

    private final List<ZooKeeperBackend> backends = new ArrayList<>();
    private Key namespace;
    private ZooKeeperProxy proxy;
    private Session session;

    ReconnectionTest() throws Exception {}

    @BeforeEach
    void openSession() throws Exception {
        namespace = Key.of(UUID.randomUUID().toString());
        proxy = ZooKeeperProxy.start(servers.address(0));
        session = open(proxy.connectString());
    }

    @AfterEach
    void close() {
        backends.forEach(ZooKeeperBackend::close);
        backends.clear();
        proxy.close();
    }

    private Session open(String address) {
        ZooKeeperBackend backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(address)
                .namespace(namespace)
                .maxSessionTimeout(TIMEOUT)
                .curator(PromptServerList::curator)
                .build());
        backends.add(backend);
        return await(
                backend.open(SessionOptions.builder("test").timeout(TIMEOUT).build()));
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    /** The connection breaks while all slots are in use and further commits wait for one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitsApplyOnceAcrossEachDisconnection(boolean serverReceivesIt) {
        for (int round = 1; round <= ROUNDS; round++) {
            List<Key> keys = new ArrayList<>();
            List<CompletableFuture<CommitResult>> commits = new ArrayList<>();
            CompletableFuture<Frame> cut = serverReceivesIt
                    ? proxy.cutAfterRequest(request -> request.isRequestFor(Operation.MULTI))
                    : proxy.cutBeforeRequest(request -> request.isRequestFor(Operation.MULTI));
            proxy.hang();
            for (int i = 0; i < SlotPool.MAX_IN_FLIGHT + 3; i++) {
                keys.add(Key.of(round + "-" + i));
                commits.add(session.commit(
                        Commit.builder().create(keys.get(i), null).build()));
            }
            await(CompletableFuture.runAsync(() -> {}, session.eventLoop()));
            proxy.resume();
            await(cut);

            for (int i = 0; i < keys.size(); i++) {
                long revision = await(commits.get(i)).revision();
                assertThat(await(session.get(keys.get(i), Read.ANY)))
                        .map(Entry::modRevision)
                        .hasValue(revision);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ENTRY", "SUBTREE", "QUEUE"})
    void watchCatchesUpAfterEachDisconnection(Watch.Scope scope) {
        Session other = open(servers.connectString());
        await(other.commit(Commit.builder().create(KEY, null).build()));
        List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        session.watch(KEY, scope, batches::add);
        until(() -> !batches.isEmpty());

        for (int round = 1; round <= ROUNDS; round++) {
            proxy.cut();
            until(() -> session.state() == SessionState.SUSPENDED);
            long missed = change(other, scope);
            proxy.restore();
            until(() -> batches.get(batches.size() - 1).revision() >= missed);

            long next = change(other, scope);
            until(() -> batches.get(batches.size() - 1).revision() >= next);
        }
    }

    private static long change(Session writer, Watch.Scope scope) {
        Commit update = Commit.builder().update(KEY, Bytes.EMPTY).build();
        return scope == Watch.Scope.QUEUE
                ? await(writer.enqueue(KEY, "x", null)).revision()
                : await(writer.commit(update)).revision();
    }
}
