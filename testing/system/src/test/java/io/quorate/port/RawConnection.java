package io.quorate.port;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/** A connection that sends ZooKeeper's records one by one, and shows everything that the server sends. */
final class RawConnection implements AutoCloseable {

    static final int PING_XID = -2;

    private static final int PING = 11;
    private static final int MILLIS = 10_000;

    /** A packet from the server: a reply, or an event if the xid is −1. */
    record Packet(ReplyHeader header, ByteBuffer body) {}

    private final Socket socket;
    private final DataInputStream input;
    private final DataOutputStream output;
    final ConnectResponse session;
    private int lastXid;

    RawConnection(String address, long seen, long session, byte[] password) throws IOException {
        int colon = address.lastIndexOf(':');
        socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(MILLIS);
        input = new DataInputStream(socket.getInputStream());
        output = new DataOutputStream(socket.getOutputStream());
        send(new ConnectRequest(0, seen, MILLIS, session, password, false));
        this.session = new ConnectResponse();
        read(this.session, receiveFrame());
    }

    static RawConnection open(String address) throws IOException {
        return new RawConnection(address, 0, 0, new byte[16]);
    }

    /** Sends a four-letter word over a connection of its own, and returns the answer. */
    static String ask(String address, String word) throws IOException {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))) {
            socket.setSoTimeout(MILLIS);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Sends a request and returns the error code of its reply. Drops the events before the reply. */
    int call(int type, @Nullable Record body) throws IOException {
        List<Packet> packets = receiveUntil(send(type, body));
        return packets.get(packets.size() - 1).header().getErr();
    }

    /** Returns whether the server ends the connection without sending anything more. */
    boolean isEnded() throws IOException {
        return input.read() < 0;
    }

    /** Sends a request and returns its xid. */
    int send(int type, @Nullable Record body) throws IOException {
        int xid = ++lastXid;
        send(xid, type, body);
        return xid;
    }

    void send(int xid, int type, @Nullable Record body) throws IOException {
        RequestHeader header = new RequestHeader(xid, type);
        if (body == null) {
            send(header);
        } else {
            send(header, body);
        }
    }

    private void send(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        for (Record record : records) {
            record.serialize(archive, "record");
        }
        output.writeInt(bytes.size());
        bytes.writeTo(output);
        output.flush();
    }

    private ByteBuffer receiveFrame() throws IOException {
        byte[] frame = new byte[input.readInt()];
        input.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    /** Returns everything up to the reply with this xid. */
    List<Packet> receiveUntil(int xid) throws IOException {
        List<Packet> packets = new ArrayList<>();
        while (true) {
            ByteBuffer frame = receiveFrame();
            ReplyHeader header = new ReplyHeader();
            read(header, frame);
            packets.add(new Packet(header, frame));
            if (header.getXid() == xid) {
                return packets;
            }
        }
    }

    /** Returns the events that the server has sent already. */
    List<Packet> events() throws IOException {
        send(PING_XID, PING, null);
        List<Packet> packets = receiveUntil(PING_XID);
        packets.remove(packets.size() - 1);
        return packets;
    }

    /** Reads a record from the position of a buffer. */
    static void read(Record record, ByteBuffer from) throws IOException {
        ByteArrayInputStream bytes =
                new ByteArrayInputStream(from.array(), from.arrayOffset() + from.position(), from.remaining());
        record.deserialize(BinaryInputArchive.getArchive(bytes), "record");
        from.position(from.limit() - bytes.available());
    }

    /** Breaks the connection and leaves the session. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
