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
 * Apache ZooKeeper as a backend.
 *
 * <p>Every session has a Curator client of its own, so that its entries, watches and connection end together. A session
 * is never replaced: once the servers have ended it, it stays expired.
 *
 * <p>The default session timeout is 30 seconds, or the nearest one that the options and the servers allow.
 *
 * <p>Values are stored unchanged as the data of nodes, so that other tools can read them. A revision is a zxid. The
 * adapter keeps nodes of its own below {@code /quorate} in its namespace, and creates them with the first session.
 * Servers and clients of version 3.9 or newer report the revisions of events. Older servers, from 3.6 on, and older
 * clients, from 3.7 on, cost some more requests.
 *
 * <p>If another tool deletes an entry and creates it again, {@code Unchanged} guards and expected revisions may accept
 * the new entry, because ZooKeeper cannot distinguish the two. This does not happen with entries that only Quorate
 * changes, unless an operator deletes the nodes below {@code /quorate}. The adapter then creates these nodes again.
 * Leases remain valid.
 *
 * <p>Thread-safe.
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

    /** Returns the configuration. */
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
