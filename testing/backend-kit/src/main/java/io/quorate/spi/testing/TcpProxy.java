package io.quorate.spi.testing;

import io.quorate.ForAuthors;
import io.quorate.spi.kit.IsolatedThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A local port that forwards its connections to another port, unless a fault is injected.
 *
 * <p>Bytes keep their order, and none are lost while a connection lives: data that is held back arrives later, as from
 * the buffers of routers. Safe for use by multiple threads. The proxy's own threads are daemons and end with it.
 */
@ForAuthors
public final class TcpProxy implements AutoCloseable {

    private static final int BACKLOG = 64;
    private static final int PIECE = 16 << 10;

    /** One direction through the proxy, for all connections. */
    public static final class Way {
        private final ReentrantLock lock = new ReentrantLock();
        private final Condition opened = lock.newCondition();
        private boolean held;
        private volatile long delayMillis;
        private volatile Predicate<String> breaks = piece -> false;

        private Way() {}

        /**
         * Breaks a connection instead of passing on a piece that meets a condition. The condition gets each piece as
         * text in ISO-8859-1, on the proxy's threads.
         */
        public void breakAt(Predicate<String> condition) {
            breaks = condition;
        }

        /** Holds back all bytes from now on, or releases them. */
        public void hold(boolean hold) {
            lock.lock();
            try {
                held = hold;
                opened.signalAll();
            } finally {
                lock.unlock();
            }
        }

        /** Delays each piece of at most 16 KiB. */
        public void delay(long millis) {
            delayMillis = millis;
        }

        void pass() throws InterruptedException {
            long delay = delayMillis;
            if (delay > 0) {
                TimeUnit.MILLISECONDS.sleep(delay);
            }
            lock.lockInterruptibly();
            try {
                while (held) {
                    opened.await();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private final ServerSocket server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    private final IntSupplier target;
    private final Way forth = new Way();
    private final Way back = new Way();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean refusing;

    /** Opens a port on loopback, chosen by the system. */
    public TcpProxy(int target) throws IOException {
        this(() -> target);
    }

    /** Opens a port on loopback whose target can change, as after a failover. */
    public TcpProxy(IntSupplier target) throws IOException {
        this.target = target;
        daemon("proxy on " + port(), this::acceptAll);
    }

    /** Returns the port to connect to. */
    public int port() {
        return server.getLocalPort();
    }

    /** Returns the direction from the connecting side. */
    public Way forth() {
        return forth;
    }

    /** Returns the direction to the connecting side. */
    public Way back() {
        return back;
    }

    /** Starts or stops closing new connections immediately. */
    public void refuse(boolean refuse) {
        refusing = refuse;
    }

    /** Closes all connections. Both sides see a reset or an end. */
    public void cut() {
        open.forEach(TcpProxy::close);
    }

    private static void daemon(String name, Runnable task) {
        Thread thread = new IsolatedThread(task, name);
        thread.start();
    }

    private void acceptAll() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                // In this order, so that a refusal followed by a cut lets no connection through.
                open.add(client);
                if (refusing) {
                    open.remove(client);
                    close(client);
                } else {
                    daemon("proxy on " + port() + ", a connection", () -> connect(client));
                }
            } catch (IOException e) {
                // The proxy is closing, or there are too many open files, which is temporary.
            }
        }
    }

    private void connect(Socket client) {
        Socket member = new Socket();
        open.add(member);
        try {
            // An accepted connection sends nothing itself, so even the first packet is held back.
            forth.pass();
            member.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target.getAsInt()));
            client.setTcpNoDelay(true);
            member.setTcpNoDelay(true);
            daemon("proxy on " + port() + ", back", () -> pump(member, client, back));
            pump(client, member, forth);
        } catch (IOException e) {
            end(client, member);
        } catch (InterruptedException e) {
            end(client, member);
            Thread.currentThread().interrupt();
        }
    }

    private void pump(Socket from, Socket to, Way way) {
        byte[] piece = new byte[PIECE];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
                way.pass();
                if (way.breaks.test(new String(piece, 0, length, StandardCharsets.ISO_8859_1))) {
                    return;
                }
                out.write(piece, 0, length);
            }
            // The end of the stream is held back as well.
            way.pass();
        } catch (IOException e) {
            // One side is gone, so the other one is closed too.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end(from, to);
        }
    }

    private void end(Socket one, Socket other) {
        open.remove(one);
        open.remove(other);
        close(one);
        close(other);
    }

    private static void close(@Nullable Socket socket) {
        if (socket != null) {
            try {
                socket.close();
            } catch (IOException e) {
                // Already closed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        forth.hold(false);
        back.hold(false);
        cut();
    }
}
