package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.support.Gate;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client continues with a new session after the servers at the same address lost what its old session had seen. */
@Timeout(60)
@Gate
final class LostDataTest {

    private static final Duration SESSION = Duration.ofSeconds(6);

    private ZooKeeperServers servers;

    /** The data with which the servers come back. */
    private enum Return {
        EMPTY,
        OLDER_BACKUP_WITH_THE_SESSION,
        OLDER_BACKUP_WITHOUT_THE_SESSION
    }

    @BeforeEach
    void start() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterEach
    void stop() throws Exception {
        servers.close();
    }

    @ParameterizedTest
    @EnumSource(Return.class)
    void clientContinuesAfterTheServersLostData(Return returning) throws Exception {
        Path before = stoppedCopy();
        try (Quorate client = open()) {
            LockLease lost = client.lock("orders").acquire();
            Path during = stoppedCopy();
            Session session = client.context().session().join();
            Awaitility.await().until(() -> session.state() == SessionState.CONNECTED);
            takeLocks(client, 20);

            servers.stop();
            servers.replaceData(
                    switch (returning) {
                        case EMPTY -> null;
                        case OLDER_BACKUP_WITH_THE_SESSION -> during;
                        case OLDER_BACKUP_WITHOUT_THE_SESSION -> before;
                    });
            servers.start();

            Awaitility.await().atMost(SESSION).until(() -> session.state() == SessionState.EXPIRED);
            assertThat(lost.isHeld()).isFalse();
            try (LockLease again = client.lock("orders").acquire(SESSION.multipliedBy(2))) {
                assertThat(again.isHeld()).isTrue();
            }
        }
    }

    /** A busy session sends no renewals, so a few writes of another program take the server past its last renewal. */
    @Test
    void busyClientNoticesLostDataAfterAnotherProgramWrote() throws Exception {
        // The other program's data is prepared first, so that the client can never find the server empty.
        try (Quorate other = open()) {
            takeLocks(other, 10);
        }
        servers.stop();
        Path writtenByOther = servers.copyData();
        servers.replaceData(null);
        servers.start();
        try (Quorate client = open()) {
            Session session = client.context().session().join();
            takeLocks(client, 40);

            servers.stop();
            servers.replaceData(writtenByOther);
            servers.start();

            Awaitility.await().atMost(SESSION).until(() -> session.state() == SessionState.EXPIRED);
            takeLocks(client, 1);
        }
    }

    private Quorate open() throws InterruptedException {
        return Quorate.builder().sessionTimeout(SESSION).open("zookeeper://" + servers.connectString());
    }

    private static void takeLocks(Quorate client, int times) throws InterruptedException {
        for (int i = 0; i < times; i++) {
            client.lock("others").acquire().close();
        }
    }

    private Path stoppedCopy() throws Exception {
        servers.stop();
        Path copy = servers.copyData();
        servers.start();
        return copy;
    }
}
