package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.zookeeper.SocketTable.Connection;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;

/**
 * Admits the connections of this process's user and of root, and closes all others before the port reads from them.
 *
 * <p>Reading the {@link SocketTable} takes long on a machine with many sockets. So the gate needs its own thread, which
 * calls {@link #run}, and checks all waiting connections together. Any thread may call the other methods.
 */
final class OwnUserGate implements Runnable {

    private static final Logger log = EscapingLogger.of(OwnUserGate.class);

    static final int MAX_WAITING = 1024;

    /** How often to look for a connection, because one reading of the table can skip it. */
    private static final int READINGS = 3;

    private static final long ROOT = 0;

    private static final String WAY_OUT = "To let all users of this machine in, start quorate serve with --all-users,"
            + " or set zookeeper.port in the member's settings. To choose the clients, use TLS";

    private record Waiting(SocketChannel channel, Connection connection, Runnable whenAdmitted) {}

    private final SocketTable table;
    private final long ownUser;
    private final LimitLog refusals;
    private final BlockingQueue<Waiting> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

    OwnUserGate(SocketTable table, long ownUser, LimitLog refusals) {
        this.table = table;
        this.ownUser = ownUser;
        this.refusals = refusals;
    }

    /** Takes over an accepted channel, and does not wait. The gate's thread either runs the action or closes it. */
    void submit(SocketChannel channel, Runnable whenAdmitted) {
        Connection connection =
                new Connection((InetSocketAddress) channel.socket().getRemoteSocketAddress(), (InetSocketAddress)
                        channel.socket().getLocalSocketAddress());
        if (!waiting.offer(new Waiting(channel, connection, whenAdmitted))) {
            refusals.warn(
                    "unchecked connections",
                    "closed the connection of a ZooKeeper client, because " + MAX_WAITING
                            + " others wait for the check of their user; connect less often");
            close(channel);
        }
    }

    /** Checks connections until the thread is interrupted, and then closes those that still wait. */
    @Override
    public void run() {
        List<Waiting> batch = new ArrayList<>();
        try {
            while (true) {
                batch.add(waiting.take());
                waiting.drainTo(batch);
                check(batch);
            }
        } catch (InterruptedException e) {
            waiting.forEach(each -> close(each.channel()));
        }
    }

    /** Admits or closes each connection, and empties the list. */
    private void check(List<Waiting> batch) {
        int decided = 0;
        try {
            Map<Connection, OptionalLong> owners = owners(batch);
            for (Waiting each : batch) {
                decide(each, owners.getOrDefault(each.connection(), OptionalLong.empty()));
                decided++;
            }
        } catch (IOException | RuntimeException | Error e) {
            // Mostly the process has too many open files, or the heap is full. The clients connect again.
            if (!Thread.currentThread().isInterrupted() && refusals.admit("failed check of users")) {
                log.warn("refused ZooKeeper clients, because the check of their users failed. {}", WAY_OUT, e);
            }
            batch.subList(decided, batch.size()).forEach(each -> close(each.channel()));
        }
        batch.clear();
    }

    private Map<Connection, OptionalLong> owners(List<Waiting> batch) throws IOException {
        Set<Connection> missing = new HashSet<>();
        batch.forEach(each -> missing.add(each.connection()));
        Map<Connection, OptionalLong> owners = new HashMap<>();
        for (int i = 0; i < READINGS && !missing.isEmpty(); i++) {
            owners.putAll(table.owners(missing));
            missing.removeAll(owners.keySet());
        }
        return owners;
    }

    private void decide(Waiting client, OptionalLong owner) {
        if (owner.isEmpty()) {
            refusals.warn(
                    "unknown user",
                    "refused a ZooKeeper client whose user is unknown, because it has already closed its end of the"
                            + " connection, or connects from another network namespace. " + WAY_OUT);
            close(client.channel());
        } else if (owner.getAsLong() == ownUser || owner.getAsLong() == ROOT) {
            client.whenAdmitted().run();
        } else {
            refusals.warn(
                    "other user",
                    "refused a ZooKeeper client with the user id " + owner.getAsLong() + ", because only the server's"
                            + " own user and root may connect. " + WAY_OUT);
            close(client.channel());
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            log.debug("the ZooKeeper port could not close a connection", e);
        }
    }
}
