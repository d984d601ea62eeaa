package io.quorate.embedded.process;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Floods the ports of members with garbage, incomplete frames, slow or silent connections, and many short connections
 * at a given rate. Half of the connections come from many different addresses, the others from the address of the
 * members.
 */
final class Flood implements AutoCloseable {

    /** The behaviour of a connection. The socket stays open for a while unless this method closes it. */
    private interface Mischief {
        void once(Socket socket, Random random) throws IOException;
    }

    private static final int MAX_OPEN = 400;

    /** A small number, because connections that are closed at once leave the system more time for others. */
    private static final int MAX_OPEN_IN_CROWD = 16;

    /**
     * The largest backlog of short connections that is made up for. Anything beyond it, on a busy machine, is skipped.
     */
    private static final long MAX_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<InetSocketAddress> targets;
    private final long perSecond;
    private final List<Thread> strangers = new ArrayList<>();
    private final AtomicLong attempts = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean over;

    /**
     * Creates a flood without starting it.
     *
     * @param perSecond the number of short connections per second, for all targets together
     */
    Flood(List<InetSocketAddress> targets, long perSecond) {
        this.targets = targets;
        this.perSecond = perSecond;
    }

    /** Starts all kinds of connections. */
    void start() {
        start("garbage", false, Flood::garbage);
        start("half-frames", true, Flood::halfFrame);
        start("slow", false, Flood::slow);
        start("nothing", true, (socket, random) -> {});
        startThread("crowd", () -> crowd(new Random(8)));
    }

    private void start(String name, boolean manyAddresses, Mischief mischief) {
        Random random = new Random(strangers.size());
        startThread(name, () -> run(manyAddresses, mischief, random));
    }

    private void startThread(String name, Runnable task) {
        Thread thread = new Thread(task, "flood-" + name);
        thread.setDaemon(true);
        strangers.add(thread);
        thread.start();
    }

    private void run(boolean manyAddresses, Mischief mischief, Random random) {
        ArrayDeque<Socket> open = new ArrayDeque<>();
        for (int i = 0; !over; i++) {
            attempts.incrementAndGet();
            Socket socket = new Socket();
            open.add(socket);
            try {
                if (manyAddresses) {
                    socket.bind(stranger(random));
                }
                socket.connect(targets.get(i % targets.size()), 1_000);
                mischief.once(socket, random);
                touch(open, random);
            } catch (IOException e) {
                failed.incrementAndGet();
            }
            while (open.size() > MAX_OPEN) {
                close(open.remove());
            }
        }
        open.forEach(Flood::close);
    }

    /** Connects at the given rate, or as fast as possible, without waiting for the result. */
    private void crowd(Random random) {
        ArrayDeque<SocketChannel> open = new ArrayDeque<>();
        long pause = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long due = System.nanoTime();
        for (int i = 0; !over; i++) {
            due = Math.max(due + pause, System.nanoTime() - MAX_LATE_NANOS);
            if (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            attempts.incrementAndGet();
            try {
                SocketChannel channel = SocketChannel.open();
                open.add(channel);
                channel.configureBlocking(false);
                // Closing then leaves no state in the system.
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
                if (random.nextBoolean()) {
                    channel.bind(stranger(random));
                }
                channel.connect(targets.get(i % targets.size()));
            } catch (IOException e) {
                failed.incrementAndGet();
            }
            while (open.size() > MAX_OPEN_IN_CROWD) {
                close(open.remove());
            }
        }
        open.forEach(Flood::close);
    }

    /** Returns one of many local addresses that belong to no member, with a port chosen by the system. */
    private static InetSocketAddress stranger(Random random) throws UnknownHostException {
        byte[] address = {
            127, (byte) (1 + random.nextInt(250)), (byte) random.nextInt(250), (byte) (1 + random.nextInt(250))
        };
        return new InetSocketAddress(InetAddress.getByAddress(address), 0);
    }

    /** Sends another byte on one of the open connections, like a slow client. */
    private static void touch(ArrayDeque<Socket> open, Random random) {
        Socket oldest = open.element();
        if (oldest.isConnected() && !oldest.isClosed()) {
            try {
                oldest.getOutputStream().write(random.nextInt());
            } catch (IOException e) {
                close(open.remove());
            }
        }
    }

    // ---- kinds

    private static void garbage(Socket socket, Random random) throws IOException {
        byte[] bytes = new byte[1 + random.nextInt(5_000)];
        random.nextBytes(bytes);
        socket.getOutputStream().write(bytes);
        close(socket);
    }

    /** Announces a valid length, but sends fewer bytes. */
    private static void halfFrame(Socket socket, Random random) throws IOException {
        byte[] bytes = new byte[8 + random.nextInt(80)];
        random.nextBytes(bytes);
        bytes[0] = 0;
        bytes[1] = 0;
        bytes[2] = 4;
        socket.getOutputStream().write(bytes);
    }

    private static void slow(Socket socket, Random random) throws IOException {
        socket.getOutputStream().write(0);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is closed, which is all that matters here.
        }
    }

    // ---- metrics

    long attempts() {
        return attempts.get();
    }

    /** Returns the number of connections that failed or were closed immediately. */
    long failed() {
        return failed.get();
    }

    @Override
    public void close() {
        over = true;
        try {
            for (Thread stranger : strangers) {
                stranger.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns an address of this machine. */
    static InetSocketAddress target(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
