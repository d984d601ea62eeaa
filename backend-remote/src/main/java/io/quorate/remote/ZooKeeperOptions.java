package io.quorate.remote;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.net.HostAndPort;
import io.quorate.Bytes;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.remote.internal.request.Libraries;
import io.quorate.remote.internal.session.ClientOptions;
import io.quorate.remote.internal.session.ServerAddresses;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * The options of a ZooKeeper backend: servers, credentials, access rights and limits.
 *
 * <pre>{@code
 * ZooKeeperOptions options = ZooKeeperOptions.builder("zk1:2181,zk2:2181,zk3:2181")
 *         .connectionTimeout(Duration.ofSeconds(5))
 *         .build();
 * Backend backend = ZooKeeperBackend.create(options);
 * }</pre>
 *
 * <p>The options are immutable. Create them with {@link #builder}.
 */
public final class ZooKeeperOptions {

    /** The default of {@link #connectionTimeout()}: 10 seconds. */
    public static final Duration DEFAULT_CONNECTION_TIMEOUT = ClientOptions.DEFAULT_CONNECTION_TIMEOUT;

    /**
     * The default of {@link #maxRequestBytes()}: ZooKeeper's own default limit of 1 MiB, less a reserve for headers.
     */
    public static final int DEFAULT_MAX_REQUEST_BYTES = 1024 * 1024 - 16 * 1024;

    private final List<HostAndPort> servers;
    private final @Nullable Duration connectionTimeout;
    private final Key namespace;
    private final Authentication authentication;
    private final AccessControl accessControl;
    private final Map<String, String> clientProperties;
    private final int maxValueBytes;
    private final int maxCommitSize;
    private final int maxRequestBytes;
    private final boolean deferSetup;
    private final Duration minSessionTimeout;
    private final Duration maxSessionTimeout;
    private final @Nullable Supplier<CuratorFrameworkFactory.Builder> curator;
    private final Ticker ticker;

    private ZooKeeperOptions(Builder from) {
        this.servers = ServerAddresses.parse(from.connectString);
        this.connectionTimeout = from.connectionTimeout;
        this.namespace = from.namespace;
        this.authentication = from.authentication;
        this.accessControl = from.accessControl;
        this.clientProperties = Map.copyOf(from.clientProperties);
        this.maxValueBytes = from.maxValueBytes;
        this.maxCommitSize = from.maxCommitSize;
        this.maxRequestBytes = from.maxRequestBytes;
        this.deferSetup = from.deferSetup;
        this.minSessionTimeout = from.minSessionTimeout;
        this.maxSessionTimeout = from.maxSessionTimeout;
        this.curator = from.curator;
        this.ticker = from.ticker;
        requirePositive("connectionTimeout", connectionTimeout());
        requirePositive("minSessionTimeout", minSessionTimeout);
        if (maxSessionTimeout.compareTo(minSessionTimeout) < 0) {
            throw new IllegalArgumentException("maxSessionTimeout must not be below minSessionTimeout");
        }
        requirePositive("maxValueBytes", maxValueBytes);
        requirePositive("maxCommitSize", maxCommitSize);
        requirePositive("maxRequestBytes", maxRequestBytes);
        if (maxValueBytes > maxRequestBytes) {
            throw new IllegalArgumentException("maxValueBytes must not exceed maxRequestBytes");
        }
        requireNonNull(namespace, "namespace");
        requireNonNull(authentication, "authentication");
        requireNonNull(accessControl, "accessControl");
        requireNonNull(ticker, "ticker");
    }

    /**
     * Returns a builder for the given servers, such as {@code zk1:2181,zk2:2181}, with defaults for all other options.
     *
     * @throws IllegalStateException if ZooKeeper's client, Curator or Guava is too old. The message names the versions
     */
    public static Builder builder(String connectString) {
        Libraries.check();
        return new Builder(connectString);
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#connectString}. */
    public String connectString() {
        return Joiner.on(',').join(servers);
    }

    /** Returns the value of {@link Builder#connectionTimeout}. */
    public Duration connectionTimeout() {
        return connectionTimeout == null ? DEFAULT_CONNECTION_TIMEOUT : connectionTimeout;
    }

    /** Returns the value of {@link Builder#namespace}. */
    public Key namespace() {
        return namespace;
    }

    /** Returns the value of {@link Builder#authentication}. */
    public Authentication authentication() {
        return authentication;
    }

    /** Returns the value of {@link Builder#accessControl}. */
    public AccessControl accessControl() {
        return accessControl;
    }

    /** Returns the value of {@link Builder#clientProperties}. */
    public Map<String, String> clientProperties() {
        return clientProperties;
    }

    /** Returns the value of {@link Builder#maxValueBytes}. */
    public int maxValueBytes() {
        return maxValueBytes;
    }

    /** Returns the value of {@link Builder#maxCommitSize}. */
    public int maxCommitSize() {
        return maxCommitSize;
    }

    /** Returns the value of {@link Builder#deferSetup}. */
    public boolean deferSetup() {
        return deferSetup;
    }

    /** Returns the value of {@link Builder#maxRequestBytes}. */
    public int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Returns the value of {@link Builder#minSessionTimeout}. */
    public Duration minSessionTimeout() {
        return minSessionTimeout;
    }

    /** Returns the value of {@link Builder#maxSessionTimeout}. */
    public Duration maxSessionTimeout() {
        return maxSessionTimeout;
    }

    /** Returns the value of {@link Builder#curator}. */
    public @Nullable Supplier<CuratorFrameworkFactory.Builder> curator() {
        return curator;
    }

    /** Returns the value of {@link Builder#ticker}. */
    @ForAuthors
    public Ticker ticker() {
        return ticker;
    }

    /** Says how the client logs in to ZooKeeper. */
    public sealed interface Authentication {

        /**
         * Configures no login. The client can still log in through a TLS certificate, a JAAS section or your Curator
         * builder.
         */
        record None() implements Authentication {}

        /**
         * ZooKeeper's {@code digest} scheme. The client sends the secret unencrypted, so use TLS.
         *
         * @param user the name, without a colon
         * @param secret the password
         */
        record Digest(String user, Secret secret) implements Authentication {

            /** Checks the name. */
            public Digest {
                if (user.isEmpty() || user.indexOf(':') >= 0) {
                    throw new IllegalArgumentException("the user name must be non-empty and must not contain ':'");
                }
            }

            @Override
            public String toString() {
                return BackendText.describe(this);
            }
        }

        /**
         * Logs in with SASL. Configure it with {@link ZooKeeperOptions.Builder#clientProperties} and the JVM's JAAS
         * configuration.
         */
        record Sasl() implements Authentication {}
    }

    /** A secret that does not appear in logs or messages. */
    public static final class Secret {

        private final Bytes bytes;

        private Secret(Bytes bytes) {
            this.bytes = bytes;
        }

        /** Wraps a secret, encoded as UTF-8. */
        public static Secret of(String text) {
            return new Secret(Bytes.utf8(text));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Secret that && bytes.equals(that.bytes);
        }

        @Override
        public int hashCode() {
            return bytes.hashCode();
        }

        /** Returns asterisks. */
        @Override
        public String toString() {
            return "***";
        }
    }

    /** The access rights of new nodes. */
    public sealed interface AccessControl {

        /**
         * Chooses the access rights based on the other options. This is the default access control. If your Curator
         * builder has an {@code aclProvider}, that provider decides. Otherwise, the rights are {@link CreatorOnly} with
         * a digest or SASL {@link Authentication}, or if the session has logged in through a JAAS section. In all other
         * cases they are {@link Open}.
         */
        record Automatic() implements AccessControl {}

        /** All rights for all clients. */
        record Open() implements AccessControl {}

        /** All rights for the authenticated creator, and none for others. */
        record CreatorOnly() implements AccessControl {}

        /**
         * The rights of an access control list that you supply.
         *
         * @param acl ZooKeeper's access control list, not empty
         */
        record Explicit(List<ACL> acl) implements AccessControl {

            /** Copies the list. */
            public Explicit {
                acl = List.copyOf(acl);
                if (acl.isEmpty()) {
                    throw new IllegalArgumentException("an explicit access control list must not be empty");
                }
            }

            @Override
            public String toString() {
                return BackendText.describe(this);
            }
        }
    }

    ClientOptions forClient() {
        return new ClientOptions(
                connectString(),
                connectionTimeout,
                namespace,
                authentication instanceof Authentication.Digest digest ? List.of(login(digest)) : List.of(),
                authentication instanceof Authentication.Sasl,
                acl(),
                !(accessControl instanceof AccessControl.Automatic),
                clientProperties,
                maxValueBytes,
                maxRequestBytes,
                deferSetup,
                curator,
                ticker);
    }

    /** Returns the access control list of new nodes, unless a login through a JAAS section closes them. */
    List<ACL> acl() {
        if (accessControl instanceof AccessControl.Explicit explicit) {
            return explicit.acl();
        }
        boolean creatorOnly = accessControl instanceof AccessControl.CreatorOnly
                || (accessControl instanceof AccessControl.Automatic
                        && !(authentication instanceof Authentication.None));
        return creatorOnly ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
    }

    private static AuthInfo login(Authentication.Digest digest) {
        String text = digest.user() + ":" + digest.secret().bytes.utf8();
        return new AuthInfo("digest", text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns all options except secrets. The string lists the names of the client properties, but not their values.
     */
    @Override
    public String toString() {
        return "ZooKeeperOptions[connectString=" + connectString()
                + ", connectionTimeout=" + BackendText.format(connectionTimeout())
                + ", namespace=" + namespace
                + ", authentication=" + authentication
                + ", accessControl=" + accessControl
                + ", clientProperties=" + new TreeSet<>(clientProperties.keySet())
                + ", maxValueBytes=" + maxValueBytes
                + ", maxCommitSize=" + maxCommitSize
                + ", maxRequestBytes=" + maxRequestBytes
                + ", deferSetup=" + deferSetup
                + ", sessionTimeout=" + BackendText.format(minSessionTimeout) + ".."
                + BackendText.format(maxSessionTimeout) + "]";
    }

    private static void requirePositive(String name, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, but is " + BackendText.format(duration));
        }
    }

    private static void requirePositive(String name, int value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String connectString;
        private @Nullable Duration connectionTimeout;
        private Key namespace = Key.ROOT;
        private Authentication authentication = new Authentication.None();
        private AccessControl accessControl = new AccessControl.Automatic();
        private Map<String, String> clientProperties = Map.of();
        private int maxValueBytes = Capabilities.DEFAULT_MAX_VALUE_BYTES;
        private int maxCommitSize = Capabilities.DEFAULT_MAX_COMMIT_SIZE;
        private int maxRequestBytes = DEFAULT_MAX_REQUEST_BYTES;
        private boolean deferSetup;
        private Duration minSessionTimeout = Duration.ofSeconds(4);
        private Duration maxSessionTimeout = Duration.ofDays(1);
        private @Nullable Supplier<CuratorFrameworkFactory.Builder> curator = null;
        private Ticker ticker = Ticker.system();

        private Builder(String connectString) {
            this.connectString = connectString;
        }

        private Builder(ZooKeeperOptions from) {
            this.connectString = from.connectString();
            this.connectionTimeout = from.connectionTimeout;
            this.namespace = from.namespace;
            this.authentication = from.authentication;
            this.accessControl = from.accessControl;
            this.clientProperties = from.clientProperties;
            this.maxValueBytes = from.maxValueBytes;
            this.maxCommitSize = from.maxCommitSize;
            this.maxRequestBytes = from.maxRequestBytes;
            this.deferSetup = from.deferSetup;
            this.minSessionTimeout = from.minSessionTimeout;
            this.maxSessionTimeout = from.maxSessionTimeout;
            this.curator = from.curator;
            this.ticker = from.ticker;
        }

        /**
         * Sets the servers, as {@code host:port} pairs separated by commas. Do not append a chroot path: use
         * {@link #namespace} instead.
         */
        public Builder connectString(String value) {
            this.connectString = value;
            return this;
        }

        /**
         * Sets how long the backend waits for a server when it opens or closes a session. The value must be positive.
         * The default is 10 seconds, or 20 seconds if the Curator builder has its own {@code zookeeperFactory}. A
         * closing session waits a quarter of this time for its operations in flight, and then fails the remaining ones.
         */
        public Builder connectionTimeout(Duration value) {
            this.connectionTimeout = value;
            return this;
        }

        /**
         * Sets the path below which this backend stores all its entries. The default is the root.
         *
         * <p>Give all clients that share data exactly the same namespace. For example, if one client uses
         * {@code /shop}, do not let another client change the entries below {@code /shop} from the root namespace.
         * Quorate keeps track of deleted and recreated entries separately for each namespace. So a write that requires
         * an unchanged entry could succeed although the other client has replaced that entry.
         */
        public Builder namespace(Key value) {
            this.namespace = value;
            return this;
        }

        /** Sets how the client logs in. The default is {@link Authentication.None}. */
        public Builder authentication(Authentication value) {
            this.authentication = value;
            return this;
        }

        /** Sets the access rights of the nodes that the client creates. */
        public Builder accessControl(AccessControl value) {
            this.accessControl = value;
            return this;
        }

        /**
         * Sets properties of ZooKeeper's client for this backend alone, such as TLS and SASL settings. Use the property
         * names of ZooKeeper's {@code ZKClientConfig}. These properties override the JVM's system properties, and their
         * values do not appear in logs or messages. Regardless of these properties, the client accepts replies of up to
         * 320 MiB, and restores its watches after it reconnects.
         */
        public Builder clientProperties(Map<String, String> value) {
            this.clientProperties = value;
            return this;
        }

        /** Sets the maximum size of an entry's value, in bytes. The default is 512 KiB. */
        public Builder maxValueBytes(int value) {
            this.maxValueBytes = value;
            return this;
        }

        /** Sets the maximum number of guards (conditions) and operations in one commit. The default is 128. */
        public Builder maxCommitSize(int value) {
            this.maxCommitSize = value;
            return this;
        }

        /**
         * Sets the maximum size of a request, in bytes. It must not exceed the {@code jute.maxbuffer} of the servers.
         * This value also limits a session's ephemeral nodes, such as those of its locks. The backend refuses to create
         * another one if their paths together would exceed twice this size.
         */
        public Builder maxRequestBytes(int value) {
            this.maxRequestBytes = value;
            return this;
        }

        /**
         * Sets whether to delay creating the namespace and the backend's bookkeeping nodes until the first commit or
         * backup. The default is false: the first session creates them.
         *
         * <p>Use this option for a tool that only reads, so that a mistyped namespace leaves no nodes behind. While the
         * nodes are missing, a snapshot that you read may report a revision that is older than the servers' latest
         * revision.
         */
        public Builder deferSetup(boolean value) {
            this.deferSetup = value;
            return this;
        }

        /**
         * Sets the shortest session timeout that a client may ask for. The default is 4 seconds. Set it to the shortest
         * timeout that your servers grant. By default, that is twice their {@code tickTime}.
         */
        public Builder minSessionTimeout(Duration value) {
            this.minSessionTimeout = value;
            return this;
        }

        /**
         * Sets the longest session timeout that a client may ask for; one day by default. If the servers grant a
         * shorter timeout than the client asks for, the session uses the shorter timeout and logs a warning.
         */
        public Builder maxSessionTimeout(Duration value) {
            this.maxSessionTimeout = value;
            return this;
        }

        /**
         * Sets a supplier of Curator builders, so that you can reuse your Curator settings. The backend creates the
         * Curator client of each session from such a builder, and never changes the builder. It also calls the supplier
         * in {@link ZooKeeperBackend#create}, and during an outage to look for new server addresses.
         *
         * <p>The Curator builder's servers take precedence over {@link #connectString}, and {@link #namespace} is
         * relative to the Curator builder's namespace. Each session starts and closes the builder's
         * {@code ensembleProvider}. The {@code aclProvider} must not block, because it runs on the thread that
         * processes the session's events. The guide to the backends lists the Curator settings that Quorate refuses or
         * treats differently.
         */
        public Builder curator(Supplier<CuratorFrameworkFactory.Builder> value) {
            this.curator = value;
            return this;
        }

        /** Sets the source of elapsed time. */
        @ForAuthors
        public Builder ticker(Ticker value) {
            this.ticker = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range. The message names the option
         */
        public ZooKeeperOptions build() {
            return new ZooKeeperOptions(this);
        }
    }
}
