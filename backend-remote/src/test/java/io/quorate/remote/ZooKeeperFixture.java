package io.quorate.remote;

import io.quorate.Key;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.Operation;
import io.quorate.remote.testing.TestedServers;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.RealTimeFixture;
import io.quorate.spi.testing.ServiceState;
import io.quorate.suite.testing.ServicePool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Sessions on ZooKeeper servers, each behind proxies of its own, so that a fault hits one session alone. */
public class ZooKeeperFixture extends RealTimeFixture {

    /** Long enough for a session to outlive the pauses of a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Of tests that cut sessions off. It is long enough to reconnect on a busy machine. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);

    /**
     * The time that tests wait for a service that is down. A closing session gives a quarter of it to its operations in
     * flight, which must be enough on a busy machine.
     */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(20);

    /** The threads of embedded ensembles, which may serve other tests too. */
    private static final List<String> OF_ENSEMBLES =
            List.of("quorate-ensemble", "quorate-event-loops", "quorate-zookeeper-port");

    private static final AtomicInteger FIXTURES = new AtomicInteger();

    private final TestedServers servers;
    private final EnumSet<FaultKind> faults = EnumSet.of(
            FaultKind.CUT,
            FaultKind.HANG,
            FaultKind.EXPIRE,
            FaultKind.LOSE_REPLY,
            FaultKind.LOSE_REQUEST,
            FaultKind.STOP_SERVICE,
            FaultKind.DELETE_RAW);
    private final Key backendNamespace;
    private final Key sessionNamespace;
    private final Duration minSessionTimeout;
    private final UnaryOperator<ZooKeeperOptions.Builder> settings;
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private final List<ZooKeeperBackend> backends = new ArrayList<>();
    private final ZooKeeperBackend backend;
    private Predicate<InetSocketAddress> serversOfNewBackends = _ -> true;
    private Duration timeout = TIMEOUT;
    private long lastReaping = System.nanoTime();

    /** The connection of one session to the servers. */
    private static final class Link {

        private final List<ZooKeeperProxy> proxies = new ArrayList<>();
        private volatile @Nullable ZooKeeper handle;

        String connectString() {
            return proxies.stream().map(ZooKeeperProxy::connectString).collect(Collectors.joining(","));
        }

        boolean carries(Session session) {
            ZooKeeper known = handle;
            return known != null && known.getSessionId() == session.id().value();
        }

        void arm(boolean afterRequest) {
            Predicate<Frame> write = frame ->
                    frame.op().isWrite() && frame.op() != Operation.SET_DATA && frame.op() != Operation.CLOSE_SESSION;
            List<CompletableFuture<Frame>> armed = new ArrayList<>();
            for (ZooKeeperProxy proxy : proxies) {
                armed.add(afterRequest ? proxy.cutAfterRequest(write) : proxy.cutBeforeRequest(write));
            }
            for (CompletableFuture<Frame> one : armed) {
                one.thenRun(() -> armed.forEach(other -> other.cancel(false)));
            }
        }
    }

    /** Creates a fixture in a new namespace. */
    public ZooKeeperFixture(TestedServers servers) {
        this(servers, newName(), Key.of("tests"), Duration.ofMillis(500));
    }

    /**
     * Creates a fixture with other settings.
     *
     * @param backendNamespace the namespace of the backends; together with that of the sessions it must be new
     * @param minSessionTimeout the shortest session timeout that the servers grant
     */
    protected ZooKeeperFixture(
            TestedServers servers, Key backendNamespace, Key sessionNamespace, Duration minSessionTimeout) {
        this(servers, backendNamespace, sessionNamespace, minSessionTimeout, options -> options);
    }

    /** Creates a fixture whose backends have other options, in a new namespace. */
    ZooKeeperFixture(TestedServers servers, Key backendNamespace, UnaryOperator<ZooKeeperOptions.Builder> settings) {
        this(servers, backendNamespace, Key.of("tests"), Duration.ofMillis(500), settings);
    }

    private ZooKeeperFixture(
            TestedServers servers,
            Key backendNamespace,
            Key sessionNamespace,
            Duration minSessionTimeout,
            UnaryOperator<ZooKeeperOptions.Builder> settings) {
        this.settings = settings;
        this.servers = servers;
        this.backendNamespace = backendNamespace;
        this.sessionNamespace = sessionNamespace;
        this.minSessionTimeout = minSessionTimeout;
        if (servers.size() > 1) {
            faults.add(FaultKind.KILL_LEADER);
        }
        this.backend = make();
    }

    /**
     * Returns a namespace that no other fixture has. All these names have the same hash code, as "Aa" and "BB" do. The
     * hash code of a path selects its stripe, so counts of requests would otherwise depend on the order of the tests.
     */
    protected static Key newName() {
        String bits = Long.toBinaryString((1 << 15) + FIXTURES.incrementAndGet());
        return Key.of("fixture-" + bits.replace("0", "Aa").replace("1", "BB"));
    }

    /** Keeps the sessions of the backends that are made from now on away from the server that leads now. */
    void connectNewBackendsToFollowers() {
        serversOfNewBackends = Predicate.not(servers.leaderAddress()::equals);
    }

    private ZooKeeperBackend make() {
        Predicate<InetSocketAddress> isReachable = serversOfNewBackends;
        ZooKeeperOptions.Builder defaults =
                ZooKeeperOptions.builder(servers.connectString()).connectionTimeout(CONNECTION_TIMEOUT);
        ZooKeeperBackend made = ZooKeeperBackend.create(settings.apply(defaults)
                .namespace(backendNamespace)
                .minSessionTimeout(minSessionTimeout)
                .maxSessionTimeout(Duration.ofSeconds(60))
                .curator(() -> curator(isReachable))
                .build());
        backends.add(made);
        return made;
    }

    private CuratorFrameworkFactory.Builder curator(Predicate<InetSocketAddress> isReachable) {
        Link link = new Link();
        try {
            for (int i = 0; i < servers.size(); i++) {
                if (isReachable.test(servers.address(i))) {
                    link.proxies.add(ZooKeeperProxy.start(servers.address(i)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        links.add(link);
        // The builder does not name the proxies, because the address of the backend must not change.
        return CuratorFrameworkFactory.builder().zookeeperFactory(new DefaultZookeeperFactory() {
            @Override
            public ZooKeeper newZooKeeper(
                    String direct, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config)
                    throws Exception {
                String connectString = link.connectString();
                PromptServerList list =
                        new PromptServerList(new ConnectStringParser(connectString).getServerAddresses());
                ZooKeeper made = new ZooKeeper(connectString, timeout, watcher, readOnly, list, config);
                link.handle = made;
                return made;
            }
        });
    }

    private Link link(Session session) {
        return findLink(session)
                .orElseThrow(() -> new IllegalArgumentException("not of this fixture: " + session.id()));
    }

    private Optional<Link> findLink(Session session) {
        return links.stream().filter(link -> link.carries(session)).findFirst();
    }

    /** Returns the proxy of a session on a single server. */
    ZooKeeperProxy proxy(Session session) {
        return link(session).proxies.get(0);
    }

    @Override
    public Backend backend() {
        return backend;
    }

    @Override
    public Backend newBackend() {
        return make();
    }

    @Override
    public Key namespace() {
        return sessionNamespace;
    }

    @Override
    public Duration sessionTimeout() {
        return timeout;
    }

    @Override
    public void require(FaultKind... needed) {
        super.require(needed);
        if (!Collections.disjoint(List.of(needed), Set.of(FaultKind.CUT, FaultKind.HANG, FaultKind.STOP_SERVICE))) {
            timeout = SHORT_TIMEOUT;
        }
    }

    /** Half of the timeout: see {@code SessionProof}. */
    @Override
    public Duration longestProof() {
        return timeout.dividedBy(2).minus(proofMargin());
    }

    @Override
    public void eventually(BooleanSupplier condition, String what) {
        super.eventually(
                () -> {
                    reapContainers();
                    return condition.getAsBoolean();
                },
                what);
    }

    /** Does what the leader does once a minute. */
    private void reapContainers() {
        long now = System.nanoTime();
        if (now - lastReaping > TimeUnit.MILLISECONDS.toNanos(300) && servers.hasLeader()) {
            lastReaping = now;
            try {
                servers.reapContainers();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public Set<FaultKind> faults() {
        return faults;
    }

    @Override
    public void cut(Session session) {
        link(session).proxies.forEach(ZooKeeperProxy::cut);
    }

    @Override
    public void hang(Session session) {
        link(session).proxies.forEach(ZooKeeperProxy::hang);
    }

    @Override
    public void restore(Session session) {
        restore(link(session));
    }

    private static void restore(Link link) {
        link.proxies.forEach(ZooKeeperProxy::restore);
        link.proxies.forEach(ZooKeeperProxy::resume);
    }

    @Override
    public void expire(Session session) {
        servers.expireSession(session.id().value());
    }

    @Override
    public void loseNextReply(Session session) {
        link(session).arm(true);
    }

    @Override
    public void loseNextRequest(Session session) {
        link(session).arm(false);
    }

    @Override
    public void killLeader() {
        try {
            servers.killLeader();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void stopService() {
        try {
            servers.stop();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void startService() {
        try {
            servers.start();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void deleteRaw(Key key) {
        InetSocketAddress address = servers.leaderAddress();
        String connectString = address.getAddress().getHostAddress() + ":" + address.getPort();
        try {
            ZooKeeper raw = new ZooKeeper(connectString, 10_000, event -> {});
            try {
                String path = (backendNamespace.isRoot() ? "" : backendNamespace)
                        + namespace().toString()
                        + key;
                // One pass, because a further one would evict the holders that replace the deleted ones.
                List<String> nodes = new ArrayList<>();
                addSubtree(raw, path, nodes);
                for (String node : nodes) {
                    delete(raw, node);
                }
            } finally {
                raw.close(10_000);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Adds the children before their parent. */
    private static void addSubtree(ZooKeeper raw, String path, List<String> nodes)
            throws KeeperException, InterruptedException {
        try {
            for (String child : raw.getChildren(path, false)) {
                addSubtree(raw, path + "/" + child, nodes);
            }
            nodes.add(path);
        } catch (KeeperException.NoNodeException e) {
            // Its owner or the server has just deleted it.
        }
    }

    private static void delete(ZooKeeper raw, String path) throws KeeperException, InterruptedException {
        try {
            raw.delete(path, -1);
        } catch (KeeperException.NoNodeException | KeeperException.NotEmptyException e) {
            // The server has deleted an empty container first, or a client has added a child.
        }
    }

    /** A server counts a persistent watch for the data and for the children. */
    @Override
    public int watchesPerAbsoluteWatch(Session session) {
        return findLink(session).isPresent() ? 2 : 1;
    }

    @Override
    public ServiceState audit() {
        Set<Long> sessions = servers.sessions();
        long entries = servers.ephemerals().values().stream()
                .flatMap(Set::stream)
                .filter(path -> !path.contains("/quorate/sessions/"))
                .count();
        return new ServiceState(sessions.size(), (int) entries, servers.watches());
    }

    @Override
    public Set<String> clientThreads() {
        return ServicePool.threadsOfThisTest()
                .map(Thread::getName)
                .filter(thread -> OF_ENSEMBLES.stream().noneMatch(thread::startsWith))
                .filter(thread -> thread.startsWith("quorate-")
                        || thread.contains("SendThread(")
                        || thread.endsWith("-EventThread"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void close() {
        startService();
        links.forEach(ZooKeeperFixture::restore);
        backends.forEach(ZooKeeperBackend::close);
        links.forEach(link -> link.proxies.forEach(ZooKeeperProxy::close));
        links.clear();
    }
}
