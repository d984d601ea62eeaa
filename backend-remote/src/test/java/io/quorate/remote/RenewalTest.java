package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.Operation;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the proof of a session on a real server, with a case for each caller of {@code Renewal.proven}.
 *
 * <p>The session's clock moves only when a test moves it, mostly while a request passes the proxy. The instants of a
 * request and of its reply therefore differ by an exact amount, however busy the machine is.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Gate
class RenewalTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long INTERVAL = Duration.ofSeconds(10).toNanos();

    /** Half of the timeout, less the margin of 2 %. */
    private static final long PROOF = Duration.ofMillis(28_800).toNanos();

    private static final long STEP = Duration.ofMillis(1).toNanos();
    private static final Key KEY = Key.of("key");

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.standalone();

    @AutoClose
    private final ZooKeeper operator = new ZooKeeper(servers.connectString(), 60_000, event -> {});

    private final AtomicLong clock = new AtomicLong();

    /** So many further readings of the clock each advance it by an interval, which makes timers due at once. */
    private final AtomicLong jumps = new AtomicLong();

    private final List<ZooKeeperBackend> backends = new ArrayList<>();
    private Map<String, String> properties;
    private Supplier<CuratorFrameworkFactory.Builder> curator;
    private String namespace;
    private ZooKeeperProxy proxy;

    RenewalTest() throws Exception {}

    @BeforeEach
    void startProxy() throws Exception {
        // The clock overflows during each proof.
        clock.set(Long.MAX_VALUE - PROOF / 2);
        jumps.set(0);
        properties = Map.of();
        curator = PromptServerList::curator;
        namespace = "/" + UUID.randomUUID();
        proxy = ZooKeeperProxy.start(servers.address(0));
    }

    @AfterEach
    void close() {
        backends.forEach(ZooKeeperBackend::close);
        backends.clear();
        proxy.close();
    }

    private CompletableFuture<Session> open(boolean deferSetup) {
        ZooKeeperBackend backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(proxy.connectString())
                .namespace(Key.of(namespace))
                .maxSessionTimeout(TIMEOUT)
                .deferSetup(deferSetup)
                .clientProperties(properties)
                .ticker(Ticker.virtual(() -> clock.addAndGet(jumps.getAndDecrement() > 0 ? INTERVAL : 0)))
                .curator(curator)
                .build());
        backends.add(backend);
        return backend.open(SessionOptions.builder("test").timeout(TIMEOUT).build());
    }

    /** Opens a session whose proof is one step old, and that has no write in flight. */
    private Session open() {
        Session session = await(open(false));
        await(session.get(KEY, Read.LATEST));
        clock.addAndGet(STEP);
        return session;
    }

    private String slot(Session session) {
        return "%s/quorate/sessions/%016x-0".formatted(namespace, session.id().value());
    }

    private Predicate<Frame> renewalOf(Session session) {
        return request -> request.isRequestFor(Operation.SET_DATA) && request.names(slot(session));
    }

    /** Lets the next matching request take the given time. */
    private void delayNext(Predicate<Frame> request, long nanos) {
        AtomicBoolean pending = new AtomicBoolean(true);
        proxy.observeRequests(frame -> {
            if (request.test(frame) && pending.getAndSet(false)) {
                clock.addAndGet(nanos);
            }
        });
    }

    private void assertProofCountsFromRequest(Session session, Operation request, Runnable action) {
        long sent = clock.get();
        delayNext(frame -> frame.isRequestFor(request), STEP);

        action.run();

        assertThat(clock.get() - sent).as("the time of the round trip").isEqualTo(STEP);
        assertThat(session.provenUntilNanos() - sent).isEqualTo(PROOF);
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(assertion);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstProofCountsFromTheRequest(boolean deferSetup) {
        long sent = clock.get();
        // With the setup, the request for the slot alone fails. The proxy may see it after the next one was sent.
        // Without the setup, the first renewal repeats that request at once, so only the first match counts.
        delayNext(
                request -> request.isRequestFor(Operation.MULTI)
                        && (deferSetup || request.paths().size() > 1)
                        && request.paths().stream().anyMatch(path -> path.startsWith(namespace + "/quorate/sessions/")),
                STEP);
        // The callback must be in place first. It then runs on the event loop, before a renewal replaces the proof.
        proxy.hang();
        CompletableFuture<Long> proof = open(deferSetup).thenApply(session -> session.provenUntilNanos() - sent);
        proxy.resume();

        assertThat(await(proof)).isEqualTo(PROOF);
        assertThat(clock.get() - sent).as("the time of the round trip").isEqualTo(STEP);
    }

    @Test
    void firstProofEndsATimeoutAfterTheConnectionBegan() {
        long began = clock.get();
        delayNext(request -> request.isRequestFor(Operation.CONNECT), TIMEOUT.toNanos() / 2 + STEP);

        Session session = await(open(false));

        assertThat(session.provenUntilNanos() - began).isEqualTo(TIMEOUT.toNanos() / 2 + PROOF);
    }

    /** The proof outlasts the session, so only the state can end its leases in time. */
    @Test
    void closedIsPublishedBeforeTheServerHearsOfIt() {
        Session session = open();
        CompletableFuture<SessionState> state = new CompletableFuture<>();
        proxy.observeRequests(request -> {
            if (request.isRequestFor(Operation.CLOSE_SESSION)) {
                state.complete(session.state());
            }
        });

        session.close();

        assertThat(await(state)).isEqualTo(SessionState.CLOSED);
    }

    @Test
    void proofOfARenewalCountsFromTheRequest() {
        Session session = open();

        assertProofCountsFromRequest(session, Operation.SET_DATA, () -> await(session.get(KEY, Read.LATEST)));
    }

    @Test
    void proofOfACommitCountsFromTheRequest() {
        Session session = open();
        await(session.commit(Commit.builder().create(KEY, null).build()));
        clock.addAndGet(STEP);
        Commit update = Commit.builder().update(KEY, Bytes.utf8("x")).build();

        assertProofCountsFromRequest(session, Operation.MULTI, () -> await(session.commit(update)));
    }

    @Test
    void proofWithADeletedSlotCountsFromTheRequest() throws Exception {
        Session session = open();
        operator.delete(slot(session), -1);

        assertProofCountsFromRequest(session, Operation.SET_DATA, () -> await(session.get(KEY, Read.LATEST)));
        eventually(() -> assertThat(operator.exists(slot(session), false)).isNotNull());
    }

    @Test
    void proofAboveAHardQuotaCountsFromTheRequest() throws Exception {
        Session session = open();
        await(session.commit(Commit.builder().create(KEY, Bytes.utf8("large")).build()));
        // ZooKeeper checks the quota only if a write changes the size.
        int version = operator.setData(slot(session), new byte[1], -1).getVersion();
        servers.setHardQuota(namespace, -1, 1);
        clock.addAndGet(STEP);

        assertProofCountsFromRequest(session, Operation.SET_DATA, () -> await(session.get(KEY, Read.LATEST)));
        assertThat(operator.exists(slot(session), false).getVersion())
                .as("the version after a refused write")
                .isEqualTo(version);
    }

    @Test
    void readsAndForbiddenRenewalsProveNothing() throws Exception {
        Session session = open();
        long before = session.provenUntilNanos();
        ACL readOnly = new ACL(ZooDefs.Perms.READ, ZooDefs.Ids.ANYONE_ID_UNSAFE);
        operator.setACL(slot(session), Collections.singletonList(readOnly), -1);

        await(session.get(KEY, Read.ANY));
        assertThatThrownBy(() -> await(session.get(KEY, Read.LATEST))).isInstanceOf(AccessDeniedException.class);

        assertThat(session.provenUntilNanos()).isEqualTo(before);
    }

    /** Each connection ends with a renewal that is never answered. It must not count against the next connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renewalsContinueAfterEachDisconnection(boolean serverReceivesIt) {
        Session session = open();
        for (int round = 1; round <= 3; round++) {
            CompletableFuture<Frame> cut = serverReceivesIt
                    ? proxy.cutAfterRequest(renewalOf(session))
                    : proxy.cutBeforeRequest(renewalOf(session));
            await(session.get(KEY, Read.LATEST));
            await(cut);

            // The next renewal is due when this reply arrives, and only the timer can send it.
            long due = clock.get() + INTERVAL;
            delayNext(renewalOf(session), INTERVAL);
            await(session.get(KEY, Read.LATEST));

            eventually(() -> assertThat(session.provenUntilNanos() - due).isEqualTo(PROOF));
        }
    }

    @Test
    void serverThatWithholdsItsRepliesReceivesOnlyTwoRenewals() {
        Session session = open();
        // The timer then waits for one more step of the clock.
        delayNext(renewalOf(session), INTERVAL - STEP);
        await(session.get(KEY, Read.LATEST));
        List<Frame> requests = new CopyOnWriteArrayList<>();
        proxy.observeRequests(requests::add);
        proxy.cutReplies();

        jumps.set(100);
        eventually(() -> assertThat(jumps).hasValueLessThanOrEqualTo(0));
        // This read follows all renewals on the connection.
        assertThat(session.get(Key.of("last"), Read.ANY)).isNotDone();
        eventually(() -> assertThat(requests).anyMatch(request -> request.names(namespace + "/last")));

        assertThat(requests).filteredOn(renewalOf(session)).hasSize(2);
        proxy.restore();
    }

    /** The leader of an ensemble may accept these writes, and expire the session before it hears of them. */
    @ParameterizedTest
    @ValueSource(strings = {"ClientCnxnSocketNIO", "ClientCnxnSocketNetty"})
    void writesAfterAPauseProveNothingUntilAPingHasPassed(String socket) {
        properties = Map.of("zookeeper.clientCnxnSocket", "org.apache.zookeeper." + socket);
        Session session = open();
        long before = session.provenUntilNanos();

        clock.addAndGet(TIMEOUT.toNanos());
        await(session.get(KEY, Read.LATEST));
        await(session.commit(Commit.builder().create(KEY, null).build()));
        assertThat(session.provenUntilNanos()).isEqualTo(before);

        clock.addAndGet(2 * INTERVAL);
        await(session.get(KEY, Read.LATEST));
        clock.addAndGet(STEP);
        await(session.get(KEY, Read.LATEST));
        assertThat(session.provenUntilNanos() - clock.get()).isEqualTo(PROOF);
    }

    @Test
    void reconnectionProvesATimeoutFromTheWriteBeforeIt() {
        Session session = open();
        clock.addAndGet(INTERVAL);
        await(session.get(KEY, Read.LATEST));
        long last = clock.get();
        proxy.cut();
        eventually(() -> assertThat(session.state()).isEqualTo(SessionState.SUSPENDED));

        clock.addAndGet(TIMEOUT.toNanos() / 2 + STEP);
        proxy.restore();

        eventually(() -> assertThat(session.provenUntilNanos() - last).isEqualTo(TIMEOUT.toNanos() / 2 + PROOF));
    }

    @Test
    void reconnectionProvesATimeoutFromItsAttempt() {
        // The time of an attempt is unknown with a factory of the user's.
        curator = CuratorFrameworkFactory::builder;
        Session session = open();
        long began = clock.get();
        delayNext(request -> request.isRequestFor(Operation.CONNECT), TIMEOUT.toNanos() / 2 + STEP);

        proxy.dropConnections();

        eventually(() -> assertThat(session.provenUntilNanos() - began).isEqualTo(TIMEOUT.toNanos() / 2 + PROOF));
    }

    @Test
    void eachNewConnectionProvesTheSessionAtOnce() {
        Session session = open();
        for (int round = 1; round <= 3; round++) {
            long sent = clock.get();
            delayNext(renewalOf(session), STEP);

            proxy.dropConnections();

            eventually(() -> assertThat(session.provenUntilNanos() - sent).isEqualTo(PROOF));
        }
    }
}
