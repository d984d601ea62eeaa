package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.support.Gate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Sends the same random requests to a stock ZooKeeper server and to the port, from several sessions that lose their
 * connections.
 */
@Gate
final class RandomComparisonTest {

    private static final int CLIENTS = 3;
    private static final int STEPS = Integer.getInteger("port.steps", 2_000);
    private static final int STEPS_PER_LOOK = 10;

    @Test
    void repliesAndEventsAreThoseOfZooKeeper() throws Exception {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        long seed = Long.getLong("port.seed", 1);
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random);
        try (ZooKeeperServers stock = ZooKeeperServers.standalone();
                EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                ComparedServer expected = new ComparedServer(stock.connectString());
                ComparedServer actual = new ComparedServer(port.connectString())) {
            for (int client = 0; client < CLIENTS; client++) {
                expected.open(client);
                actual.open(client);
            }
            expected.received();
            actual.received();
            List<String> recent = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                try {
                    recent.add(step(step, random, requests, expected, actual));
                } catch (IOException e) {
                    throw new AssertionError("a server has closed the connection after " + recent, e);
                }
                if (step % STEPS_PER_LOOK == STEPS_PER_LOOK - 1) {
                    assertThat(difference(expected.received(), actual.received()))
                            .as(() -> "seed " + seed + "\n" + String.join("\n", recent))
                            .isEmpty();
                    recent.clear();
                }
            }
        }
    }

    private static String step(
            int step, Random random, RandomRequests requests, ComparedServer expected, ComparedServer actual)
            throws IOException {
        int client = random.nextInt(CLIENTS);
        String name = "step " + step + ", client " + client + ": ";
        int kind = random.nextInt(50);
        if (kind == 0) {
            expected.replace(client, step);
            actual.replace(client, step);
            return name + "another session";
        } else if (kind == 1) {
            int look = Math.max(0, step / STEPS_PER_LOOK - random.nextInt(3));
            List<List<String>> paths = requests.watched();
            expected.resume(client, step, look, paths);
            actual.resume(client, step, look, paths);
            return name + "another connection, watches " + paths + " since look " + look;
        }
        List<Sent> sent = requests.next();
        expected.run(client, step, sent);
        actual.run(client, step, sent);
        return name + sent;
    }

    private static String difference(List<List<String>> expected, List<List<String>> actual) {
        for (int client = 0; client < expected.size(); client++) {
            List<String> left = expected.get(client);
            List<String> right = actual.get(client);
            for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
                String one = i < left.size() ? left.get(i) : "nothing";
                String other = i < right.size() ? right.get(i) : "nothing";
                if (!one.equals(other)) {
                    return "client " + client + " has received from ZooKeeper after "
                            + left.subList(Math.max(0, i - 2), i) + "\n  " + one + "\nand from the port\n  " + other;
                }
            }
        }
        return "";
    }
}
