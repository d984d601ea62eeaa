package io.quorate.remote.testing;

import static io.quorate.remote.testing.Conditions.await;
import static io.quorate.remote.testing.MeasuredClients.openCurator;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Counts the frames that it takes to load a configuration and to follow its changes. */
@Gate
class ConfigRoundTripsTest {

    private static @Nullable ZooKeeperServers servers;

    @BeforeAll
    static void startServers() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterAll
    static void stopServers() throws Exception {
        requireNonNull(servers).close();
    }

    @Test
    void loadAndChangeTakeAFewRequestsForAnyNumberOfKeys() throws Exception {
        // The root, ten groups and 120 leaves.
        Map<String, String> content = groups(10, 12);
        Map<String, String> burst = groups(10, 5);
        burst.replaceAll((key, value) -> "burst");
        publish("published", content);
        writeTree("plain", content);
        Counts ours;
        Counts ourChange;
        Counts ourBurst;
        Counts ourTree;
        try (ZooKeeperProxy proxy = proxy();
                Quorate client = openQuorate(proxy.connectString(), Key.of("published"))) {
            client.context().session().get(10, TimeUnit.SECONDS);
            Recording load = proxy.startCounting();
            ConfigWatcher<ConfigEntries> watcher = rawWatcher().start(client);
            assertThat(watcher.await(Duration.ofSeconds(10)).value().size()).isEqualTo(120);
            ours = load.stop();
            ourChange = counted(proxy, watcher, Map.of("g3/k3", "one"));
            ourBurst = counted(proxy, watcher, burst);
        }
        try (ZooKeeperProxy proxy = proxy();
                Quorate client = openQuorate(proxy.connectString(), Key.of("plain"))) {
            client.context().session().get(10, TimeUnit.SECONDS);
            Recording load = proxy.startCounting();
            ConfigWatcher<ConfigEntries> watcher = rawWatcher().start(client);
            // Curator gives each group an empty value, which counts as a key.
            assertThat(watcher.await(Duration.ofSeconds(10)).value().size()).isEqualTo(130);
            ourTree = load.stop();
        }

        // Two of them let the server catch up.
        assertThat(ours.requests()).as(ours.toString()).isLessThanOrEqualTo(6);
        assertThat(ourTree.requests()).as(ourTree.toString()).isLessThanOrEqualTo(7);
        // The head, and the revision that it names.
        assertThat(ourChange.requests()).as(ourChange.toString()).isEqualTo(2);
        assertThat(ourBurst.requests()).as(ourBurst.toString()).isEqualTo(2);
    }

    /** Counts the requests of a watcher after a publish, until it runs the new revision. */
    private static Counts counted(ZooKeeperProxy proxy, ConfigWatcher<?> watcher, Map<String, String> update)
            throws Exception {
        Recording recording = proxy.startCounting();
        long revision = publish("published", update);
        await().until(() -> watcher.current().revision() == revision);
        return recording.stop();
    }

    private static long publish(String namespace, Map<String, String> content) throws Exception {
        try (Quorate client = openQuorate(requireNonNull(servers).connectString(), Key.of(namespace))) {
            return client.configPublisher("app")
                    .publish(ConfigUpdate.create().setAll(content))
                    .revision();
        }
    }

    /** Writes a node for each key, as users of Curator do. */
    private static void writeTree(String namespace, Map<String, String> content) throws Exception {
        try (CuratorFramework curator = openCurator(requireNonNull(servers).connectString())) {
            for (Map.Entry<String, String> entry : content.entrySet()) {
                String path = "/" + namespace + "/config/app/" + entry.getKey();
                curator.create()
                        .orSetData()
                        .creatingParentsIfNeeded()
                        .forPath(path, entry.getValue().getBytes(UTF_8));
            }
        }
    }

    private static Map<String, String> groups(int groups, int keys) {
        Map<String, String> content = new TreeMap<>();
        for (int group = 0; group < groups; group++) {
            for (int key = 0; key < keys; key++) {
                content.put("g" + group + "/k" + key, "value of this key");
            }
        }
        return content;
    }

    private static ZooKeeperProxy proxy() throws Exception {
        return ZooKeeperProxy.start(requireNonNull(servers).leaderAddress());
    }

    private static ConfigWatcher.Builder<ConfigEntries> rawWatcher() {
        return ConfigWatcher.builder("app", ConfigCodec.raw()).publishStatus(false);
    }
}
