package io.quorate.remote.internal.session;

import com.google.common.math.IntMath;
import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.math.RoundingMode;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the servers of a session as ZooKeeper's client does. In addition, it knows the current server, can leave it,
 * and limits the wait for a silent one. Thread-safe.
 */
final class ServerRotation implements HostProvider {

    /** The longest time that a server has to accept a reconnection. */
    private static final int LONGEST_WAIT_MILLIS = 5_000;

    private final HostProvider delegate;
    private final int sessionTimeoutMillis;
    private final int firstWaitMillis;
    private volatile List<InetSocketAddress> servers;
    private volatile @Nullable InetSocketAddress current;
    private volatile boolean leaving;

    ServerRotation(String connectString, int sessionTimeoutMillis, int connectionTimeoutMillis) {
        this.servers = new ConnectStringParser(connectString).getServerAddresses();
        this.delegate = new StaticHostProvider(servers);
        this.sessionTimeoutMillis = sessionTimeoutMillis;
        this.firstWaitMillis = Math.max(LONGEST_WAIT_MILLIS, connectionTimeoutMillis / 2);
    }

    /**
     * Returns an inflated number of servers. ZooKeeper's client uses it only to divide the session timeout, and waits
     * that long for each server. A third of the timeout, spent on a frozen server, would cost the session its leases.
     * The first connection needs a write, which may be slow, so it gets up to half of the connection timeout.
     */
    @Override
    public int size() {
        int wait = current == null ? firstWaitMillis : LONGEST_WAIT_MILLIS;
        return distinctServers().size() == 1
                ? delegate.size()
                : Math.max(delegate.size(), IntMath.divide(sessionTimeoutMillis, wait, RoundingMode.CEILING));
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        InetSocketAddress next = delegate.next(spinDelay);
        current = next;
        return next;
    }

    @Override
    public void onConnected() {
        delegate.onConnected();
    }

    /** The client closes its socket if this returns true. {@link #leave} relies on that, and keeps the list. */
    @Override
    public boolean updateServerList(Collection<InetSocketAddress> changed, InetSocketAddress connected) {
        if (leaving) {
            return true;
        }
        servers = List.copyOf(changed);
        return delegate.updateServerList(changed, connected);
    }

    /** Closes the socket of the handle, which then connects to the next server. */
    void leave(ZooKeeper handle) throws IOException {
        leaving = true;
        try {
            handle.updateServerList(otherServers());
        } finally {
            leaving = false;
        }
    }

    /** Returns the connect string without the current server. A single name stays: it may lead to several servers. */
    String otherServers() {
        InetSocketAddress excluded = current;
        List<String> all = distinctServers();
        return all.stream()
                .filter(server -> all.size() == 1 || excluded == null || !server.equals(nameOf(excluded)))
                .collect(Collectors.joining(","));
    }

    private List<String> distinctServers() {
        return servers.stream().map(ServerRotation::nameOf).distinct().toList();
    }

    private static String nameOf(InetSocketAddress server) {
        return HostAndPort.fromParts(server.getHostString(), server.getPort()).toString();
    }
}
