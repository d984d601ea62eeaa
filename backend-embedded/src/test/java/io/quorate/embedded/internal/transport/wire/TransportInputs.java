package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.security.ClusterKey;
import io.quorate.embedded.internal.transport.tcp.TcpNode;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Feeds arbitrary bytes to a port. It must accept them or throw the documented exception. */
public final class TransportInputs {

    private static final UUID CLUSTER = new UUID(3, 4);
    private static final LinkIdentity PEER = new LinkIdentity(CLUSTER, 2, 9, 5);
    private static final int SMALL = 64 << 10;

    private TransportInputs() {}

    /** Reads frames from the bytes as they are. */
    public static void frames(byte[] input) {
        FrameReader reader = new FrameReader(new ByteArrayInputStream(input), CLUSTER);
        try {
            while (true) {
                reader.read(FrameFormat.HANDSHAKE_BYTES);
            }
        } catch (IOException e) {
            // The input was refused or has ended.
        }
    }

    /** Reads a message with a type, an epoch and a body. A valid one must survive another round trip. */
    public static void message(byte[] input) {
        if (input.length < 1 + Long.BYTES) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(input);
        int type = bytes.get() & 0xFF;
        long epoch = bytes.getLong() & Long.MAX_VALUE;
        if (PeerMessageCodec.isKnown(type)) {
            try {
                PeerMessage read = PeerMessageCodec.read(type, epoch, bytes.slice());
                byte[] body = PeerMessages.body(read);
                PeerMessageCodec.Envelope envelope = PeerMessages.envelope(read);
                PeerMessage again = PeerMessageCodec.read(envelope.type(), envelope.epoch(), ByteBuffer.wrap(body));
                if (!again.toString().equals(read.toString())) {
                    throw new IllegalStateException(read + " becomes " + again);
                }
            } catch (MalformedDataException e) {
                // Refused.
            }
        }
    }

    /** Reads intact frames of any type and content on an authenticated connection. */
    public static void stream(byte[] input) {
        FrameReader frames = new FrameReader(wrapped(input), CLUSTER);
        frames.expect(PEER);
        MessageReader reader = new MessageReader(frames, new IncomingBudget(SMALL, SMALL));
        try {
            while (true) {
                reader.read();
            }
        } catch (IOException e) {
            // The input was refused or has ended.
        }
    }

    /** Sends the bytes to a member as a client, either directly or in intact frames. */
    public static void acceptor(byte[] input) {
        if (input.length == 0) {
            return;
        }
        try {
            handshake(1, (input[0] & 2) != 0)
                    .accept(said(input), new ByteArrayOutputStream(), member -> true, () -> {}, peer -> null);
        } catch (IOException e) {
            // The input was refused or has ended.
        }
    }

    /** Sends the bytes to a member that has connected to an attacker. */
    public static void dialer(byte[] input) {
        if (input.length == 0) {
            return;
        }
        try {
            handshake(1, (input[0] & 2) != 0)
                    .dial(said(input), new ByteArrayOutputStream(), 2, Handshake.Purpose.JOIN, member -> true);
        } catch (IOException e) {
            // The input was refused or has ended.
        }
    }

    /** Returns a handshake whose connection has the number 5. */
    private static Handshake handshake(int self, boolean keyed) {
        Handshake.Self who = new Handshake.Self(CLUSTER, self, 7, TcpNode.book(1, 2, 3), () -> BootstrapStatus.NEW);
        @Nullable ClusterKey key = keyed ? new ClusterKey(new byte[32]) : null;
        return new Handshake(who, key, () -> 16L);
    }

    private static InputStream said(byte[] input) {
        byte[] rest = Arrays.copyOfRange(input, 1, input.length);
        return (input[0] & 1) == 0 ? new ByteArrayInputStream(rest) : wrapped(rest);
    }

    /**
     * Creates frames from the input. Each uses a type, one of a few epochs, and a length of one byte, followed by the
     * body.
     */
    private static InputStream wrapped(byte[] input) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FrameWriter writer = new FrameWriter(bytes, PEER);
        ByteBuffer rest = ByteBuffer.wrap(input);
        try {
            while (rest.remaining() >= 3) {
                int type = rest.get() & 0xFF;
                int epoch = rest.get() & 0x7F;
                int length = Math.min(rest.get() & 0xFF, rest.remaining());
                writer.write(type, epoch, input, rest.position(), length);
                rest.position(rest.position() + length);
            }
            writer.flush();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    /** Returns a frame of the type and the length of a greeting. */
    public static byte[] greeting(UUID cluster) {
        return FrameTest.frame(new LinkIdentity(cluster, 2, 9, 9), Handshake.HELLO, 0, new byte[50]);
    }
}
