package io.quorate.benchmarks;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Stands between clients and a server, and passes on what it receives half a millisecond later. A round trip takes a
 * millisecond more.
 */
final class Delay {

    private static final long NANOS = 500_000;
    private static final int BUFFER_BYTES = 64 * 1024;

    private record Piece(ByteBuffer bytes, long dueNanos) {}

    private Delay() {}

    /** Returns the port at which clients reach the server with a delay. The process keeps it open until its end. */
    static int before(int port) throws IOException {
        ServerSocket listening = new ServerSocket(0, BUFFER_BYTES, InetAddress.getLoopbackAddress());
        Processes.inBackground(() -> {
            while (true) {
                Socket client = listening.accept();
                Socket server = new Socket(listening.getInetAddress(), port);
                pass(client, server);
                pass(server, client);
            }
        });
        return listening.getLocalPort();
    }

    private static void pass(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Piece> pieces = new LinkedBlockingQueue<>();
        Processes.inBackground(() -> {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = 0; length >= 0; length = from.getInputStream().read(buffer)) {
                pieces.add(new Piece(ByteBuffer.wrap(Arrays.copyOf(buffer, length)), System.nanoTime() + NANOS));
            }
            to.close();
        });
        Processes.inBackground(() -> {
            OutputStream out = to.getOutputStream();
            while (true) {
                Piece next = pieces.take();
                for (long left = NANOS; left > 0; left = next.dueNanos() - System.nanoTime()) {
                    LockSupport.parkNanos(next.dueNanos() - System.nanoTime());
                }
                out.write(next.bytes().array());
            }
        });
    }
}
