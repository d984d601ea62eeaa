package io.quorate.remote;

import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Lets a client of ZooKeeper reconnect at once. It otherwise sleeps for up to a second after each lost connection, and
 * for a second after it has tried all servers, and each test with a fault would wait for that.
 */
final class PromptServerList implements HostProvider {

    private static final long LONGEST_PAUSE_MILLIS = 50;

    private final HostProvider servers;
    private volatile boolean wasConnected;

    PromptServerList(Collection<InetSocketAddress> servers) {
        this.servers = new StaticHostProvider(servers);
    }

    /** Returns a builder for clients that use such a list. */
    static CuratorFrameworkFactory.Builder curator() {
        return CuratorFrameworkFactory.builder().zookeeperFactory(new DefaultZookeeperFactory() {
            @Override
            public ZooKeeper newZooKeeper(
                    String servers, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config)
                    throws Exception {
                PromptServerList list = new PromptServerList(new ConnectStringParser(servers).getServerAddresses());
                return new ZooKeeper(servers, timeout, watcher, readOnly, list, config);
            }
        });
    }

    @Override
    public InetSocketAddress next(long pauseMillis) {
        InetSocketAddress next = servers.next(Math.min(pauseMillis, LONGEST_PAUSE_MILLIS));
        if (wasConnected) {
            // The client's thread calls this, then sleeps for a random time, and connects as soon as the sleep ends or
            // is interrupted.
            Thread.currentThread().interrupt();
        }
        return next;
    }

    @Override
    public void onConnected() {
        servers.onConnected();
        wasConnected = true;
    }

    @Override
    public int size() {
        return servers.size();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> changed, InetSocketAddress current) {
        return servers.updateServerList(changed, current);
    }
}
