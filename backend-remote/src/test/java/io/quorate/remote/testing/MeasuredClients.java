package io.quorate.remote.testing;

import io.quorate.Key;
import io.quorate.Quorate;
import java.time.Duration;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;

/** Opens the clients whose frames the tests count. */
final class MeasuredClients {

    /**
     * The longest that the servers grant. A session renews itself every sixth of it, so that no renewal falls into a
     * measurement.
     */
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(SessionTimeouts.MAXIMUM_MILLIS);

    private static final int CURATOR_MILLIS = 10_000;

    private MeasuredClients() {}

    static Quorate openQuorate(String connectString) throws InterruptedException {
        return openQuorate(connectString, Key.ROOT);
    }

    static Quorate openQuorate(String connectString, Key namespace) throws InterruptedException {
        return Quorate.builder()
                .sessionTimeout(SESSION_TIMEOUT)
                .namespace(namespace)
                // The figures omit the requests that each session makes once.
                .marksNamespace(false)
                .open("zookeeper://" + connectString + "?maxSessionTimeout=" + SESSION_TIMEOUT);
    }

    /** Returns a client of Curator that is connected. */
    static CuratorFramework openCurator(String connectString) throws InterruptedException {
        return openCurator(connectString, new RetryOneTime(100));
    }

    static CuratorFramework openCurator(String connectString, RetryPolicy retries) throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(connectString)
                .sessionTimeoutMs(CURATOR_MILLIS)
                .connectionTimeoutMs(CURATOR_MILLIS)
                .retryPolicy(retries)
                .ensembleTracker(false)
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }
}
