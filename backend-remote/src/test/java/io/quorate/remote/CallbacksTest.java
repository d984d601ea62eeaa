package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.remote.internal.request.Callbacks;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.kit.SessionEventLoop;
import io.quorate.support.Gate;
import java.io.IOException;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An error in a callback or in a task of the backend ends the session, instead of leaving it alive and deaf. */
@Gate
final class CallbacksTest {

    /** The symbol of a lambda that implements one of the client's callback interfaces. */
    private static final Pattern LAMBDA = Pattern.compile("#.*\\)Lorg/apache/zookeeper/(Watcher|AsyncCallback.*);");

    private static ZooKeeperServers servers;

    private enum Place {
        NONE,
        REQUEST,
        REPLY,
        EVENT
    }

    private volatile Place failing = Place.NONE;

    private ZooKeeperBackend backend;

    @BeforeEach
    void createBackend() {
        backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(servers.connectString())
                .curator(() -> CuratorFrameworkFactory.builder().zookeeperFactory(new DefaultZookeeperFactory() {
                    @Override
                    public ZooKeeper newZooKeeper(
                            String connectString, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config)
                            throws IOException {
                        return new FailingClient(connectString, timeout, watcher, config);
                    }
                }))
                .build());
    }

    /** Throws as a client of another version would. */
    @SuppressWarnings("try") // ZooKeeper's close() declares InterruptedException.
    private final class FailingClient extends ZooKeeper {

        FailingClient(String connectString, int timeout, Watcher watcher, ZKClientConfig config) throws IOException {
            super(connectString, timeout, watcher, config);
        }

        @Override
        public void multi(Iterable<Op> ops, AsyncCallback.MultiCallback callback, Object context) {
            failAt(Place.REQUEST);
            super.multi(
                    ops,
                    (rc, path, ignored, results) -> callback.processResult(
                            rc, path, context, failing == Place.REPLY ? new FailingResults() : results),
                    context);
        }

        @Override
        public void addWatch(
                String path, Watcher watcher, AddWatchMode mode, AsyncCallback.VoidCallback callback, Object context) {
            super.addWatch(path, watcher, mode, callback, context);
            watcher.process(
                    new WatchedEvent(Watcher.Event.EventType.None, Watcher.Event.KeeperState.SyncConnected, null) {
                        @Override
                        public String getPath() {
                            failAt(Place.EVENT);
                            return super.getPath();
                        }
                    });
        }

        private void failAt(Place place) {
            if (failing == place) {
                throw new NoSuchMethodError("on purpose");
            }
        }
    }

    private static final class FailingResults extends AbstractList<OpResult> {

        @Override
        public OpResult get(int index) {
            throw new NoSuchMethodError("on purpose");
        }

        @Override
        public int size() {
            throw new NoSuchMethodError("on purpose");
        }
    }

    @BeforeAll
    static void startServer() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterAll
    static void stopServer() throws Exception {
        servers.close();
    }

    @AfterEach
    void close() {
        backend.close();
    }

    private Session open() {
        return await(backend.open(SessionOptions.builder("test").build()));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "REPLY", "EVENT"})
    void errorEndsTheSessionAlsoOnTheServer(Place place) {
        Session session = open();
        failing = place;

        assertThatThrownBy(() -> {
                    session.watch(Key.of("a"), Watch.Scope.SUBTREE, batch -> {});
                    await(session.get(Key.of("a"), Read.ANY));
                })
                .isInstanceOf(SessionExpiredException.class);
        assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
        Awaitility.await().until(() -> !servers.sessions().contains(session.id().value()));

        failing = Place.NONE;
        assertThat(await(open().get(Key.of("a"), Read.ANY))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "REPLY"})
    void errorFailsTheOpeningWithItsCause(Place place) {
        failing = place;

        assertThatThrownBy(this::open)
                .isInstanceOf(BackendUnavailableException.class)
                .hasCauseInstanceOf(NoSuchMethodError.class);
    }

    @Test
    void errorInATaskOfTheCallerLeavesTheSessionOpen() {
        Session session = open();
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        Runnable failure = () -> {
            throw new NoSuchMethodError("on purpose");
        };

        session.eventLoop().execute(failure);
        session.eventLoop().schedule(failure, Duration.ZERO);
        session.eventLoop().schedule(() -> ran.complete(true), Duration.ZERO);

        await(ran);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void failedHandOverIsReportedAndStopsLaterReplies() throws InterruptedException {
        SessionEventLoop eventLoop = new SessionEventLoop(Ticker.system());
        List<Object> seen = new CopyOnWriteArrayList<>();
        Callbacks callbacks = new Callbacks(eventLoop, seen::add);
        Error error = new OutOfMemoryError("on purpose");
        AtomicBoolean first = new AtomicBoolean(true);
        // The event loop asks the first caller for its class loader, when it starts its thread.
        Thread client = new Thread(() -> callbacks.reply(reply -> {}).processResult(0, "/", "")) {
            @Override
            public ClassLoader getContextClassLoader() {
                if (first.getAndSet(false)) {
                    throw error;
                }
                return super.getContextClassLoader();
            }
        };

        client.start();
        client.join();
        callbacks.reply(seen::add).processResult(0, "/", "");

        Awaitility.await().until(() -> seen.size() == 2);
        eventLoop.terminate();
        assertThat(seen).containsOnly(error);
    }

    @Test
    void onlyOneClassCreatesCallbacks() throws Exception {
        List<String> creators = new ArrayList<>();
        for (Map.Entry<String, List<String>> file : ConstantPools.symbols().entrySet()) {
            Class<?> type = Class.forName(file.getKey());
            if (Watcher.class.isAssignableFrom(type)
                    || AsyncCallback.class.isAssignableFrom(type)
                    || file.getValue().stream().anyMatch(LAMBDA.asMatchPredicate())) {
                creators.add(type.getNestHost().getSimpleName());
            }
        }
        // PinnedHandle passes each event to a watcher of Callbacks first, and to Curator afterwards.
        // A WriteProbe has a session of its own, which holds nothing.
        assertThat(creators)
                .as("take each watcher and reply callback from the class Callbacks")
                .containsOnly("Callbacks", "PinnedHandle", "WriteProbe");
    }
}
