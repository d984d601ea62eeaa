package io.quorate.remote;

import io.quorate.ForAuthors;
import io.quorate.remote.internal.session.ClientProperties;
import io.quorate.remote.internal.session.CuratorSettings;
import io.quorate.remote.internal.session.ServerAddresses;
import io.quorate.remote.internal.session.ServerStatus;
import io.quorate.remote.internal.session.Servers;
import io.quorate.remote.internal.session.SessionConnector;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores Quorate's state in Apache ZooKeeper, through Apache Curator. Use this class if you need more options than a
 * {@code zookeeper://} URI offers:
 *
 * <pre>{@code
 * ZooKeeperOptions options = ZooKeeperOptions.builder("zk1:2181,zk2:2181,zk3:2181").build();
 * try (Backend backend = ZooKeeperBackend.create(options);
 *         Quorate quorate = Quorate.open(backend)) {
 *     quorate.lock("orders/42").run(lease -> shipOrder(42));
 * }
 * }</pre>
 *
 * <p>The default session timeout is 30 seconds, or the nearest value that the options and the servers allow. The
 * {@linkplain ZooKeeperOptions.Builder#minSessionTimeout minimum} is 4 seconds by default.
 *
 * <p>The backend needs ZooKeeper servers of version 3.6 or newer, and a ZooKeeper client of version 3.7 or newer. If
 * the servers or the client are older than 3.9, the backend sends a few more requests, because watch events then lack
 * the transaction id of the change.
 *
 * <p>Each session has its own Curator client, so the session's ephemeral nodes, watches and connection end together. An
 * expired session stays expired: the backend does not let Curator replace it.
 *
 * <p>The backend stores each value unchanged as the data of a ZooKeeper node, so other tools can read it. The revision
 * of an entry is the ZooKeeper transaction id (zxid) of its last change. The first session also creates a few
 * bookkeeping nodes below {@code /quorate} in the backend's namespace.
 *
 * <p>If another tool deletes an entry and creates it again, ZooKeeper's version check cannot tell the new entry from
 * the old one. A write with an {@code Unchanged} guard or an expected revision may then succeed although the entry was
 * replaced. For entries that only Quorate changes, the bookkeeping nodes prevent this error, unless an operator deletes
 * those nodes. The backend recreates deleted bookkeeping nodes, and clients keep their locks and other leases.
 *
 * <p>This class is thread-safe.
 */
public final class ZooKeeperBackend implements Backend {

    /** Twice that of the other backends, because a write proves only half of the timeout here. */
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(30);

    private final ZooKeeperOptions config;
    private final Capabilities capabilities;
    private final Set<SessionConnector> sessions = ConcurrentHashMap.newKeySet();
    private final Servers servers;
    private volatile boolean closed;

    private ZooKeeperBackend(ZooKeeperOptions config) {
        this.config = config;
        this.capabilities = new Capabilities(
                Math.min(config.maxValueBytes(), ClientProperties.readableValueBytes()),
                config.maxCommitSize(),
                config.minSessionTimeout(),
                config.maxSessionTimeout(),
                Collections.max(List.of(
                        config.minSessionTimeout(),
                        Collections.min(List.of(DEFAULT_SESSION_TIMEOUT, config.maxSessionTimeout())))));
        this.servers = new Servers(config.forClient());
    }

    /**
     * Creates a backend. It connects to the servers when the first session is opened.
     *
     * @throws IllegalArgumentException if the {@linkplain ZooKeeperOptions.Builder#curator Curator builder} has a
     *     setting that the backend cannot honour
     */
    public static ZooKeeperBackend create(ZooKeeperOptions config) {
        ZooKeeperBackend backend = new ZooKeeperBackend(config);
        if (config.curator() != null) {
            // Reads the builder now, so that no client retries with a setting that is refused.
            backend.servers.settings();
        }
        return backend;
    }

    /** Returns the options of this backend. */
    public ZooKeeperOptions config() {
        return config;
    }

    @Override
    @ForAuthors
    public CompletableFuture<Session> open(SessionOptions requested) {
        SessionOptions options = requested.withDefaultsOf(capabilities);
        capabilities.check(options);
        requireOpen();
        SessionConnector opening =
                new SessionConnector(config.forClient(), capabilities, options, servers, sessions::remove);
        sessions.add(opening);
        CompletableFuture<Session> session;
        try {
            session = opening.start();
        } catch (OutOfMemoryError noThread) {
            sessions.remove(opening);
            throw noThread;
        }
        if (closed) {
            opening.startClosing();
        }
        return session;
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("this backend is closed; create a new one");
        }
    }

    @Override
    @ForAuthors
    public Capabilities capabilities() {
        return capabilities;
    }

    /** Returns the servers and the namespace. They follow those of a Curator builder, and its chroot. */
    @Override
    @ForAuthors
    public String address() {
        CuratorSettings settings = servers.settings();
        return "zookeeper://" + ServerAddresses.canonical(settings.connectString()) + "?namespace="
                + settings.namespace();
    }

    /**
     * {@inheritDoc}
     *
     * <p>The backend sends each server of the connect string the four-letter word {@code srvr}, which servers allow by
     * default. The epoch is that of the newest zxid of the server. A member of an embedded ensemble in several
     * processes describes all members.
     */
    @Override
    @ForAuthors
    public CompletableFuture<BackendView> describe() {
        requireOpen();
        return servers.statuses().thenApply(ServerStatus::viewOf);
    }

    @Override
    public void close() {
        closed = true;
        List<SessionConnector> all = List.copyOf(sessions);
        // All at once, so that a service that does not answer costs one timeout and not one per session.
        all.forEach(SessionConnector::startClosing);
        all.forEach(SessionConnector::close);
        servers.close();
    }
}
