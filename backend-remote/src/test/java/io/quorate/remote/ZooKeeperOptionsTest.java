package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.remote.ZooKeeperOptions.AccessControl;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.ZooKeeperOptions.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Test;

class ZooKeeperOptionsTest {

    private static final ZooKeeperOptions CONFIG =
            ZooKeeperOptions.builder("one:2181").build();
    private static final Authentication.Digest DIGEST = new Authentication.Digest("me", Secret.of("hunter2"));

    @Test
    void textShowsNoSecret() {
        ZooKeeperOptions config = CONFIG.toBuilder()
                .authentication(DIGEST)
                .clientProperties(Map.of("zookeeper.ssl.keyStore.password", "hunter2"))
                .build();
        assertThat(config.toString())
                .doesNotContain("hunter2")
                .contains("zookeeper.ssl.keyStore.password")
                .contains("user=me");
        assertThat(config.forClient().logins().get(0).getAuth())
                .isEqualTo("me:hunter2".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void nodesBelongToTheirCreatorOnceThereIsAnIdentity() {
        assertThat(CONFIG.acl()).isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        assertThat(CONFIG.toBuilder().authentication(DIGEST).build().acl()).isEqualTo(ZooDefs.Ids.CREATOR_ALL_ACL);
        assertThat(CONFIG.toBuilder()
                        .authentication(DIGEST)
                        .accessControl(new AccessControl.Open())
                        .build()
                        .acl())
                .isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    }

    @Test
    void copyForOtherServersKeepsTheOtherSettings() {
        ZooKeeperOptions original = CONFIG.toBuilder()
                .authentication(DIGEST)
                .accessControl(new AccessControl.CreatorOnly())
                .clientProperties(Map.of("zookeeper.client.secure", "true"))
                .maxRequestBytes(4_000_000)
                .deferSetup(true)
                .build();

        ZooKeeperOptions copy = original.toBuilder().connectString("two").build();

        assertThat(original.connectString()).isEqualTo("one:2181");
        assertThat(copy.connectString()).isEqualTo("two:2181");
        assertThat(copy.authentication()).isEqualTo(DIGEST);
        assertThat(copy.accessControl()).isEqualTo(new AccessControl.CreatorOnly());
        assertThat(copy.clientProperties()).isEqualTo(Map.of("zookeeper.client.secure", "true"));
        assertThat(copy.maxRequestBytes()).isEqualTo(4_000_000);
        assertThat(copy.deferSetup()).isTrue();
    }

    @Test
    void emptyAccessListIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new AccessControl.Explicit(List.of()))
                .withMessageContaining("must not be empty");
    }

    @Test
    void senselessValuesAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ZooKeeperOptions.builder("one:2181/app").build())
                .withMessageContaining("namespace");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ZooKeeperOptions.builder("").build());
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        CONFIG.toBuilder().connectionTimeout(Duration.ZERO).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CONFIG.toBuilder()
                        .maxValueBytes(2_000_000)
                        .maxCommitSize(1)
                        .maxRequestBytes(1_000_000)
                        .build());
        assertThatIllegalArgumentException().isThrownBy(() -> new Authentication.Digest("a:b", Secret.of("x")));
    }

    @Test
    void portThatIsNoneIsRefusedByName() {
        for (String server : List.of("localhost:abc", "localhost:99999", "localhost:0", "[::1]:")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() ->
                            ZooKeeperOptions.builder("localhost:2181," + server).build())
                    .withMessageContaining(server);
        }
    }

    @Test
    void connectStringIsKeptInOneForm() {
        assertThat(connectString("one, two ,[::1]")).isEqualTo("one:2181,two:2181,[::1]:2181");
        assertThat(connectString("[fe80::1%eth0]:2182")).isEqualTo("[fe80::1%eth0]:2182");
        assertThat(connectString("zk_1.shop.:2182,3f2a9b:2182")).isEqualTo("zk_1.shop.:2182,3f2a9b:2182");
    }

    private static String connectString(String servers) {
        return ZooKeeperOptions.builder(servers).build().connectString();
    }
}
