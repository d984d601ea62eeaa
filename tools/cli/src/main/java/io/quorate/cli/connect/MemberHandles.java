package io.quorate.cli.connect;

import io.quorate.embedded.internal.operator.OperatorClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.List;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Creates ZooKeeper handles that present the secret of one run of a member, and that expire with that run. */
record MemberHandles(OperatorClient member) implements ZookeeperFactory {

    @Override
    public ZooKeeper newZooKeeper(String servers, int timeoutMillis, Watcher watcher, boolean canBeReadOnly)
            throws IOException {
        return newZooKeeper(servers, timeoutMillis, watcher, canBeReadOnly, null);
    }

    @Override
    public ZooKeeper newZooKeeper(
            String servers, int timeoutMillis, Watcher watcher, boolean canBeReadOnly, @Nullable ZKClientConfig config)
            throws IOException {
        CheckedAddress address = new CheckedAddress(member);
        byte[] password = member.file().secret().toByteArray();
        ZooKeeper handle = new ZooKeeper(servers, timeoutMillis, watcher, 0, password, false, address, config);
        address.handle = handle;
        return handle;
    }

    /** Asks for the member's proof before each reconnection, because another process may have taken its port. */
    private static final class CheckedAddress implements HostProvider {

        private static final long RETRY_MILLIS = 100;

        private final OperatorClient member;
        private final HostProvider delegate;
        private volatile @Nullable ZooKeeper handle;

        CheckedAddress(OperatorClient member) {
            this.member = member;
            this.delegate = new StaticHostProvider(List.of(member.file().address()));
        }

        @Override
        public InetSocketAddress next(long spinMillis) {
            InetSocketAddress address = delegate.next(Math.min(spinMillis, RETRY_MILLIS));
            ZooKeeper known = handle;
            try {
                if (known != null) {
                    member.describe();
                }
                return address;
            } catch (IOException e) {
                // A frozen member may wake up. Each other failure means that its run is over.
                if (known != null && !(e instanceof SocketTimeoutException)) {
                    known.getTestable().injectSessionExpiration();
                }
                return InetSocketAddress.createUnresolved(address.getHostString(), address.getPort());
            }
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public void onConnected() {
            delegate.onConnected();
        }

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            return false;
        }
    }
}
