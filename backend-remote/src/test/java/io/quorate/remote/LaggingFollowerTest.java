package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.support.Full;
import io.quorate.support.RealTime;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A follower that lacks a client's newest commits refuses the client, but the ensemble has lost no data. */
@Full
final class LaggingFollowerTest {

    private static final Duration SESSION = Duration.ofSeconds(18);

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.ensemble(3);

    private final int follower = (servers.leader() + 1) % servers.size();
    private final String followerUri =
            "zookeeper://127.0.0.1:" + servers.address(follower).getPort();

    LaggingFollowerTest() throws Exception {}

    @Test
    void busySessionSurvivesIfItKnowsOnlyTheLaggingFollower() throws Exception {
        assertSessionSurvivesLag(followerUri);
    }

    @Test
    void busySessionSurvivesIfItReachesOnlyTheLaggingFollower() throws Exception {
        try (ZooKeeperProxy leader = ZooKeeperProxy.start(servers.leaderAddress())) {
            leader.cut();
            assertSessionSurvivesLag(followerUri + "," + leader.connectString());
        }
    }

    private void assertSessionSurvivesLag(String uri) throws Exception {
        try (Quorate client = Quorate.builder().sessionTimeout(SESSION).open(uri)) {
            Session session = client.context().session().join();
            for (int i = 0; i < 20; i++) {
                client.lock("orders").acquire().closeAsync().join();
            }
            long newest = servers.lastZxid(follower);

            servers.setLastZxid(follower, newest - 10);

            await().atMost(SESSION).until(session::state, state -> state == SessionState.SUSPENDED);
            // A disconnected session asks for the servers' status after a sixth of its timeout.
            RealTime.assertStaysTrue(
                    SESSION.dividedBy(4), "the session waits", () -> session.state() == SessionState.SUSPENDED);
            servers.setLastZxid(follower, newest);

            client.lock("orders").acquire().close();
            assertThat(client.context().session().join()).isSameAs(session);
        }
    }
}
