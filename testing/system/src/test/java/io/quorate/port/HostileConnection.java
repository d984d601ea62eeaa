package io.quorate.port;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.OptionalInt;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.RequestHeader;

/** A connection that reads only when asked to. The port may pause or close it at any time; the methods then give up. */
final class HostileConnection implements AutoCloseable {

    private static final int STALL_MILLIS = 100;
    private static final int REPLY_MILLIS = 30_000;

    private final SocketChannel channel = SocketChannel.open();
    private final Selector selector;

    /** Connects. The connections of one thread share a selector. */
    HostileConnection(String from, InetSocketAddress to, Selector selector) throws IOException {
        this.selector = selector;
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 16 << 10);
        // A reset leaves no socket behind, so that long runs do not use up the port numbers.
        channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        channel.bind(new InetSocketAddress(from, 0)).connect(to);
        channel.configureBlocking(false);
    }

    static byte[] frame(int type, Record body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        archive.writeInt(0, "length");
        new RequestHeader(1, type).serialize(archive, "header");
        body.serialize(archive, "body");
        return ByteBuffer.wrap(bytes.toByteArray()).putInt(0, bytes.size() - 4).array();
    }

    /** Asks for a session, and returns whether the port has granted one. */
    boolean openSession(int timeoutMillis) {
        send(
                ByteBuffer.allocate(48)
                        .putInt(0, 44)
                        .putInt(16, timeoutMillis)
                        .putInt(28, 16)
                        .array(),
                1);
        return receive(40).remaining() == 40;
    }

    /** Sends a request and returns the error code of its reply; empty if the port has closed the connection. */
    OptionalInt call(int type, Record body) throws IOException {
        write(ByteBuffer.wrap(frame(type, body)), REPLY_MILLIS);
        ByteBuffer length = receive(4);
        ByteBuffer reply = receive(length.remaining() == 4 ? length.getInt() : 0);
        return reply.remaining() < 16 ? OptionalInt.empty() : OptionalInt.of(reply.getInt(12));
    }

    /** Sends the same bytes several times, as far as the port takes them. */
    void send(byte[] bytes, int times) {
        ByteBuffer all = ByteBuffer.allocate(bytes.length * times);
        for (int i = 0; i < times; i++) {
            all.put(bytes);
        }
        write(all.flip(), STALL_MILLIS);
    }

    private void write(ByteBuffer bytes, int timeoutMillis) {
        try {
            do {
                channel.write(bytes);
            } while (bytes.hasRemaining() && await(SelectionKey.OP_WRITE, timeoutMillis));
        } catch (IOException e) {
            // The port has closed the connection.
        }
    }

    private ByteBuffer receive(int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        try {
            boolean open = true;
            while (open && bytes.hasRemaining()) {
                open = await(SelectionKey.OP_READ, REPLY_MILLIS) && channel.read(bytes) >= 0;
            }
        } catch (IOException e) {
            // The port has closed the connection.
        }
        return bytes.flip();
    }

    private boolean await(int operation, int millis) throws IOException {
        SelectionKey key = channel.register(selector, operation);
        boolean ready = selector.select(unused -> {}, millis) > 0;
        key.interestOps(0);
        return ready;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
