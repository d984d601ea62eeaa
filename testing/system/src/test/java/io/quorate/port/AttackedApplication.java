package io.quorate.port;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The process that {@link HostileTraffic} attacks. It holds a lock, serves the port, and reports its health for each
 * line of its input.
 */
final class AttackedApplication {

    private AttackedApplication() {}

    /** Takes the number of members. */
    public static void main(String[] arguments) throws Exception {
        Quorate.Builder options = Quorate.builder().sessionTimeout(Duration.ofSeconds(6));
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(Integer.parseInt(arguments[0]))
                        .start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate quorate = options.open(ensemble.backend());
                LockLease lease = quorate.lock("application").acquire()) {
            System.out.println(port.connectString());
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            while (input.readLine() != null) {
                writeInNewSession(ensemble);
                System.out.println(lease.isHeld() ? "held" : "lost");
            }
        }
    }

    private static void writeInNewSession(EmbeddedEnsemble ensemble) throws InterruptedException {
        try (Quorate other = Quorate.open(ensemble.backend())) {
            Session session = other.context().session().join();
            Key key = Key.of("/written");
            session.commit(Commit.builder()
                            .create(key, Bytes.of(new byte[100_000]))
                            .build())
                    .join();
            session.commit(Commit.builder().delete(key).build()).join();
        }
    }
}
