package io.quorate.port;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Answers each request at once and does nothing else. It shows how fast a client could be at best. */
final class EchoServer implements AutoCloseable {

    private static final int CREATE = 1;
    private static final int SET_DATA = 5;
    private static final int STAT_BYTES = 68;
    private static final byte[] PATH = "/n".getBytes(StandardCharsets.US_ASCII);

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    EchoServer() throws IOException {
        start(this::accept);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "echo");
        thread.setDaemon(true);
        thread.start();
    }

    String connectString() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                client.setTcpNoDelay(true);
                start(() -> serve(client));
            }
        } catch (IOException e) {
            // The server is closed.
        }
    }

    private static void serve(Socket client) {
        try (client) {
            DataInputStream input = new DataInputStream(client.getInputStream());
            DataOutputStream output = new DataOutputStream(client.getOutputStream());
            input.readNBytes(input.readInt());
            output.write(ByteBuffer.allocate(41)
                    .putInt(37)
                    .putInt(0)
                    .putInt(10_000)
                    .putLong(1)
                    .putInt(16)
                    .array());
            while (true) {
                ByteBuffer request = ByteBuffer.wrap(input.readNBytes(input.readInt()));
                output.write(reply(request.getInt(), request.getInt()));
            }
        } catch (IOException e) {
            // The client has left.
        }
    }

    private static byte[] reply(int xid, int type) {
        int body = type == SET_DATA ? STAT_BYTES : type == CREATE ? 4 + PATH.length : 0;
        ByteBuffer reply = ByteBuffer.allocate(20 + body)
                .putInt(16 + body)
                .putInt(xid)
                .putLong(1)
                .putInt(0);
        if (type == CREATE) {
            reply.putInt(PATH.length).put(PATH);
        }
        return reply.array();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
