package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mode in the answer to {@code srvr} follows the present members, and not those at the start. */
final class PortModeTest {

    @Test
    void modeFollowsGrowthAndNamesAnObserver(@TempDir Path directory) throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 3)) {
            EnsembleMember first = start(trio, 1, Map.of(1, trio.address(1)));
            awaitModes(List.of(first), "standalone");

            EnsembleMember observer = start(trio, 9, Map.of(1, trio.address(1), 9, trio.address(3)));
            first.addObserver(9, trio.address(3), MemberTrio.LIMIT);
            awaitModes(List.of(first), "leader");
            awaitModes(List.of(observer), "observer");

            EnsembleMember second = start(trio, 2, Map.of(1, trio.address(1), 2, trio.address(2)));
            first.addMember(2, trio.address(2), MemberTrio.LIMIT);
            awaitModes(List.of(first, second), "leader", "follower");
            awaitModes(List.of(observer), "observer");
        }
    }

    private static EnsembleMember start(MemberTrio trio, int id, Map<Integer, String> members) {
        return trio.start(trio.config(1).toBuilder()
                .id(id)
                .members(members)
                .directory(trio.directory(id))
                .bootstrap(id == 1)
                .zooKeeperPort(0)
                .build());
    }

    private static void awaitModes(List<EnsembleMember> members, String... expected) {
        await().atMost(MemberTrio.LIMIT).untilAsserted(() -> {
            List<String> modes = new ArrayList<>();
            for (EnsembleMember member : members) {
                status(member)
                        .lines()
                        .filter(line -> line.startsWith("Mode: "))
                        .forEach(line -> modes.add(line.substring("Mode: ".length())));
            }
            assertThat(modes).containsExactlyInAnyOrder(expected);
        });
    }

    private static String status(EnsembleMember member) throws IOException {
        String address = member.zooKeeperAddress().orElseThrow();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
