package io.quorate.remote.internal.session;

import io.quorate.remote.internal.request.Chunks;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.jspecify.annotations.Nullable;

/**
 * The properties of ZooKeeper's client: the user's, and the few that the adapter relies on.
 *
 * <p>The user's Curator clients may share the given configuration, so it must not change. It cannot be copied either,
 * because it does not list its keys.
 */
public final class ClientProperties extends ZKClientConfig {

    /** The client accepts replies of at least this size. ZooKeeper's default of 1 MiB is meant for single nodes. */
    private static final int MIN_REPLY_LIMIT = 320 * 1024 * 1024;

    /** More than the bytes that a reply needs for one node beside its value. */
    private static final int NODE_OVERHEAD = 256;

    private final ZKClientConfig given;
    private final Map<String, String> overrides;

    /**
     * Combines the properties. Those of the options take precedence.
     *
     * @param given the configuration of the Curator builder; null for the system properties
     * @param closeMillis the limit of the only blocking request, which ends the session, unless the user has set one
     */
    ClientProperties(ClientOptions options, @Nullable ZKClientConfig given, int closeMillis) {
        this.given = given == null ? new ZKClientConfig() : given;
        this.overrides = new HashMap<>(options.clientProperties());
        if (getProperty(ZOOKEEPER_REQUEST_TIMEOUT) == null) {
            overrides.put(ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(closeMillis));
        }
        if (getProperty(ENABLE_CLIENT_SASL_KEY) == null && !mayLogIn(options)) {
            // SASL looks up the name of a server's address. TLS would then reject a certificate for that address.
            overrides.put(ENABLE_CLIENT_SASL_KEY, "false");
        }
        // With a lower limit, the client would close the connection at a larger reply, and the read would never end.
        overrides.put(JUTE_MAXBUFFER, Integer.toString(Math.max(replyLimit(options), getInt(JUTE_MAXBUFFER, 0))));
        // The adapter's watches outlast a reconnection.
        overrides.put(DISABLE_AUTO_WATCH_RESET, "false");
    }

    /** Returns a limit with room for the largest read: {@value Chunks#MOST} nodes that all have the largest value. */
    private static int replyLimit(ClientOptions options) {
        long largestRead = Chunks.MOST * ((long) options.maxValueBytes() + NODE_OVERHEAD);
        return (int) Math.min(Integer.MAX_VALUE, Math.max(MIN_REPLY_LIMIT, largestRead));
    }

    private boolean mayLogIn(ClientOptions options) {
        try {
            return options.requiresSasl()
                    || getProperty(LOGIN_CONTEXT_NAME_KEY) != null
                    || Configuration.getConfiguration().getAppConfigurationEntry(LOGIN_CONTEXT_NAME_KEY_DEFAULT)
                            != null;
        } catch (SecurityException unreadable) {
            // ZooKeeper's client reports it.
            return true;
        }
    }

    /** Returns the largest value that ZooKeeper's decoder is sure to read. It knows only the system property. */
    public static int readableValueBytes() {
        return Integer.getInteger(ZKConfig.JUTE_MAXBUFFER, Integer.MAX_VALUE);
    }

    @Override
    public @Nullable String getProperty(String key) {
        // The constructor of the superclass may ask before the fields are set.
        return overrides == null ? super.getProperty(key) : overrides.getOrDefault(key, given.getProperty(key));
    }

    @Override
    public String getProperty(String key, String defaultValue) {
        String value = getProperty(key);
        return value == null ? defaultValue : value;
    }

    @Override
    public void setProperty(String key, String value) {
        if (overrides == null) {
            super.setProperty(key, value);
        } else {
            overrides.put(key, value);
        }
    }
}
