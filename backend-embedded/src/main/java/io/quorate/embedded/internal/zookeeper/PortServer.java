package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.session.Interference;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.kit.IsolatedThread;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Listens for ZooKeeper clients, at one port for each member of this process. Without TLS it listens on the loopback
 * interface only.
 *
 * <p>One thread accepts connections and reads. It passes the requests to the ensemble's loop, which answers them. It
 * then runs that loop for a moment itself, which saves waking another thread. Any thread may call the public methods.
 * The lists of addresses and members do not change after the start. An {@link OwnUserGate} has a second thread, which
 * begins the connections that it admits.
 */
public final class PortServer implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(PortServer.class);

    private static final int READ_BYTES = 64 << 10;
    private static final int BACKLOG = 1024;
    private static final long JOIN_MILLIS = 10_000;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** How many TLS connections are accepted before the others are read again. Each takes about a millisecond. */
    private static final int HANDSHAKES_PER_ITERATION = 16;

    private static final int CONNECTIONS_PER_ITERATION = 256;

    private static final Duration MEMORY_PAUSE = Duration.ofMillis(2);

    /** The address that every client understands in a connect string. */
    private static final byte[] LOOPBACK = {127, 0, 0, 1};

    /** A client that is connected to a member, as the selector knows it. */
    private record Connected(MemberClients member, ClientSocket socket, ClientConnection client) {}

    private final ServedEnsemble ensemble;
    private final PortSettings settings;
    private final PortResources resources;
    private final RandomGenerator random;
    private final @Nullable Supplier<SSLEngine> tls;
    private final Selector selector;
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final List<MemberClients> members = new ArrayList<>();
    private final ClientFaults faults = new ClientFaults();
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(READ_BYTES);
    private final Thread thread;
    private volatile boolean closed;

    // Both are set before the port's thread starts, if the port checks its clients' users.
    private @Nullable OwnUserGate gate;
    private @Nullable Thread gateThread;

    private PortServer(
            ServedEnsemble ensemble, PortSettings settings, RandomGenerator random, @Nullable Supplier<SSLEngine> tls)
            throws IOException {
        this.ensemble = ensemble;
        this.settings = settings;
        this.resources = PortResources.of(ensemble);
        this.random = random;
        this.tls = tls;
        this.selector = Selector.open();
        this.thread = new IsolatedThread(this::run, "quorate-port");
    }

    /**
     * Begins to listen on the loopback interface.
     *
     * @param ports the port number of each member of this process, in the order of their ids; 0 for any that is free
     * @param random draws the passwords of sessions
     * @throws IOException if no port can be bound
     */
    public static PortServer open(
            ServedEnsemble ensemble, PortSettings settings, List<Integer> ports, RandomGenerator random)
            throws IOException {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int port : ports) {
            addresses.add(new InetSocketAddress(InetAddress.getByAddress(LOOPBACK), port));
        }
        return new PortServer(ensemble, settings, random, null).begin(addresses);
    }

    /**
     * Begins to listen for clients that use TLS, on any interface.
     *
     * @param address the address for the only member of this process
     * @param tls returns the server's end for each connection; it has to demand a certificate
     * @param random draws the passwords of sessions
     * @throws IOException if the address cannot be bound
     */
    public static PortServer openSecured(
            ServedEnsemble ensemble,
            PortSettings settings,
            InetSocketAddress address,
            Supplier<SSLEngine> tls,
            RandomGenerator random)
            throws IOException {
        return new PortServer(ensemble, settings, random, tls).begin(List.of(address));
    }

    /**
     * Starts a server that does not listen itself, but serves the connections that a gate {@linkplain #adopt passes
     * on}.
     *
     * @param address the gate's address, for the only member of this process
     */
    public static PortServer openBehindGate(ServedEnsemble ensemble, InetSocketAddress address, RandomGenerator random)
            throws IOException {
        PortServer server = new PortServer(ensemble, PortSettings.BEHIND_GATE, random, null);
        server.addMember(ensemble.ids().get(0), address);
        return server.begin(List.of());
    }

    /**
     * Takes over a connection from the gate. Do not call this during or after {@link #close}.
     *
     * @param first the bytes that the gate has read
     */
    public void adopt(SocketChannel channel, ByteBuffer first) throws IOException {
        begin(channel, members.get(0), first);
        selector.wakeup();
    }

    private PortServer begin(List<InetSocketAddress> wanted) throws IOException {
        try {
            for (int i = 0; i < wanted.size(); i++) {
                listen(ensemble.ids().get(i), wanted.get(i));
            }
            thread.setName("quorate-zookeeper-port-" + addresses.get(0).getPort());
            if (settings.ownUserOnly() && tls == null) {
                startGate(SocketTable.ofThisProcess());
            }
            thread.start();
            return this;
        } catch (IOException | RuntimeException | Error e) {
            closeChannels();
            throw e;
        }
    }

    private void startGate(SocketTable table) throws IOException {
        if (!table.isAvailable()) {
            log.info("each user of this machine can use the ZooKeeper port, because the system lists no sockets");
            return;
        }
        gate = new OwnUserGate(table, table.ownUser(), resources.limits());
        gateThread = new IsolatedThread(gate, thread.getName() + "-users");
        gateThread.start();
    }

    private void listen(int id, InetSocketAddress address) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(
                address.getAddress() instanceof Inet4Address
                        ? StandardProtocolFamily.INET
                        : StandardProtocolFamily.INET6);
        try {
            channel.configureBlocking(false);
            channel.bind(address, BACKLOG);
            channel.register(
                    selector, SelectionKey.OP_ACCEPT, addMember(id, (InetSocketAddress) channel.getLocalAddress()));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private MemberClients addMember(int id, InetSocketAddress address) {
        PendingConnections.Limits limits = tls == null
                ? PendingConnections.LOOPBACK
                : PendingConnections.withTls(resources.memory().limit());
        MemberClients clients = new MemberClients(ensemble, settings, resources, id, address, faults, limits);
        members.add(clients);
        addresses.add(address);
        return clients;
    }

    /** Returns the address of each member, in the order of their ids. */
    public List<InetSocketAddress> addresses() {
        return List.copyOf(addresses);
    }

    // ---- the port's thread

    private void run() {
        try {
            while (!closed) {
                runOnce();
            }
        } catch (IOException e) {
            log.error("the ZooKeeper port stops, because its selector failed", e);
        } finally {
            closeChannels();
        }
    }

    private void runOnce() throws IOException {
        try {
            selector.select();
            if (!selector.selectedKeys().isEmpty()) {
                // After this promise, submitted tasks wake no other thread. helpBriefly() runs them on this one.
                ensemble.loopDriver().promiseHelp();
                selector.selectedKeys().forEach(this::handle);
                selector.selectedKeys().clear();
                ensemble.loopDriver().helpBriefly();
            }
        } catch (RuntimeException | Error e) {
            // Mostly the heap is full. Without a pause, a lasting failure would keep the thread busy.
            LockSupport.parkNanos(this, PAUSE.toNanos());
            log.error("the ZooKeeper port continues after a failure", e);
        }
    }

    /** Takes no more input until the loop has closed the worst consumers. */
    private void awaitMemory() {
        MemoryBudget memory = resources.memory();
        while (memory.isExceeded() && !closed) {
            ensemble.submit(memory::enforce);
            ensemble.loopDriver().helpBriefly();
            if (memory.isExceeded()) {
                LockSupport.parkNanos(this, MEMORY_PAUSE.toNanos());
            }
        }
    }

    private void handle(SelectionKey key) {
        serve(key);
        awaitMemory();
    }

    private void serve(SelectionKey key) {
        try {
            if (key.attachment() instanceof MemberClients clients) {
                accept(key, clients);
            } else if (key.attachment() instanceof Connected connected) {
                if (key.isReadable()) {
                    read(connected);
                }
                if (key.isValid() && key.isWritable()) {
                    key.interestOpsAnd(~SelectionKey.OP_WRITE);
                    ensemble.submit(connected.socket()::send);
                }
            }
        } catch (CancelledKeyException e) {
            log.debug("a connection of a ZooKeeper client ended while it was served", e);
        } catch (RuntimeException | Error e) {
            if (key.attachment() instanceof Connected connected) {
                end(connected);
            }
            log.error("closed the connection of a ZooKeeper client after a failure", e);
        }
    }

    private void accept(SelectionKey key, MemberClients clients) {
        try {
            ServerSocketChannel listener = (ServerSocketChannel) key.channel();
            int most = tls == null ? CONNECTIONS_PER_ITERATION : HANDSHAKES_PER_ITERATION;
            for (int i = 0; i < most; i++) {
                SocketChannel channel = listener.accept();
                if (channel == null) {
                    return;
                }
                if (gate == null) {
                    begin(channel, clients, ByteBuffer.allocate(0));
                } else {
                    gate.submit(channel, () -> beginAdmitted(channel, clients));
                }
            }
        } catch (ClosedChannelException e) {
            log.debug("the ZooKeeper port is closed", e);
        } catch (IOException e) {
            // Mostly the process has too many open files. The client waits in the backlog meanwhile.
            log.warn("the ZooKeeper port accepts no connections for {}: {}", Durations.format(PAUSE), e.getMessage());
            key.interestOps(0);
            ensemble.submit(() -> ensemble.runAfter(PAUSE, () -> acceptAgain(key)));
        }
    }

    private void acceptAgain(SelectionKey key) {
        if (key.isValid()) {
            key.interestOps(SelectionKey.OP_ACCEPT);
            selector.wakeup();
        }
    }

    /** Runs on the gate's thread. */
    private void beginAdmitted(SocketChannel channel, MemberClients clients) {
        try {
            begin(channel, clients, ByteBuffer.allocate(0));
            selector.wakeup();
        } catch (IOException e) {
            log.debug("the ZooKeeper port could not close a connection", e);
        }
    }

    private void begin(SocketChannel channel, MemberClients clients, ByteBuffer first) throws IOException {
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            SelectionKey key = channel.register(selector, 0);
            ClientSocket socket =
                    new ClientSocket(ensemble, settings, resources, channel, key, tls == null ? null : tls.get());
            ClientConnection client = new ClientConnection(clients, socket, random);
            Connected connected = new Connected(clients, socket, client);
            List<ByteBuffer> frames = socket.split(first);
            key.attach(connected);
            ensemble.submit(() -> clients.add(client));
            deliver(connected, frames);
            key.interestOps(SelectionKey.OP_READ);
        } catch (IOException | RuntimeException e) {
            channel.close();
            log.debug("a ZooKeeper client has left at once", e);
        } catch (Error e) {
            channel.close();
            throw e;
        }
    }

    private void read(Connected connected) {
        try {
            deliver(connected, connected.socket().read(bytes.clear()));
        } catch (MalformedDataException e) {
            connected.socket().refuse(e);
            end(connected);
        } catch (IOException e) {
            log.debug("a ZooKeeper client has broken its connection", e);
            end(connected);
        }
    }

    private void deliver(Connected connected, List<ByteBuffer> frames) {
        if (!frames.isEmpty()) {
            ensemble.submit(() -> connected.member().receive(connected.client(), frames));
        }
    }

    private void end(Connected connected) {
        connected.socket().close();
        ensemble.submit(connected.client()::end);
    }

    // ---- faults

    /**
     * Asks the leader to end the session of a client as if it had been silent for too long. Any thread may call this.
     */
    public void expire(long session) {
        ensemble.submit(() -> members.forEach(clients -> clients.expire(session)));
    }

    /** Breaks the connection of a session. Any thread may call this. */
    public void cut(long session) {
        ensemble.submit(() -> members.forEach(clients -> clients.cut(session)));
    }

    /**
     * Lets a test interfere with the messages of a session. Any thread may call this.
     *
     * @param interference {@code null} for none any more
     */
    public void interfere(long session, @Nullable Interference interference) {
        ensemble.submit(() -> faults.interfere(session, interference));
    }

    /**
     * Delays what the client of a session sends. Any thread may call this.
     *
     * @param change is added to the present delay; negative to shorten it
     */
    public void delay(long session, Duration change) {
        ensemble.submit(() -> faults.delay(session, change));
    }

    /**
     * Returns the id of the member to which the client of a session is connected; empty if it is not. Any thread may
     * call this.
     */
    public OptionalInt memberOf(long session) {
        return members.stream()
                .filter(clients -> clients.serves(session))
                .mapToInt(MemberClients::id)
                .findFirst();
    }

    // ---- the end

    /**
     * Closes all connections, stops listening, and joins the thread. The sessions live on until they expire.
     * Idempotent.
     */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        if (Thread.currentThread() == thread) {
            return;
        }
        join(thread);
        ensemble.submit(() -> members.forEach(MemberClients::close));
    }

    private static void join(Thread other) {
        boolean interrupted = Thread.interrupted();
        try {
            other.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeChannels() {
        if (gateThread != null) {
            // The gate must register no channel after the loop below.
            gateThread.interrupt();
            join(gateThread);
        }
        try {
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            selector.close();
        } catch (IOException e) {
            log.debug("the ZooKeeper port could not close a connection", e);
        }
    }
}
