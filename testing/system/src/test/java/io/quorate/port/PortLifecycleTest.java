package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.ZooKeeperPortOptions;
import io.quorate.support.FreePorts;
import io.quorate.support.Gate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens and closes ports, and the ensembles behind them. */
@Gate
final class PortLifecycleTest {

    private static final int STARTS = 100;

    /** Returns the number of open files, to which sockets belong, or 0 where the system does not say. */
    private static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getOpenFileDescriptorCount()
                : 0;
    }

    private static int threads() {
        return Thread.getAllStackTraces().size();
    }

    @Test
    void hundredStartsLeaveNoThreadPortOrFile(@TempDir Path directory) throws IOException {
        // Other tests of this process may start or end a few threads and files meanwhile.
        long mostFiles = openFiles() + STARTS / 2;
        int mostThreads = threads() + STARTS / 2;
        for (int i = 0; i < STARTS; i++) {
            try (EmbeddedEnsemble ensemble =
                    EmbeddedEnsemble.durable(directory, 1).start()) {
                assertThat(RawConnection.ask(ensemble.openZooKeeperPort().connectString(), "ruok"))
                        .isEqualTo("imok");
            }
        }
        assertThat(openFiles()).isLessThan(mostFiles);
        assertThat(threads()).isLessThan(mostThreads);
    }

    @Test
    void portIsTakenFromOpeningUntilClosing() throws IOException {
        int number = FreePorts.find(1).get(0);
        try (EmbeddedEnsemble one = EmbeddedEnsemble.inMemory(1);
                EmbeddedEnsemble other = EmbeddedEnsemble.inMemory(1).start()) {
            try (ZooKeeperPort port = open(one, number)) {
                assertThat(RawConnection.ask(port.connectString(), "ruok")).isEmpty();
                assertThatThrownBy(() -> open(other, number)).isInstanceOf(UncheckedIOException.class);
                one.start();
                assertThat(RawConnection.ask(port.connectString(), "ruok")).isEqualTo("imok");
            }
            for (EmbeddedEnsemble next : List.of(other, one)) {
                try (ZooKeeperPort port = open(next, number)) {
                    assertThat(RawConnection.ask(port.connectString(), "ruok")).isEqualTo("imok");
                }
            }
        }
    }

    @Test
    void sessionAndDataOutliveARestartFromTheDirectory(@TempDir Path directory) throws Exception {
        int number = FreePorts.find(1).get(0);
        try (CuratorFramework client =
                CuratorFrameworkFactory.newClient("127.0.0.1:" + number, new RetryNTimes(1_000, 20))) {
            try (EmbeddedEnsemble before =
                    EmbeddedEnsemble.durable(directory, 1).start()) {
                open(before, number);
                client.start();
                client.create()
                        .withMode(CreateMode.EPHEMERAL)
                        .forPath("/config", "v1".getBytes(StandardCharsets.UTF_8));
            }
            try (EmbeddedEnsemble after = EmbeddedEnsemble.durable(directory, 1).start()) {
                ZooKeeperPort port = open(after, number);

                assertThat(client.getData().forPath("/config")).asString().isEqualTo("v1");
                assertThat(port.memberOf(client.checkExists().forPath("/config").getEphemeralOwner()))
                        .hasValue(1);
            }
        }
    }

    private static ZooKeeperPort open(EmbeddedEnsemble ensemble, int number) {
        return ensemble.openZooKeeperPort(ZooKeeperPortOptions.defaults(), number);
    }
}
