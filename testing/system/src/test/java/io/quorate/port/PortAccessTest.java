package io.quorate.port;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPortOptions;
import io.quorate.port.RawConnection.Packet;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A client of the port learns nothing of the nodes that it may not read, and the super user can repair access lists.
 */
@Timeout(120)
@Gate
final class PortAccessTest {

    private static final byte[] SUPER = "super:test".getBytes(StandardCharsets.UTF_8);
    private static final String SUPER_HASH = "D/InIHSb7yEEbrWz8b9l71RjZJU=";
    private static final int CHILDREN = 1;
    private static final int DATA = 2;

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
    private final String address = ensemble.openZooKeeperPort(ZooKeeperPortOptions.builder()
                    .openPaths(List.of("/app"))
                    .superDigest("super:" + SUPER_HASH)
                    .build())
            .connectString();
    private final ZooKeeper client = new ZooKeeper(address, 30_000, event -> {});
    private final ZooKeeper admin = new ZooKeeper(address, 30_000, event -> {});

    PortAccessTest() throws Exception {
        admin.addAuthInfo("digest", SUPER);
        create(admin, "/shop");
        create(admin, "/shop/secret");
        create(client, "/app");
    }

    @AfterEach
    void close() throws InterruptedException {
        client.close();
        admin.close();
        ensemble.close();
    }

    private static void create(ZooKeeper by, String path) throws Exception {
        by.create(path, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(NoAuthException.class);
    }

    private static List<String> paths(List<Packet> packets) throws IOException {
        List<String> paths = new ArrayList<>();
        for (Packet packet : packets) {
            if (packet.header().getXid() == -1) {
                WatcherEvent event = new WatcherEvent();
                RawConnection.read(event, packet.body());
                paths.add(event.getPath());
            }
        }
        return paths;
    }

    @Test
    void requestOutsideTheOpenPathsFailsWhateverExists() throws Exception {
        for (String path : List.of("/shop", "/shop/secret", "/shop/missing", "/missing/child", "/apple")) {
            assertDenied(() -> client.exists(path, true));
            assertDenied(() -> client.getData(path, true, null));
            assertDenied(() -> client.getChildren(path, true));
            assertDenied(() -> client.getChildren(path, false, null));
            assertDenied(() -> client.getACL(path, null));
            assertDenied(() -> client.getAllChildrenNumber(path));
            assertDenied(() -> client.addWatch(path, AddWatchMode.PERSISTENT));
            assertDenied(() -> create(client, path));
            assertDenied(() -> client.create(path, null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
            assertDenied(() -> client.setData(path, null, -1));
            assertDenied(() -> client.setACL(path, OPEN_ACL_UNSAFE, -1));
            assertDenied(() -> client.delete(path, -1));
            assertDenied(() -> client.multi(List.of(Op.check(path, 0))));
            assertDenied(() -> client.multi(List.of(Op.setData("/app", null, -1), Op.delete(path, -1))));
            assertThat(client.multi(List.of(Op.getData(path), Op.getChildren(path))))
                    .containsOnly(new OpResult.ErrorResult(Code.NOAUTH.intValue()));
        }
        assertDenied(() -> client.create("/app", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
        assertThat(client.exists("/app", false).getVersion()).isZero();
        assertThat(client.create("/app/", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
                .isEqualTo("/app/0000000000");
    }

    @Test
    void rootShowsOnlyTheOpenPathsAndCannotBeChanged() throws Exception {
        create(client, "/app/own");
        assertThat(client.getChildren("/", false)).containsOnly("app", "zookeeper");
        assertThat(client.exists("/", false).getNumChildren()).isEqualTo(2);
        assertThat(client.getAllChildrenNumber("/")).isEqualTo(5);
        assertThat(admin.getAllChildrenNumber("/")).isEqualTo(7);
        assertDenied(() -> client.setData("/", null, -1));
        assertDenied(() -> client.setACL("/", Ids.READ_ACL_UNSAFE, -1));
    }

    @Test
    void watchesReportNothingOutsideTheOpenPaths() throws Exception {
        try (RawConnection watcher = RawConnection.open(address)) {
            watcher.call(OpCode.addWatch, new AddWatchRequest("/", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            watcher.call(OpCode.getChildren, new GetChildrenRequest("/", true));
            List<String> hidden = List.of("/shop", "/shop/secret", "/shop/missing");
            int xid = watcher.send(OpCode.setWatches, new SetWatches(0, hidden, hidden, hidden));
            assertThat(paths(watcher.receiveUntil(xid))).isEmpty();
            assertThat(watcher.call(OpCode.checkWatches, new CheckWatchesRequest("/shop/missing", DATA)))
                    .isEqualTo(Code.NOWATCHER.intValue());

            create(admin, "/other");
            create(admin, "/shop/missing");
            admin.setData("/shop/secret", null, -1);
            admin.delete("/shop/secret", -1);
            assertThat(paths(watcher.events())).isEmpty();
            assertThat(watcher.call(OpCode.checkWatches, new CheckWatchesRequest("/", CHILDREN)))
                    .isZero();

            admin.delete("/app", -1);
            assertThat(paths(watcher.events())).containsExactly("/app", "/");
        }
    }

    @Test
    void restoredWatchesReportOnlyNodesThatTheClientMayRead() throws Exception {
        admin.create("/app/private", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        create(admin, "/app/public");
        try (RawConnection watcher = RawConnection.open(address)) {
            List<String> both = List.of("/app/private", "/app/public");
            int xid = watcher.send(OpCode.setWatches, new SetWatches(0, both, both, both));
            assertThat(paths(watcher.receiveUntil(xid))).containsExactly("/app/public", "/app/public", "/app/public");
        }
    }

    @Test
    void wordsShowOnlyWhatTheCallerMayRead() throws Exception {
        admin.create("/app/closed", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        create(admin, "/app/closed/open");
        admin.create("/app/private", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        for (String path : List.of("/app/public", "/app/closed/open/node", "/shop/node")) {
            admin.create(path, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        assertThat(RawConnection.ask(address, "dump").lines().filter(line -> line.contains("/")))
                .containsExactly("\t/app/public");
        assertThat(RawConnection.ask(address, "cons").strip().lines())
                .singleElement()
                .asString()
                .doesNotContain("sid=");
        for (String path : List.of("/app/public", "/app/private", "/app/closed/open", "/app/closed/no", "/shop/node")) {
            admin.exists(path, event -> {});
        }
        String session = "0x" + Long.toHexString(admin.getSessionId());
        assertThat(RawConnection.ask(address, "wchp")).isEqualTo("/app/public\n\t" + session + "\n\n");
        assertThat(RawConnection.ask(address, "wchc")).isEqualTo(session + "\n\t/app/public\n\n");
        for (String word : List.of("srst", "crst", "dirs")) {
            assertThat(RawConnection.ask(address, word)).contains("not trusted");
        }
        assertThat(RawConnection.ask(address, "envi")).doesNotContain("java");
        for (String word : List.of("conf", "envi", "mntr", "stat")) {
            assertThat(RawConnection.ask(address, word)).isNotEmpty().doesNotContain(SUPER_HASH);
        }
    }

    @Test
    void superUserOpensARootThatIsLocked() throws Exception {
        admin.setACL("/", Ids.READ_ACL_UNSAFE, -1);
        client.addAuthInfo("digest", "super:wrong".getBytes(StandardCharsets.UTF_8));
        assertDenied(() -> client.delete("/app", -1));
        assertDenied(() -> client.getData("/shop", false, null));
        admin.setACL("/", OPEN_ACL_UNSAFE, -1);
        client.delete("/app", -1);
    }

    @Test
    void accessListNeverNamesTheSuperUser() throws Exception {
        admin.create("/app/own", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        assertThat(admin.getACL("/app/own", null))
                .extracting(entry -> entry.getId().getScheme())
                .containsExactly("digest");
    }
}
