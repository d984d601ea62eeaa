package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Gate;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of the port can use names that are too long for a key, as Dubbo does. */
@Timeout(120)
@Gate
final class LongNamesTest {

    private static final Key PARENT = Key.of("/p");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientsWithKeysSkipLongNames(boolean inProcess) throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate client = inProcess
                        ? Quorate.open(ensemble.backend())
                        : Quorate.open("zookeeper://" + port.connectString());
                CuratorFramework curator = curator(port)) {
            Session session = client.context().session().join();
            Set<Key> seen = ConcurrentHashMap.newKeySet();
            session.watch(
                    PARENT,
                    Watch.Scope.SUBTREE,
                    (WatchBatch batch) -> batch.changes().forEach(change -> seen.add(change.key())));
            session.get(PARENT, Read.LATEST).join();
            List<String> names = List.of("a".repeat(256), "é".repeat(128), "b".repeat(32_000), "short");
            for (String name : names) {
                curator.create().creatingParentsIfNeeded().forPath("/p/" + name + "/c");
            }

            Key[] keys = {PARENT, Key.of("/p/short"), Key.of("/p/short/c")};
            assertThat(curator.getChildren().forPath("/p")).containsExactlyInAnyOrderElementsOf(names);
            await().untilAsserted(() -> assertThat(seen).containsExactlyInAnyOrder(keys));
            assertThat(session.snapshot(PARENT).join().entries())
                    .map(Entry::key)
                    .containsExactly(keys);
            assertThat(session.list(PARENT, Listing.Content.ENTRIES, Read.LATEST)
                            .join()
                            .keys())
                    .containsExactly(keys[1]);
        }
    }

    @Test
    void pathHasAtMost32KiB() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                CuratorFramework curator = curator(port)) {
            String longest = "/" + "n".repeat(32 * 1024 - 1);
            curator.create().forPath(longest);

            assertThatThrownBy(() -> curator.create().forPath(longest + "n"))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThatThrownBy(() -> curator.create()
                            .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                            .forPath(longest.substring(0, longest.length() - 5)))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
        }
    }

    @Test
    void longNameSurvivesARestartOfTheEnsemble(@TempDir Path directory) throws Exception {
        String path = "/" + "n".repeat(4_000);
        for (int start = 0; start < 2; start++) {
            try (EmbeddedEnsemble ensemble =
                            EmbeddedEnsemble.durable(directory, 3).start();
                    ZooKeeperPort port = ensemble.openZooKeeperPort();
                    CuratorFramework curator = curator(port)) {
                if (start == 0) {
                    curator.create().forPath(path, new byte[] {7});
                }
                assertThat(curator.getData().forPath(path)).containsExactly(7);
            }
        }
    }

    private static CuratorFramework curator(ZooKeeperPort port) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(port.connectString(), new RetryNTimes(100, 20));
        client.start();
        return client;
    }
}
