package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.remote.internal.session.CuratorSettings;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.BackendView;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.framework.imps.GzipCompressionProvider;
import org.apache.curator.framework.schema.SchemaSet;
import org.apache.curator.framework.state.ConnectionStateListenerManagerFactory;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.utils.ConfigurableZookeeperFactory;
import org.apache.curator.utils.ZookeeperCompatibility;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Gives the same builder to the backend and to a plain Curator client, and compares what the server sees. */
@Gate
@Timeout(60)
@Execution(ExecutionMode.SAME_THREAD)
final class CuratorSettingsTest {

    /** The backend refuses these settings. */
    private static final Set<String> REFUSED = Set.of("enableCompression", "dontUseContainerParents", "schemaSet");

    /** These settings have another meaning than in Curator. */
    private static final Set<String> DIFFERENT = Set.of(
            "sessionTimeoutMs",
            "connectionTimeoutMs",
            "retryPolicy",
            "connectionStateErrorPolicy",
            "simulatedSessionExpirationPercent",
            "connectionStateListenerManagerFactory",
            "canBeReadOnly",
            "ensembleTracker",
            "defaultData",
            "compressionProvider",
            "zookeeperCompatibility",
            "zookeeperFactory");

    private static final Bytes VALUE = Bytes.utf8("value");

    private final AtomicInteger calls = new AtomicInteger();
    private ZooKeeperServers servers;
    private CuratorFramework observer;

    @BeforeEach
    void start() throws Exception {
        servers = ZooKeeperServers.standalone();
        observer = login(plain()).build();
        observer.start();
        observer.create().forPath("/chroot");
    }

    @AfterEach
    void stop() throws Exception {
        observer.close();
        servers.close();
    }

    private Map<String, UnaryOperator<CuratorFrameworkFactory.Builder>> rows() {
        return Map.ofEntries(
                entry(
                        "authorization",
                        b -> login(b).namespace("login").aclProvider(provider(path -> ZooDefs.Ids.CREATOR_ALL_ACL))),
                entry("aclProvider", b -> login(b).namespace("acl").aclProvider(provider(CuratorSettingsTest::byPath))),
                entry("namespace", b -> b.namespace("live/shop")),
                entry("connectString", b -> b.connectString(servers.connectString() + "/chroot")),
                entry("ensembleProvider", b -> b.ensembleProvider(new FixedEnsembleProvider(servers.connectString()))),
                entry("ensembleTracker", b -> b.ensembleTracker(true)),
                entry("defaultData", b -> b.defaultData(new byte[] {1})),
                entry("sessionTimeoutMs", b -> b.sessionTimeoutMs(17_000)),
                entry("connectionTimeoutMs", b -> b.connectionTimeoutMs(12_000)),
                entry("maxCloseWaitMs", b -> b.maxCloseWaitMs(2_000)),
                entry("waitForShutdownTimeoutMs", b -> b.waitForShutdownTimeoutMs(2_000)),
                entry("retryPolicy", b -> b.retryPolicy(new RetryOneTime(5))),
                entry("threadFactory", b -> b.threadFactory(task -> counted(new Thread(task)))),
                entry("runSafeService", b -> b.runSafeService(Runnable::run)),
                entry("compressionProvider", b -> b.compressionProvider(new GzipCompressionProvider())),
                entry("enableCompression", CuratorFrameworkFactory.Builder::enableCompression),
                entry("zookeeperFactory", b -> b.zookeeperFactory(new CountingFactory())),
                entry("zkClientConfig", b -> b.zkClientConfig(new CountingConfig())),
                entry("canBeReadOnly", b -> b.canBeReadOnly(true)),
                entry("dontUseContainerParents", CuratorFrameworkFactory.Builder::dontUseContainerParents),
                entry("schemaSet", b -> b.schemaSet(new SchemaSet(List.of(), false))),
                entry("zookeeperCompatibility", b -> b.zookeeperCompatibility(ZookeeperCompatibility.LATEST)),
                entry("simulatedSessionExpirationPercent", b -> b.simulatedSessionExpirationPercent(50)),
                entry(
                        "connectionStateErrorPolicy",
                        b -> b.connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy())),
                entry(
                        "connectionStateListenerManagerFactory",
                        b -> b.connectionStateListenerManagerFactory(ConnectionStateListenerManagerFactory.standard)));
    }

    @TestFactory
    Stream<DynamicTest> eachSetterIsHonouredOrRefused() {
        return Arrays.stream(CuratorFrameworkFactory.Builder.class.getMethods())
                .filter(method -> method.getReturnType() == CuratorFrameworkFactory.Builder.class)
                .map(Method::getName)
                .distinct()
                .sorted()
                .map(setter -> DynamicTest.dynamicTest(setter, () -> check(setter)));
    }

    private void check(String setter) throws Exception {
        CuratorFrameworkFactory.Builder builder =
                requireNonNull(rows().get(setter), "add a row for " + setter).apply(plain());
        if (REFUSED.contains(setter)) {
            assertThatThrownBy(() -> backend(builder)).hasMessageContaining(setter + " of the Curator builder");
            return;
        }
        Map<String, String> ours = new TreeMap<>();
        // The same builder serves three clients, so the backend must leave it unchanged.
        for (int round = 0; round < 2; round++) {
            calls.set(0);
            try (ZooKeeperBackend backend = backend(builder)) {
                Session session = open(backend);
                await(session.commit(Commit.builder()
                        .create(Key.of(setter + "/secret/leaf"), VALUE)
                        .build()));
                ours = takeNodes(setter);
                assertThat(await(backend.describe()).members())
                        .extracting(BackendView.Member::name)
                        .containsExactly(servers.connectString());
            }
        }
        boolean wasCalled = calls.getAndSet(0) > 0;
        try (CuratorFramework curator = builder.build()) {
            curator.start();
            curator.create().creatingParentsIfNeeded().forPath("/" + setter + "/secret/leaf", VALUE.toByteArray());
            assertThat(ours).hasSize(3).isEqualTo(takeNodes(setter));
        }
        assertThat(wasCalled).as("the user's object is used").isEqualTo(calls.get() > 0);
    }

    /** Deletes the nodes of a row, and returns their values and access lists. The latter name the creator's login. */
    private Map<String, String> takeNodes(String row) throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        for (String path : servers.paths().descendingSet()) {
            if (path.contains("/" + row)) {
                byte[] data = observer.getData().forPath(path);
                nodes.put(
                        path,
                        (data == null ? "" : new String(data, UTF_8))
                                + observer.getACL().forPath(path));
                observer.delete().forPath(path);
            }
        }
        return nodes;
    }

    @Test
    void guideListsTheSameDifferences() throws Exception {
        String section = Files.readString(Path.of("../docs/guide/zookeeper.md"))
                .split("## Your Curator builder", -1)[1]
                .split("\n#", -1)[0];
        Set<String> listed = section.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> Pattern.compile("`([^`]+)`")
                        .matcher(line.split("\\|", -1)[1])
                        .results())
                .map(match -> match.group(1))
                .collect(toSet());

        assertThat(listed)
                .isEqualTo(Stream.of(REFUSED, DIFFERENT, ClientPropertiesTest.DIFFERENT)
                        .flatMap(Set::stream)
                        .collect(toSet()));
    }

    @Test
    void everyNodeHasTheNamespaceAndTheProvidersList() throws Exception {
        Set<String> before = new TreeSet<>(servers.paths());
        CuratorFrameworkFactory.Builder builder =
                login(plain()).namespace("live").aclProvider(provider(path -> ZooDefs.Ids.CREATOR_ALL_ACL));
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(
                options(builder).namespace(Key.of("shop")).build())) {
            Session session = open(backend);
            await(session.enqueue(Key.of("locks/one"), "x", null));
            await(session.commit(
                    Commit.builder().createOwned(Key.of("group/me"), VALUE).build()));

            assertThat(backend.address()).isEqualTo("zookeeper://" + servers.connectString() + "?namespace=/live/shop");
            List<String> created = new ArrayList<>(servers.paths());
            created.removeAll(before);
            assertThat(created).contains("/live/shop/locks/one", "/live/shop/quorate/sessions");
            for (String path : created) {
                assertThat(path).startsWith("/live");
                assertThat(observer.getACL().forPath(path))
                        .as(path)
                        .singleElement()
                        .matches(acl -> acl.getId().getId().startsWith("shop:"));
            }
        }
    }

    @Test
    void failingProviderCreatesNoNodeAndKeepsTheSession() {
        ACLProvider failing = provider(path -> {
            if (path.equals("/bad")) {
                throw new AssertionError("no list");
            }
            return null;
        });
        try (ZooKeeperBackend backend = backend(plain().aclProvider(failing))) {
            Session session = open(backend);

            for (String name : List.of("bad", "bad/child")) {
                Key key = Key.of(name);
                assertProviderIsTheCause(() ->
                        await(session.commit(Commit.builder().create(key, VALUE).build())));
                assertProviderIsTheCause(() -> await(
                        session.commit(Commit.builder().createOwned(key, VALUE).build())));
                assertProviderIsTheCause(() -> await(session.enqueue(key, "x", null)));
            }
            await(session.commit(Commit.builder().create(Key.of("good"), VALUE).build()));
        }
    }

    @Test
    void failingProviderIsTheCauseOfAFailedStart() {
        ACLProvider failing = provider(path -> {
            throw new IllegalStateException("no list");
        });
        try (ZooKeeperBackend backend = backend(plain().aclProvider(failing));
                ZooKeeperBackend working = backend(plain())) {
            assertProviderIsTheCause(() -> open(backend));
            // Once the shared nodes exist, only the slot is refused.
            open(working);
            assertProviderIsTheCause(() -> open(backend));
        }
    }

    private static void assertProviderIsTheCause(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("aclProvider")
                .hasRootCauseMessage("no list");
    }

    @Test
    void loginsOfBuilderAndOptionsBothCount() throws Exception {
        ZooKeeperOptions options = options(login(plain()))
                .authentication(new ZooKeeperOptions.Authentication.Digest("ana", ZooKeeperOptions.Secret.of("word")))
                .build();
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(options)) {
            open(backend);

            assertThat(observer.getACL().forPath("/quorate"))
                    .extracting(acl -> acl.getId().getId().split(":", -1)[0])
                    .containsExactlyInAnyOrder("shop", "ana");
        }
    }

    @Test
    void timeoutsOfTheBuilderReplaceOnlyTheDefaults() {
        CuratorFrameworkFactory.Builder builder =
                plain().sessionTimeoutMs(17_000).connectionTimeoutMs(12_000);
        Duration own = Duration.ofSeconds(8);
        try (ZooKeeperBackend backend = backend(builder)) {
            assertThat(open(backend).options().timeout()).hasSeconds(17);
            assertThat(await(backend.open(
                                    SessionOptions.builder("x").timeout(own).build()))
                            .options()
                            .timeout())
                    .isEqualTo(own);
            SessionOptions likeTheDefault =
                    SessionOptions.builder("x").timeout(Duration.ofSeconds(30)).build();
            assertThat(await(backend.open(likeTheDefault)).options().timeout()).hasSeconds(30);
        }
        assertThat(new CuratorSettings(options(builder).build().forClient()).connectionTimeout())
                .hasSeconds(12);
        assertThat(new CuratorSettings(
                                options(builder).connectionTimeout(own).build().forClient())
                        .connectionTimeout())
                .isEqualTo(own);
    }

    /** Its handle waits for 10 seconds if the first of three servers is silent. */
    @Test
    void ownFactoryDoublesOnlyTheDefaultConnectionTimeout() {
        ZooKeeperOptions.Builder options = options(PromptServerList.curator());

        assertThat(new CuratorSettings(options.build().forClient()).connectionTimeout())
                .hasSeconds(20);
        options.connectionTimeout(Duration.ofSeconds(10));
        assertThat(new CuratorSettings(options.build().forClient()).connectionTimeout())
                .hasSeconds(10);
    }

    @Test
    void settingsThatWouldBeBypassedAreRefused() {
        assertThatThrownBy(() -> backend(plain().zookeeperFactory(ZooKeeper::new)))
                .hasMessageContaining("zookeeperFactory");
        assertThatThrownBy(() -> ZooKeeperBackend.create(options(plain().aclProvider(provider(path -> null)))
                        .accessControl(new ZooKeeperOptions.AccessControl.Open())
                        .build()))
                .hasMessageContaining("aclProvider");
    }

    private CuratorFrameworkFactory.Builder plain() {
        return CuratorFrameworkFactory.builder()
                .connectString(servers.connectString())
                .retryPolicy(new RetryOneTime(1));
    }

    private static CuratorFrameworkFactory.Builder login(CuratorFrameworkFactory.Builder builder) {
        return builder.authorization("digest", "shop:secret".getBytes(UTF_8));
    }

    private static ZooKeeperOptions.Builder options(CuratorFrameworkFactory.Builder builder) {
        return ZooKeeperOptions.builder("unused.invalid").curator(() -> builder);
    }

    private static ZooKeeperBackend backend(CuratorFrameworkFactory.Builder builder) {
        return ZooKeeperBackend.create(options(builder).build());
    }

    private static Session open(ZooKeeperBackend backend) {
        return await(backend.open(SessionOptions.builder("x").build()));
    }

    private static @Nullable List<ACL> byPath(String path) {
        return path.startsWith("/acl/aclProvider/secret") ? ZooDefs.Ids.CREATOR_ALL_ACL : null;
    }

    private static ACLProvider provider(Function<String, @Nullable List<ACL>> lists) {
        return new ACLProvider() {
            @Override
            public List<ACL> getDefaultAcl() {
                return ZooDefs.Ids.OPEN_ACL_UNSAFE;
            }

            @Override
            public @Nullable List<ACL> getAclForPath(String path) {
                return lists.apply(path);
            }
        };
    }

    private <T> T counted(T value) {
        calls.incrementAndGet();
        return value;
    }

    private final class CountingFactory extends ConfigurableZookeeperFactory {
        @Override
        public ZooKeeper newZooKeeper(
                String servers, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config)
                throws Exception {
            return counted(new ZooKeeper(servers, timeout, watcher, readOnly, config));
        }
    }

    private final class CountingConfig extends ZKClientConfig {
        @Override
        public @Nullable String getProperty(String key) {
            return counted(this).stored(key);
        }

        private @Nullable String stored(String key) {
            return super.getProperty(key);
        }
    }
}
