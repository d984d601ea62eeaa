package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.ChangedNode;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.support.Gate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The clients of these tests may read only the root, so their other watches cause work but no events. */
@Gate
final class WatchEventBudgetTest {

    private static final long LIMIT = 1_000_000;
    private static final ChangedNode OPEN = new ChangedNode(Optional.empty(), AccessList.OPEN, AccessList.OPEN);

    private final ServedEnsemble ensemble = new PortServerTest.NoMembers();
    private final InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private final MemberClients member = new MemberClients(
            ensemble,
            PortSettings.DEFAULT,
            PortResources.of(ensemble),
            1,
            any,
            new ClientFaults(),
            PendingConnections.LOOPBACK);
    private final PortWatches watches = member.watches();
    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener = ServerSocketChannel.open().bind(any);
    private final List<SocketChannel> channels = new ArrayList<>();
    private final ClientConnection honest = connect(1).get(0);

    WatchEventBudgetTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        for (SocketChannel channel : channels) {
            channel.close();
        }
        listener.close();
        selector.close();
    }

    @Test
    void watchesOnEveryLevelCountAsWork() throws IOException {
        List<ClientConnection> hostile = connect(100);
        for (int depth = 1; depth <= 60; depth++) {
            watchBelow("/a".repeat(depth), hostile);
        }

        fire(Collections.nCopies(2_000, new NodeChange.Updated("/a".repeat(60), null)));

        assertThat(connected(hostile) * 60 * 2_000)
                .as("the visits for the survivors")
                .isLessThan(LIMIT);
    }

    @Test
    void watchesThatMayNotSeeAChildCountAsWork() throws IOException {
        List<ClientConnection> hostile = connect(500);
        hostile.forEach(client -> watches.watchChildren("/", client));

        fire(Collections.nCopies(20_000, new NodeChange.Deleted("/hidden")));

        assertThat(connected(hostile) * 20_000)
                .as("the visits for the survivors")
                .isLessThan(LIMIT);
    }

    /** Each group alone stays below the limit, and the last one causes little work. */
    @Test
    void closingWatchersDoesNotRenewTheLimitOfAnIteration() throws IOException {
        List<NodeChange> changes = new ArrayList<>();
        List<ClientConnection> last = List.of();
        for (int group = 0; group < 10; group++) {
            last = connect(100);
            watchBelow("/" + group, last);
            changes.addAll(Collections.nCopies(group < 9 ? 4_400 : 200, new NodeChange.Updated("/" + group, null)));
        }

        fire(changes);

        assertThat(connected(last)).isZero();
    }

    /** Applies a transaction. The honest client must get the events for its first and last change. */
    private void fire(List<NodeChange> hostile) {
        watches.tables().get(0).add("/", honest, WatchTable.Mode.PERSISTENT);
        watchBelow("/unrelated", List.of(honest));
        List<NodeChange> changes = new ArrayList<>(hostile);
        changes.add(0, new NodeChange.Updated("/", null));
        changes.add(new NodeChange.Updated("/", null));

        watches.fire(1, changes, Collections.nCopies(changes.size(), OPEN));

        assertThat(honest.hasEnded()).isFalse();
        assertThat(honest.status().traffic().sent()).isEqualTo(2);
    }

    private static long connected(List<ClientConnection> clients) {
        return clients.stream().filter(client -> !client.hasEnded()).count();
    }

    private void watchBelow(String path, List<ClientConnection> clients) {
        clients.forEach(client -> watches.tables().get(0).add(path, client, WatchTable.Mode.RECURSIVE));
    }

    /** Returns clients that share one socket, which saves open files. */
    private List<ClientConnection> connect(int count) throws IOException {
        channels.add(SocketChannel.open(listener.getLocalAddress()));
        SocketChannel accepted = listener.accept();
        channels.add(accepted);
        SelectionKey key = accepted.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        List<ClientConnection> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ClientSocket socket =
                    new ClientSocket(ensemble, PortSettings.DEFAULT, member.resources(), accepted, key, null);
            clients.add(new ClientConnection(member, socket, new Random(i)));
        }
        return clients;
    }
}
