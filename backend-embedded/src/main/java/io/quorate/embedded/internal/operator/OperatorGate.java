package io.quorate.embedded.internal.operator;

import io.quorate.Bytes;
import io.quorate.internal.EscapingLogger;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Accepts connections, and passes on those whose first bytes have the secret. It closes all others without an answer.
 *
 * <p>A stranger never reaches the member's loop. It holds one small buffer and one socket, and at most
 * {@value #MAX_WAITING} such connections exist. So the gate needs no timer, and an idle one never wakes up.
 */
final class OperatorGate implements Runnable {

    private static final Logger log = EscapingLogger.of(OperatorGate.class);

    /** The most connections that have not shown the secret yet. For a further one, the oldest is closed. */
    static final int MAX_WAITING = 64;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Receives the admitted connections on the gate's thread. */
    interface Admitted {
        /** Takes over a channel, unless this throws. {@code bytes} are those that the gate has read from it. */
        void accept(SocketChannel channel, OperatorRequest request, ByteBuffer bytes) throws IOException;
    }

    private final ServerSocketChannel listener;
    private final Bytes secret;
    private final Admitted admitted;
    private final Deque<SelectionKey> waiting = new ArrayDeque<>();

    OperatorGate(ServerSocketChannel listener, Bytes secret, Admitted admitted) {
        this.listener = listener;
        this.secret = secret;
        this.admitted = admitted;
    }

    /** Serves until the thread is interrupted, and then closes the listener and the waiting connections. */
    @Override
    public void run() {
        try (listener;
                Selector selector = Selector.open()) {
            listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            while (!Thread.currentThread().isInterrupted()) {
                selector.select();
                selector.selectedKeys().forEach(key -> serve(key, selector));
                selector.selectedKeys().clear();
            }
        } catch (IOException e) {
            log.warn("the command line cannot reach this member any more", e);
        } finally {
            waiting.forEach(key -> close(key.channel()));
        }
    }

    private void serve(SelectionKey key, Selector selector) {
        try {
            if (key.attachment() instanceof ByteBuffer bytes) {
                read(key, bytes);
            } else {
                accept(selector);
            }
        } catch (IOException | RuntimeException | Error e) {
            log.debug("the operator's port could not serve a connection", e);
            if (key.attachment() == null) {
                // Mostly the process has too many open files. The client waits in the backlog meanwhile.
                LockSupport.parkNanos(this, PAUSE.toNanos());
            } else {
                refuse(key);
            }
        }
    }

    /** Accepts only one connection, so that the gate reads from the waiting ones before another one displaces them. */
    private void accept(Selector selector) throws IOException {
        SocketChannel channel = listener.accept();
        if (channel == null) {
            return;
        }
        try {
            waiting.add(channel.configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(OperatorRequest.BYTES)));
        } catch (IOException | RuntimeException | Error e) {
            close(channel);
            throw e;
        }
        if (waiting.size() > MAX_WAITING) {
            refuse(waiting.element());
        }
    }

    private void read(SelectionKey key, ByteBuffer bytes) throws IOException {
        SocketChannel channel = (SocketChannel) key.channel();
        // A four-letter word, for example, is not the length of a request.
        if (channel.read(bytes) < 0 || (bytes.position() > 0 && bytes.get(0) != 0)) {
            refuse(key);
        } else if (!bytes.hasRemaining()) {
            Optional<OperatorRequest> request = OperatorRequest.decode(bytes, secret);
            if (request.isEmpty()) {
                refuse(key);
                return;
            }
            waiting.remove(key);
            key.cancel();
            admitted.accept(channel, request.get(), bytes.flip());
        }
    }

    private void refuse(SelectionKey key) {
        waiting.remove(key);
        close(key.channel());
    }

    private static void close(Closeable channel) {
        try {
            channel.close();
        } catch (IOException e) {
            log.debug("the operator's port could not close a connection", e);
        }
    }
}
