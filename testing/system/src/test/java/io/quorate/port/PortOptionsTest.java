package io.quorate.port;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.ZooKeeperPortOptions;
import io.quorate.support.Gate;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The options of a port have the effects of ZooKeeper's settings. */
@Timeout(120)
@Gate
final class PortOptionsTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private static CreateRequest node(String path, int bytes, CreateMode mode) {
        return new CreateRequest(path, new byte[bytes], OPEN_ACL_UNSAFE, mode.toFlag());
    }

    @Test
    void requestAboveTheLimitEndsTheConnection() throws IOException {
        try (OneMember server = OneMember.start(ZooKeeperPortOptions.builder().maxRequestBytes(1_024));
                RawConnection client = RawConnection.open(server.address())) {
            assertThat(client.call(OpCode.create, node("/small", 900, CreateMode.PERSISTENT)))
                    .isZero();
            assertThatThrownBy(() -> client.call(OpCode.create, node("/large", 1_024, CreateMode.PERSISTENT)))
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void superUserIgnoresAcls() throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("super:test");
        try (OneMember server = OneMember.start(ZooKeeperPortOptions.builder().superDigest(digest));
                RawConnection client = RawConnection.open(server.address())) {
            client.call(OpCode.setACL, new SetACLRequest("/", Ids.READ_ACL_UNSAFE, -1));
            assertThat(client.call(OpCode.create, node("/a", 0, CreateMode.PERSISTENT)))
                    .isEqualTo(Code.NOAUTH.intValue());
            client.call(OpCode.auth, new AuthPacket(0, "digest", "super:test".getBytes(StandardCharsets.UTF_8)));
            assertThat(client.call(OpCode.create, node("/a", 0, CreateMode.PERSISTENT)))
                    .isZero();
        }
    }

    /** The server with the defaults gets its nodes last, so its removals show that the other one is past that time. */
    @Test
    void nodesRemainDuringTheRemovalDelay() throws IOException {
        try (OneMember slow = OneMember.start(ZooKeeperPortOptions.builder()
                        .containerRemovalDelay(HOUR)
                        .ttlRemovalDelay(HOUR));
                OneMember usual = OneMember.start();
                RawConnection ofSlow = RawConnection.open(slow.address());
                RawConnection ofUsual = RawConnection.open(usual.address())) {
            for (RawConnection client : List.of(ofSlow, ofUsual)) {
                client.call(OpCode.createContainer, node("/container", 0, CreateMode.CONTAINER));
                client.call(OpCode.create, node("/container/child", 0, CreateMode.PERSISTENT));
                client.call(OpCode.delete, new DeleteRequest("/container/child", -1));
                client.call(
                        OpCode.createTTL,
                        new CreateTTLRequest(
                                "/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL.toFlag(), 1));
            }
            for (String path : List.of("/container", "/ttl")) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> ofUsual.call(OpCode.exists, new ExistsRequest(path, false)) != 0);
                assertThat(ofSlow.call(OpCode.exists, new ExistsRequest(path, false)))
                        .isZero();
            }
        }
    }

    @Test
    void containerThatNeverHadAChildIsRemovedOnlyOnRequest() throws IOException {
        try (OneMember usual = OneMember.start();
                OneMember patient =
                        OneMember.start(ZooKeeperPortOptions.builder().unusedContainerLifetime(HOUR));
                OneMember eager = OneMember.start(
                        ZooKeeperPortOptions.builder().unusedContainerLifetime(Duration.ofMillis(200)));
                RawConnection ofUsual = RawConnection.open(usual.address());
                RawConnection ofPatient = RawConnection.open(patient.address());
                RawConnection ofEager = RawConnection.open(eager.address())) {
            for (RawConnection client : List.of(ofUsual, ofPatient, ofEager)) {
                assertThat(client.call(OpCode.createContainer, node("/unused", 0, CreateMode.CONTAINER)))
                        .isZero();
            }
            ExistsRequest exists = new ExistsRequest("/unused", false);
            await().atMost(Duration.ofMinutes(1)).until(() -> ofEager.call(OpCode.exists, exists) != 0);
            assertThat(ofUsual.call(OpCode.exists, exists)).isZero();
            assertThat(ofPatient.call(OpCode.exists, exists)).isZero();
        }
    }
}
