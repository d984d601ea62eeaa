package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.remote.ZooKeeperOptions.AccessControl;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.internal.request.Chunks;
import io.quorate.remote.internal.session.Connection;
import io.quorate.remote.internal.session.CuratorSettings;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The system properties of ZooKeeper's client and the JAAS configuration count as they do for Curator. */
@Gate
@Isolated
@Timeout(60)
final class ClientPropertiesTest {

    /** The properties whose value the backend may replace. The guide lists them. */
    static final Set<String> DIFFERENT = Set.of("jute.maxbuffer", "zookeeper.disableAutoWatchReset");

    private static final ZooKeeperOptions OPTIONS =
            ZooKeeperOptions.builder("unused").build();

    private static final String DIGEST = DigestLoginModule.class.getName();
    private static final ACL SHOP = new ACL(ZooDefs.Perms.ALL, new Id("sasl", "shop"));

    private final Properties before = (Properties) System.getProperties().clone();

    @AfterEach
    void restore() {
        System.setProperties(before);
        Configuration.setConfiguration(null);
    }

    @Test
    void eachPropertyReachesTheClient() throws Exception {
        Set<String> keys = new HashSet<>();
        for (Field field : ZKClientConfig.class.getFields()) {
            if (field.get(null) instanceof String key && !field.getName().endsWith("_DEFAULT")) {
                keys.add(key);
            }
        }
        try (ClientX509Util tls = new ClientX509Util()) {
            keys.add(tls.getSslTruststoreLocationProperty());
        }
        keys.forEach(key -> System.setProperty(key, "4711"));
        ZKClientConfig plain = new ZKClientConfig();
        ZKClientConfig ours = Connection.clientConfig(new CuratorSettings(OPTIONS.forClient()));

        assertThat(keys)
                .hasSizeGreaterThan(10)
                .filteredOn(key -> !plain.getProperty(key, "").equals(ours.getProperty(key, "")))
                .containsExactlyInAnyOrderElementsOf(DIFFERENT);
    }

    @Test
    void bufferLimitRaisesRepliesAndLowersValues() {
        System.setProperty("jute.maxbuffer", "0x20000000");
        assertThat(Connection.clientConfig(new CuratorSettings(OPTIONS.forClient()))
                        .getInt("jute.maxbuffer", 0))
                .isEqualTo(0x20000000);

        System.setProperty("jute.maxbuffer", "300000");
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(OPTIONS)) {
            assertThat(backend.capabilities().maxValueBytes()).isEqualTo(300_000);
        }
    }

    @Test
    void replyLimitHasRoomForOneReadOfTheLargestValues() {
        int largest = 1_000_000;
        ZooKeeperOptions options = OPTIONS.toBuilder().maxValueBytes(largest).build();

        assertThat(Connection.clientConfig(new CuratorSettings(options.forClient()))
                        .getInt("jute.maxbuffer", 0))
                .isGreaterThan(Chunks.MOST * largest);
    }

    @Test
    void configurationOfTheBuilderStaysUnchanged() {
        ZKClientConfig shared = new ZKClientConfig();
        Connection.clientConfig(new CuratorSettings(OPTIONS.toBuilder()
                .curator(() -> CuratorFrameworkFactory.builder().zkClientConfig(shared))
                .build()
                .forClient()));

        assertThat(shared.getProperty("jute.maxbuffer")).isNull();
    }

    @Test
    void uriLogsInWithTheClientSection() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                CuratorFramework curator =
                        CuratorFrameworkFactory.newClient(servers.connectString(), new RetryOneTime(1))) {
            curator.start();
            curator.create().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath("/shop");
            String uri = "zookeeper://" + servers.connectString() + "/shop";

            try (Quorate quorate = Quorate.open(uri)) {
                quorate.lock("one").acquire().close();
            }
            jaas("wrong");
            assertThatThrownBy(() -> Quorate.open(uri))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("JAAS");
            System.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Missing");
            assertThatThrownBy(() -> Quorate.open(uri + "/new")).hasMessageContainingAll("NOAUTH", "SASL login failed");
        }
    }

    @Test
    void loginThroughAUriClosesEachNewNode() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                CuratorFramework curator = startCurator(servers);
                Quorate quorate = Quorate.open("zookeeper://" + servers.connectString() + "/shop");
                LockLease lease = quorate.lock("one").acquire()) {
            quorate.atomicLong("sum").addAndGet(lease.token());

            for (String path : nodesBelow("/shop", curator)) {
                assertThat(curator.getACL().forPath(path)).as(path).containsExactly(SHOP);
            }
        }
    }

    @Test
    void sessionKeepsItsClosedNodesAfterAReconnection() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperBackend backend = ZooKeeperBackend.create(
                        ZooKeeperOptions.builder(servers.connectString()).build())) {
            Session session = await(backend.open(SessionOptions.builder("x").build()));
            servers.restart();

            assertThat(await(session.get(Key.of("nothing"), Read.LATEST))).isEmpty();
        }
    }

    @Test
    void sectionWithoutALoginLeavesTheNodesOpen() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            // The section exists, but its login fails in the client, as with a missing keytab.
            jaas("no.such.LoginModule", "shop", "secret");

            assertThat(accessListOfANewNode(ZooKeeperOptions.builder(servers.connectString())))
                    .isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        }
    }

    @Test
    void disabledSaslLeavesTheNodesOpen() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            assertThat(accessListOfANewNode(ZooKeeperOptions.builder(servers.connectString())
                            .clientProperties(Map.of(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false"))))
                    .isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        }
    }

    @Test
    void loginThatTheServerRefusesCreatesNoNode() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            jaas("wrong");

            assertRefusedWithoutNodes(servers, "JAAS");
        }
    }

    @Test
    void serverWithoutSaslRefusesTheLogin() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            enableSasl();

            assertRefusedWithoutNodes(servers, "JAAS");
        }
    }

    /** Such a server accepts the login, but no access list can name it. */
    @Test
    void serverWithoutTheSaslProviderIsNamed() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            System.clearProperty("zookeeper.authProvider.sasl");
            reloadProviders();

            assertRefusedWithoutNodes(servers, "SASLAuthenticationProvider");
        }
    }

    @Test
    void chosenAccessControlOutranksAnOptionalLogin() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            assertThat(accessListOfANewNode(
                            ZooKeeperOptions.builder(servers.connectString()).accessControl(new AccessControl.Open())))
                    .isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        }
    }

    /** An instance of an earlier release behaves like one with {@code AccessControl.Open}. */
    @Test
    void instanceWithOpenNodesSharesThoseOfItsIdentity() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                CuratorFramework curator = startCurator(servers)) {
            useRecipes(servers, new AccessControl.Open(), "old");
            useRecipes(servers, new AccessControl.Automatic(), "old", "new");
            useRecipes(servers, new AccessControl.Open(), "old", "new");
            for (String path : nodesBelow("/shop", curator)) {
                curator.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(path);
            }
            useRecipes(servers, new AccessControl.Automatic(), "old", "new");

            jaas(DIGEST, "host2", "secret");
            assertThatThrownBy(() -> useRecipes(servers, new AccessControl.Automatic()))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContainingAll("NOAUTH", "AccessControl.Explicit");
        }
    }

    @Test
    void explicitListLetsSeveralIdentitiesShareNodes() throws Exception {
        enableSasl();
        AccessControl both =
                new AccessControl.Explicit(List.of(SHOP, new ACL(ZooDefs.Perms.ALL, new Id("sasl", "host2"))));
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            useRecipes(servers, new AccessControl.Open(), "old");
            useRecipes(servers, both, "old", "new");
            jaas(DIGEST, "host2", "secret");
            useRecipes(servers, new AccessControl.Open(), "old", "new");
            useRecipes(servers, both, "old", "new");
        }
    }

    private static void useRecipes(ZooKeeperServers servers, AccessControl access, String... names) throws Exception {
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(servers.connectString())
                        .namespace(Key.of("/shop"))
                        .accessControl(access)
                        .build());
                Quorate quorate = Quorate.open(backend)) {
            for (String name : names) {
                quorate.lock(name).acquire().close();
                quorate.atomicLong(name).addAndGet(1);
            }
        }
    }

    private static void assertRefusedWithoutNodes(ZooKeeperServers servers, String advice) throws Exception {
        assertThatThrownBy(() -> Quorate.open("zookeeper://" + servers.connectString() + "/shop")
                        .close())
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining(advice);
        System.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        try (CuratorFramework curator = startCurator(servers)) {
            assertThat(curator.checkExists().forPath("/shop")).isNull();
        }
    }

    private static CuratorFramework startCurator(ZooKeeperServers servers) {
        CuratorFramework curator = CuratorFrameworkFactory.newClient(servers.connectString(), new RetryOneTime(1));
        curator.start();
        return curator;
    }

    private static List<String> nodesBelow(String path, CuratorFramework curator) throws Exception {
        return ZKUtil.listSubTreeBFS(curator.getZookeeperClient().getZooKeeper(), path);
    }

    @Test
    void saslLoginOwnsTheNodesThatItCreates() throws Exception {
        enableSasl();
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            assertThat(accessListOfANewNode(withSasl(servers)))
                    .containsExactly(new ACL(ZooDefs.Perms.ALL, new Id("sasl", "shop")));
        }
    }

    @Test
    void explicitAccessListReplacesThatOfTheLogin() throws Exception {
        enableSasl();
        List<ACL> acl = List.of(
                new ACL(ZooDefs.Perms.ALL, new Id("sasl", "shop")),
                new ACL(ZooDefs.Perms.READ, new Id("sasl", "auditor")));
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            assertThat(accessListOfANewNode(withSasl(servers).accessControl(new AccessControl.Explicit(acl))))
                    .isEqualTo(acl);
        }
    }

    @Test
    void missingSectionIsRefusedIfTheOptionsRequireSasl() throws Exception {
        System.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Missing");
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperBackend backend = ZooKeeperBackend.create(withSasl(servers)
                        .accessControl(new AccessControl.Open())
                        .build())) {
            assertThatThrownBy(() -> Quorate.open(backend).close())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("SASL login failed");
        }
    }

    @Test
    void digestLoginInFipsModeNamesTheProperty() throws Exception {
        System.setProperty("zookeeper.fips-mode", "true");
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            jaas("secret");

            assertThatThrownBy(() -> Quorate.open("zookeeper://" + servers.connectString()))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContainingAll("SASL login", "zookeeper.fips-mode");
        }
    }

    /** Curator reads these properties when its class is loaded, so the test loads it again. */
    @Test
    void defaultTimeoutsOfCuratorCount() throws Exception {
        System.setProperty("curator-default-session-timeout", "23000");
        System.setProperty("curator-default-connection-timeout", "7000");
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Constructor<?> timeouts = loader.loadClass(Timeouts.class.getName()).getDeclaredConstructor();
            timeouts.setAccessible(true);

            assertThat(((Supplier<?>) timeouts.newInstance()).get())
                    .isEqualTo(List.of(Duration.ofSeconds(23), Duration.ofSeconds(7)));
        }
    }

    static final class Timeouts implements Supplier<List<Duration>> {
        @Override
        public List<Duration> get() {
            CuratorSettings settings = new CuratorSettings(ZooKeeperOptions.builder("unused")
                    .curator(CuratorFrameworkFactory::builder)
                    .build()
                    .forClient());
            return List.of(settings.sessionTimeout(SessionOptions.builder("x").build()), settings.connectionTimeout());
        }
    }

    /** ZooKeeper's client reports a failed login at each connection, and continues without it. */
    @Test
    void missingSectionDoesNotEndASession() throws Exception {
        System.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Missing");
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperBackend backend = ZooKeeperBackend.create(
                        ZooKeeperOptions.builder(servers.connectString()).build())) {
            Session session = await(backend.open(SessionOptions.builder("x").build()));
            servers.restart();

            assertThat(await(session.get(Key.of("nothing"), Read.LATEST))).isEmpty();
        }
    }

    private static ZooKeeperOptions.Builder withSasl(ZooKeeperServers servers) {
        return ZooKeeperOptions.builder(servers.connectString()).authentication(new Authentication.Sasl());
    }

    private static List<ACL> accessListOfANewNode(ZooKeeperOptions.Builder builder) throws Exception {
        ZooKeeperOptions options = builder.build();
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(options);
                Quorate quorate = Quorate.open(backend);
                CuratorFramework curator =
                        CuratorFrameworkFactory.newClient(options.connectString(), new RetryOneTime(1))) {
            quorate.commit(
                    Commit.builder().create(Key.of("/orders"), Bytes.EMPTY).build());
            curator.start();
            return curator.getACL().forPath("/orders");
        }
    }

    private static void enableSasl() {
        System.setProperty("zookeeper.fips-mode", "false");
        System.setProperty("zookeeper.authProvider.sasl", SASLAuthenticationProvider.class.getName());
        reloadProviders();
        jaas("secret");
    }

    private static void reloadProviders() {
        ProviderRegistry.reset();
        ProviderRegistry.initialize();
    }

    private static void jaas(String password) {
        jaas(DIGEST, "shop", password);
    }

    private static void jaas(String clientModule, String user, String password) {
        Map<String, Map<String, String>> sections = Map.of(
                "Server",
                Map.of("user_shop", "secret", "user_host2", "secret"),
                "Client",
                Map.of("username", user, "password", password));
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                return sections.containsKey(name)
                        ? new AppConfigurationEntry[] {
                            new AppConfigurationEntry(
                                    name.equals("Client") ? clientModule : DIGEST,
                                    LoginModuleControlFlag.REQUIRED,
                                    sections.get(name))
                        }
                        : null;
            }
        });
    }
}
