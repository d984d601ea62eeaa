package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.zookeeper.PortServer;
import io.quorate.embedded.internal.zookeeper.PortSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Lets unmodified ZooKeeper clients use an {@link EmbeddedEnsemble}: Curator, ZooKeeper's own clients, {@code zkCli},
 * and those of other languages.
 *
 * <pre>{@code
 * try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
 *         ZooKeeperPort port = ensemble.openZooKeeperPort()) {
 *     CuratorFramework client = CuratorFrameworkFactory.newClient(port.connectString(), new RetryOneTime(10));
 *     ...
 * }
 * }</pre>
 *
 * <p>The port listens on the loopback interface only. Each member has a port number of its own, which it keeps when it
 * is stopped and started again. Access lists bind the clients of the port, but not the other clients of this ensemble.
 * {@link ZooKeeperPortOptions} can confine the clients of the port to a part of the tree. Thread-safe.
 */
@Incubating
public final class ZooKeeperPort implements AutoCloseable {

    private final PortServer server;
    private final Consumer<ZooKeeperPort> onClose;

    /**
     * Creates a port.
     *
     * @param onClose called after each {@link #close}
     */
    ZooKeeperPort(PortServer server, Consumer<ZooKeeperPort> onClose) {
        this.server = server;
        this.onClose = onClose;
    }

    /**
     * Listens for the ZooKeeper clients of one member: on the loopback interface if it has a port number there, or else
     * with TLS on the wanted address.
     */
    static PortServer listen(
            MemberOptions config,
            PortSettings settings,
            String wanted,
            MemberHost host,
            PeerTrust trust,
            RandomGenerator random) {
        OptionalInt loopback = config.zooKeeperPort();
        try {
            return loopback.isPresent()
                    ? PortServer.open(host, settings, List.of(loopback.getAsInt()), random)
                    : PortServer.openSecured(
                            host,
                            settings,
                            PeerAddress.parse(wanted).toBind(),
                            trust.security::engineForClient,
                            random);
        } catch (IOException e) {
            throw new BackendUnavailableException(
                    "member " + config.id() + " cannot listen for ZooKeeper clients on " + wanted + ": "
                            + e.getMessage() + "; end the process that uses the port, or configure another one",
                    e);
        }
    }

    /**
     * Returns the addresses of all members, as ZooKeeper's clients take them: {@code 127.0.0.1:40001,127.0.0.1:40002}.
     */
    public String connectString() {
        return connectString(server.addresses());
    }

    static String connectString(List<InetSocketAddress> addresses) {
        return addresses.stream().map(ZooKeeperPort::text).collect(Collectors.joining(","));
    }

    /**
     * Returns the address of one member, as ZooKeeper's clients take it.
     *
     * @param member the id of the member, 1 to the number of members
     * @throws IllegalArgumentException if there is no such member
     */
    public String connectString(int member) {
        List<InetSocketAddress> addresses = server.addresses();
        if (member < 1 || member > addresses.size()) {
            throw new IllegalArgumentException(
                    "there is no member " + member + "; the ids are 1 to " + addresses.size());
        }
        return text(addresses.get(member - 1));
    }

    private static String text(InetSocketAddress address) {
        return new PeerAddress(address.getAddress().getHostAddress(), address.getPort()).toString();
    }

    PortServer server() {
        return server;
    }

    /**
     * Returns the id of the member to which the client of a session is connected; empty if it is not connected.
     *
     * @param session the id, as the client knows it
     */
    public OptionalInt memberOf(long session) {
        return server.memberOf(session);
    }

    /**
     * Ends a session as if its client had been silent for too long, and does not wait. Does nothing if no ZooKeeper
     * client has this session.
     *
     * @param session the id, as the client knows it
     */
    public void expire(long session) {
        server.expire(session);
    }

    /**
     * Breaks the connection of a session, if there is one, and does not wait. The client connects again.
     *
     * @param session the id, as the client knows it
     */
    public void cut(long session) {
        server.cut(session);
    }

    /**
     * Closes the connections of all clients and stops listening. Their sessions live on until they expire. Idempotent.
     */
    @Override
    public void close() {
        server.close();
        onClose.accept(this);
    }

    /** Returns the connect string. */
    @Override
    public String toString() {
        return "ZooKeeperPort[" + connectString() + "]";
    }
}
