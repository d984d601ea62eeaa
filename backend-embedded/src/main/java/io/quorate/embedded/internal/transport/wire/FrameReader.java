package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.wire.FrameException.Reason;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Reads frames from a connection, and trusts no input. It checks the length before it allocates memory, the checksum
 * before it reads the fields, and the sender before it returns the frame. It reads ahead. Not thread-safe.
 *
 * <p>A frame has a prefix with the length and the checksum of the rest. Then come the version, the sender's identity
 * (cluster, member, run of its process, connection), the epoch, the number of frames that the sender has read, the
 * type, and the body. After the handshake, frames omit the identity. {@link FrameFormat} has the offsets.
 */
final class FrameReader {

    private static final int BUFFER_BYTES = 64 << 10;

    /** The first bytes of TLS records: their type and half of the version. As a length, they exceed every limit. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int TLS_ALERT = 0x1503;

    private final InputStream input;
    private final UUID cluster;
    private final CRC32C checksum = new CRC32C();

    /** The bytes that were received and not read yet, from {@link #start} to {@link #end}. */
    private final byte[] buffer = new byte[BUFFER_BYTES];

    private int start;
    private int end;

    /** The sender of the last frame or, if it is {@link #expected}, of all. */
    private LinkIdentity identity;

    private boolean expected;

    /** The fields that the frames leave out, but not their checksums; empty during the handshake. */
    private byte[] omitted = {};

    /** Counts the beginnings and the ends of reads from the input, so it is odd during a read. */
    private volatile long reads;

    FrameReader(InputStream input, UUID cluster) {
        this.input = input;
        this.cluster = cluster;
        this.identity = new LinkIdentity(cluster, 0, 0, 0);
    }

    /** Returns the sender of the last frame before {@link #expect}. */
    LinkIdentity identity() {
        return identity;
    }

    /** Accepts only frames with this identity from now on. */
    void expect(LinkIdentity sender) {
        identity = sender;
        expected = true;
    }

    /** Expects frames without their sender from now on, which is the expected one. */
    void omitIdentity() {
        omitted = new byte[FrameFormat.IDENTITY_BYTES];
        FrameFormat.writeIdentity(ByteBuffer.wrap(omitted), identity);
    }

    /**
     * Reads the next frame. Its body is valid until the next call.
     *
     * @param maxBody the longest allowed body in bytes
     * @throws FrameException if the frame is invalid
     * @throws EOFException if the connection has ended
     */
    Frame read(int maxBody) throws IOException {
        await(FrameFormat.PREFIX_BYTES);
        ByteBuffer prefix = ByteBuffer.wrap(buffer, start, FrameFormat.PREFIX_BYTES);
        int length = prefix.getInt();
        int sum = prefix.getInt();
        int shortest = FrameFormat.MIN_LENGTH - omitted.length;
        if (length < shortest) {
            throw new FrameException(Reason.TOO_SHORT, "a frame claims " + length + " bytes");
        }
        if (length >>> 16 == TLS_HANDSHAKE || length >>> 16 == TLS_ALERT) {
            throw new FrameException(
                    Reason.TLS,
                    "the other end uses TLS, and this one does not: configure the same security for all members");
        }
        if (length - shortest > maxBody) {
            throw new FrameException(
                    Reason.TOO_LONG,
                    "a frame claims " + length + " bytes where at most " + (maxBody + shortest) + " are allowed");
        }
        start += FrameFormat.PREFIX_BYTES;
        ByteBuffer frame = take(length);
        checksum.reset();
        int version = FrameFormat.IDENTITY_AT - FrameFormat.PREFIX_BYTES;
        checksum.update(frame.slice(frame.position(), version));
        // The checksum covers the omitted fields too, at their place after the version.
        checksum.update(omitted);
        checksum.update(frame.slice(frame.position() + version, length - version));
        if ((int) checksum.getValue() != sum) {
            throw new FrameException(Reason.CHECKSUM, "a frame of " + length + " bytes is damaged");
        }
        return parse(frame);
    }

    /** Returns whether the next frame was read ahead completely, so that {@link #read} will not block. */
    boolean hasNext() {
        int arrived = end - start - FrameFormat.PREFIX_BYTES;
        return arrived >= 0 && arrived >= ByteBuffer.wrap(buffer).getInt(start);
    }

    private ByteBuffer take(int length) throws IOException {
        if (length <= BUFFER_BYTES) {
            await(length);
            ByteBuffer frame = ByteBuffer.wrap(buffer, start, length);
            start += length;
            return frame;
        }
        byte[] bytes = new byte[length];
        int arrived = end - start;
        System.arraycopy(buffer, start, bytes, 0, arrived);
        start = end;
        while (arrived < length) {
            arrived += receive(bytes, arrived);
        }
        return ByteBuffer.wrap(bytes);
    }

    /** Waits until the buffer has the given number of bytes. They must fit into it. */
    private void await(int length) throws IOException {
        if (end - start >= length) {
            return;
        }
        System.arraycopy(buffer, start, buffer, 0, end - start);
        end -= start;
        start = 0;
        while (end < length) {
            end += receive(buffer, end);
        }
    }

    /** Waits for some bytes, and returns their number. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread reads.
    private int receive(byte[] into, int offset) throws IOException {
        reads++;
        int count = input.read(into, offset, into.length - offset);
        reads++;
        if (count < 0) {
            throw new EOFException("the other end has closed the connection");
        }
        return count;
    }

    /**
     * Returns a number that identifies the read that waits for bytes now, or 0 if none does. Any thread may call this.
     */
    long waitingRead() {
        long count = reads;
        return count % 2 == 1 ? count : 0;
    }

    private Frame parse(ByteBuffer bytes) throws FrameException {
        int version = bytes.get() & 0xFF;
        if (version != FrameFormat.VERSION) {
            throw new FrameException(
                    Reason.VERSION,
                    "the other end speaks version " + version + " of the protocol and this one " + FrameFormat.VERSION);
        }
        if (omitted.length == 0) {
            checkIdentity(bytes);
        }
        long epoch = bytes.getLong();
        long read = bytes.getLong();
        int type = bytes.get() & 0xFF;
        if (epoch < 0) {
            throw new FrameException(Reason.MALFORMED, "a frame has epoch " + epoch);
        } else if (read < 0) {
            throw new FrameException(Reason.MALFORMED, "a frame claims a negative number of read frames: " + read);
        }
        return new Frame(type, epoch, read, bytes.slice());
    }

    private void checkIdentity(ByteBuffer bytes) throws FrameException {
        UUID from = new UUID(bytes.getLong(), bytes.getLong());
        if (!from.equals(cluster)) {
            throw new FrameException(
                    Reason.CLUSTER,
                    "the other end belongs to another cluster (" + from + ", and this one to " + cluster
                            + "): configure the same name of the cluster everywhere");
        }
        LinkIdentity sender = new LinkIdentity(cluster, bytes.getInt(), bytes.getLong(), bytes.getLong());
        if (expected) {
            require(Reason.SENDER, "member", sender.sender(), identity.sender());
            require(Reason.SENDER, "incarnation", sender.incarnation(), identity.incarnation());
            require(Reason.CONNECTION, "connection", sender.connection(), identity.connection());
        }
        identity = sender;
    }

    private static void require(Reason reason, String what, long actual, long wanted) throws FrameException {
        if (actual != wanted) {
            throw new FrameException(reason, "a frame has " + what + " " + actual + " instead of " + wanted);
        }
    }
}
