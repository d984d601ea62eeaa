package io.quorate.embedded.internal.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.SessionId;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.zookeeper.PortServer;
import io.quorate.embedded.internal.zookeeper.ServedEnsemble;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.kit.Blocking;
import io.quorate.spi.kit.IsolatedThread;
import io.quorate.spi.kit.ViewText;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The member's side of the operator's port. It has one thread until the first operator comes. Each command then runs on
 * a thread of its own, and all sessions share one {@link PortServer}. Thread-safe.
 */
public final class OperatorPort implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(OperatorPort.class);

    /** How long a command may wait for a quorum. */
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final int BACKLOG = 1024;

    private final Disk disk;
    private final OperatorFile file;
    private final ServedEnsemble member;
    private final Supplier<Backend> clients;
    private final RandomGenerator random;
    private final Thread gate;
    private final Set<Thread> commands = ConcurrentHashMap.newKeySet();
    private volatile @Nullable PortServer server;

    private OperatorPort(
            Disk disk,
            OperatorFile file,
            ServerSocketChannel listener,
            ServedEnsemble member,
            Supplier<Backend> clients,
            RandomGenerator random) {
        this.disk = disk;
        this.file = file;
        this.member = member;
        this.clients = clients;
        this.random = random;
        this.gate = new IsolatedThread(new OperatorGate(listener, file.secret(), this::serve), "quorate-operator-port");
    }

    /**
     * Begins to listen, and writes the {@link OperatorFile}.
     *
     * @param disk the member's directory, which the caller has locked
     * @param directory the path of that directory
     * @param clients returns a new client of the member, for one command
     * @param random draws the secrets
     */
    public static OperatorPort open(
            Disk disk,
            Path directory,
            String cluster,
            ServedEnsemble member,
            Supplier<Backend> clients,
            RandomGenerator random)
            throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.INET);
        try {
            listener.bind(OperatorFile.loopback(0), BACKLOG);
            OperatorFile file = OperatorFile.create(listener.socket().getLocalPort(), directory, cluster, random);
            file.write(disk);
            OperatorPort port = new OperatorPort(disk, file, listener, member, clients, random);
            port.gate.start();
            return port;
        } catch (IOException | RuntimeException | Error e) {
            listener.close();
            throw e;
        }
    }

    private void serve(SocketChannel channel, OperatorRequest request, ByteBuffer bytes) throws IOException {
        if (request.kind() == OperatorRequest.Kind.SESSION) {
            PortServer sessions = server;
            if (sessions == null) {
                sessions = PortServer.openBehindGate(member, file.address(), random);
                server = sessions;
            }
            sessions.adopt(channel, bytes);
        } else {
            Thread thread = new IsolatedThread(() -> answer(channel, request), "quorate-operator-command");
            thread.start();
            commands.removeIf(each -> !each.isAlive());
            commands.add(thread);
        }
    }

    /** Sends the proof and the lines of the answer, or nothing if the command fails. */
    private void answer(SocketChannel channel, OperatorRequest request) {
        try (channel;
                Backend client = clients.get()) {
            List<String> lines =
                    Blocking.get(perform(request, client), COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            channel.configureBlocking(true);
            OutputStream output = Channels.newOutputStream(channel);
            output.write(file.proof().toByteArray());
            output.write((String.join("\n", lines) + OperatorClient.END).getBytes(UTF_8));
        } catch (IOException | ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
            log.debug("the member did not answer an operator's command {}", request.kind(), e);
        }
    }

    private static CompletableFuture<List<String>> perform(OperatorRequest request, Backend client) {
        return switch (request.kind()) {
            case DESCRIBE -> client.describe().thenApply(ViewText::format);
            case LIST_SESSIONS ->
                client.sessions()
                        .thenApply(
                                all -> all.stream().map(OperatorClient::format).toList());
            case END_SESSION ->
                client.endSession(new SessionId(request.argument())).thenApply(done -> List.of());
            case SESSION -> throw new IllegalArgumentException("a session is no command");
        };
    }

    /** Deletes the file, closes all connections, and joins the threads. The directory must still be locked. */
    @Override
    public void close() {
        try {
            disk.delete(OperatorFile.NAME);
        } catch (IOException e) {
            log.debug("the member could not delete its file {}", OperatorFile.NAME, e);
        }
        stop(gate);
        commands.forEach(OperatorPort::stop);
        PortServer sessions = server;
        if (sessions != null) {
            sessions.close();
        }
    }

    private static void stop(Thread thread) {
        thread.interrupt();
        boolean interrupted = Thread.interrupted();
        try {
            thread.join(JOIN_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
