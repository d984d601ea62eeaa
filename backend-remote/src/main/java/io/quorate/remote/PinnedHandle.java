package io.quorate.remote;

import static java.util.Objects.requireNonNull;

import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Creates one handle, and passes its events to the adapter before Curator reacts.
 *
 * <p>Curator does not receive disconnections. If one lasts for a session timeout by its own clock, it would inject an
 * expiry into the handle, which cannot be switched off. Only the servers decide whether a session has expired, and
 * after an outage of the whole ensemble they keep it alive. Curator does not receive expiries either, because it would
 * create a new handle.
 */
final class PinnedHandle implements ZookeeperFactory {

    private final ZookeeperFactory delegate;
    private final Watcher watcher;
    private volatile @Nullable ZooKeeper zooKeeper;

    PinnedHandle(ZookeeperFactory delegate, Watcher watcher) {
        this.delegate = delegate;
        this.watcher = watcher;
    }

    @Override
    public ZooKeeper newZooKeeper(String connectString, int sessionTimeout, Watcher curator, boolean canBeReadOnly)
            throws Exception {
        return pin(delegate.newZooKeeper(connectString, sessionTimeout, observed(curator), false));
    }

    @Override
    public ZooKeeper newZooKeeper(
            String connectString,
            int sessionTimeout,
            Watcher curator,
            boolean canBeReadOnly,
            ZKClientConfig clientConfig)
            throws Exception {
        return pin(delegate.newZooKeeper(connectString, sessionTimeout, observed(curator), false, clientConfig));
    }

    private Watcher observed(Watcher curator) {
        if (zooKeeper != null) {
            throw new IllegalStateException("the session has ended and is not replaced");
        }
        return (WatchedEvent event) -> {
            watcher.process(event);
            if (isForCurator(event.getState())) {
                curator.process(event);
            }
        };
    }

    private static boolean isForCurator(Watcher.Event.KeeperState state) {
        return state != Watcher.Event.KeeperState.Disconnected && state != Watcher.Event.KeeperState.Expired;
    }

    /** Returns the handle, once Curator has started. */
    ZooKeeper zooKeeper() {
        return requireNonNull(zooKeeper, "not started");
    }

    private ZooKeeper pin(ZooKeeper made) {
        zooKeeper = made;
        return made;
    }
}
