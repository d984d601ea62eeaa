package io.quorate.remote.internal.session;

import io.quorate.Key;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * The user's {@code ZooKeeperOptions} in the terms of ZooKeeper's client. That class describes the components.
 *
 * @param connectionTimeout null if the user has set none
 * @param hasOwnAcl whether the user has chosen the {@code acl}, so that a Curator builder must not choose another
 * @param requiresSasl whether a failed SASL login ends the session
 */
public record ClientOptions(
        String connectString,
        @Nullable Duration connectionTimeout,
        Key namespace,
        List<AuthInfo> logins,
        boolean requiresSasl,
        List<ACL> acl,
        boolean hasOwnAcl,
        Map<String, String> clientProperties,
        int maxValueBytes,
        int maxRequestBytes,
        boolean deferSetup,
        @Nullable Supplier<CuratorFrameworkFactory.Builder> curator,
        Ticker ticker) {

    public static final Duration DEFAULT_CONNECTION_TIMEOUT = Duration.ofSeconds(10);

    /** Leaves out the components, because logins and properties contain secrets. */
    @Override
    public String toString() {
        return "ClientOptions";
    }
}
