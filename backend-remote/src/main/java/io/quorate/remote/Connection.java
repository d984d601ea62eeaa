package io.quorate.remote;

import static java.util.Objects.requireNonNullElse;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import io.quorate.Subscription;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.curator.RetryPolicy;
import org.apache.curator.RetrySleeper;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.ThreadUtils;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Curator client of one session, with its only ZooKeeper handle.
 *
 * <p>Curator manages the connection, the ensemble and the authentication. After an expiry it would also replace the
 * handle, and with it the session. The factory in its builder therefore creates one handle and refuses a second one.
 */
final class Connection {

    private static final Logger log = BackendText.logger(Connection.class);

    /**
     * The largest reply that the client accepts. ZooKeeper's default of 1 MiB is meant for single nodes. Reads of many
     * nodes stay below this limit by their number of nodes, see {@link Chunks}.
     */
    private static final int MAX_REPLY_BYTES = 320 * 1024 * 1024;

    private static final RetryPolicy NO_RETRY = new NoRetry();

    private final CuratorFramework curator;
    private final PinnedHandle handle;
    private final List<AuthInfo> logins;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    Connection(ZooKeeperOptions config, Duration sessionTimeout, Watcher watcher) {
        CuratorFrameworkFactory.Builder builder = builder(config);
        ZKClientConfig client = clientConfig(config, builder.getZkClientConfig());
        handle = new PinnedHandle(builder.getZookeeperFactory(), watcher);
        logins = requireNonNullElse(builder.getAuthInfos(), List.of());
        curator = builder.sessionTimeoutMs(millis(sessionTimeout))
                // Curator logs a warning if it is longer than the session timeout. Opening has a timeout of its own.
                .connectionTimeoutMs(Math.min(millis(config.connectionTimeout()), millis(sessionTimeout)))
                .waitForShutdownTimeoutMs(millis(config.connectionTimeout()))
                .maxCloseWaitMs(millis(config.connectionTimeout()))
                .retryPolicy(NO_RETRY)
                .canBeReadOnly(false)
                .ensembleTracker(false)
                .defaultData(new byte[0])
                .threadFactory(recording(builder.getThreadFactory()))
                .zookeeperFactory(handle)
                .zkClientConfig(client)
                .build();
    }

    private static CuratorFrameworkFactory.Builder builder(ZooKeeperOptions config) {
        CuratorFrameworkFactory.Builder builder = config.curator() == null
                ? CuratorFrameworkFactory.builder()
                : config.curator().get();
        if (builder.getEnsembleProvider() == null) {
            builder.connectString(reconnectable(config.connectString()));
        }
        if (config.authentication() instanceof ZooKeeperOptions.Authentication.Digest digest) {
            builder.authorization("digest", ZooKeeperOptions.credentials(digest));
        }
        return builder;
    }

    /**
     * Names a single server twice. ZooKeeper's client pauses for a second after it has tried every server of its list.
     * With one server, that would be before the first attempt to reconnect.
     */
    private static String reconnectable(String connectString) {
        return connectString.contains(",") ? connectString : connectString + "," + connectString;
    }

    /** Returns the connect string that a new session would use. */
    static String connectString(ZooKeeperOptions config) {
        // An ensemble provider of the user's may know no servers before it has started.
        return requireNonNullElse(builder(config).getEnsembleProvider().getConnectionString(), config.connectString());
    }

    /** Returns the settings of ZooKeeper's client, such as those for TLS, for requests outside a session. */
    static ZKClientConfig clientConfig(ZooKeeperOptions config) {
        return clientConfig(config, builder(config).getZkClientConfig());
    }

    private static ZKClientConfig clientConfig(ZooKeeperOptions config, @Nullable ZKClientConfig given) {
        ZKClientConfig client = given == null ? new ZKClientConfig() : given;
        if (!(config.authentication() instanceof ZooKeeperOptions.Authentication.Sasl) && given == null) {
            client.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        }
        // Limits the only blocking request, which ends the session, and leaves time to join the threads.
        client.setProperty(
                ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT,
                Integer.toString(Math.max(1, millis(config.connectionTimeout()) / 2)));
        for (Map.Entry<String, String> property : config.clientProperties().entrySet()) {
            client.setProperty(property.getKey(), property.getValue());
        }
        client.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(maxReplyBytes(config)));
        return client;
    }

    /** Ignores a lower limit: the client would close the connection at a larger reply, and the read would never end. */
    private static int maxReplyBytes(ZooKeeperOptions config) {
        String given = config.clientProperties().get(ZKConfig.JUTE_MAXBUFFER);
        if (given == null) {
            return MAX_REPLY_BYTES;
        }
        Integer bytes = Ints.tryParse(given.trim());
        if (bytes != null && bytes >= MAX_REPLY_BYTES) {
            return bytes;
        }
        log.warn(
                "The client property jute.maxbuffer is ignored, because it is not a decimal number of at least {};"
                        + " use maxRequestBytes to limit requests",
                MAX_REPLY_BYTES);
        return MAX_REPLY_BYTES;
    }

    /** Begins to connect, without waiting for a server. */
    void start() {
        curator.start();
    }

    /** Returns the handle. Only after {@link #start()}. */
    ZooKeeper zooKeeper() {
        return handle.zooKeeper();
    }

    /** Writes through another server on a new thread, which runs the action once a quorum has confirmed the write. */
    Subscription probe(Runnable whenConfirmed) {
        Probe probe = new Probe(
                watcher -> {
                    ZooKeeper second = handle.openSecond(watcher);
                    logins.forEach(login -> second.addAuthInfo(login.getScheme(), login.getAuth()));
                    return second;
                },
                whenConfirmed);
        inBackground("quorate-probe", probe);
        return probe;
    }

    /** Makes the client connect to another server. Does not block. */
    void leaveServer() {
        inBackground("quorate-reconnect", handle::leaveServer);
    }

    private void inBackground(String name, Runnable work) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        threads.add(thread);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            log.warn("No thread can be started to check a server that does not answer", e);
        }
    }

    /** Ends the session if a server answers within the connection timeout, and joins the threads. */
    private void close() {
        curator.close();
        for (Thread thread : threads) {
            Uninterruptibles.joinUninterruptibly(thread, Duration.ofSeconds(1));
        }
    }

    /** Closes the connection on a new thread, runs an action there afterwards, and returns the thread. */
    Thread closeOnThread(String name, Runnable then) {
        Runnable work = () -> {
            try {
                close();
            } finally {
                then.run();
            }
        };
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            log.warn("No thread can be started to close a connection. The calling thread closes it", e);
            work.run();
        }
        return thread;
    }

    private ThreadFactory recording(@Nullable ThreadFactory given) {
        ThreadFactory factory = given == null ? ThreadUtils.newThreadFactory("quorate-curator") : given;
        return task -> {
            Thread thread = factory.newThread(task);
            threads.add(thread);
            return thread;
        };
    }

    private static int millis(Duration duration) {
        return Math.max(1, Ints.saturatedCast(TimeUnit.MILLISECONDS.convert(duration)));
    }

    /** Never retries. The adapter decides about retries itself. */
    private static final class NoRetry implements RetryPolicy {

        @Override
        public boolean allowRetry(int retryCount, long elapsedTimeMs, RetrySleeper sleeper) {
            return false;
        }

        @Override
        public boolean allowRetry(Throwable exception) {
            return false;
        }
    }
}
