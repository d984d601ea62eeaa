package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.zab.Message;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages to a connection as frames. A long message is split into parts, and a long proposal into several
 * proposals. Only one thread may write at a time.
 */
final class MessageWriter {

    /** The size above which a proposal is split. */
    private static final long PROPOSAL_BYTES = 1 << 20;

    /** The largest buffer that an idle connection keeps. A leader may have dozens of connections. */
    private static final int KEPT_BYTES = 128 << 10;

    private final FrameWriter frames;
    private final LongSupplier framesRead;
    private final AtomicLong framesWritten = new AtomicLong();
    private final UnreadByteCounter unread = new UnreadByteCounter();
    private BinaryOutput buffer = new BinaryOutput(512);

    /** Creates a writer. {@code framesRead} returns the number of frames that this end has read. */
    MessageWriter(FrameWriter frames, LongSupplier framesRead) {
        this.frames = frames;
        this.framesRead = framesRead;
    }

    /**
     * Writes a message.
     *
     * @param urgent returns messages that may overtake the content of a snapshot, or {@code null}. Each fits into one
     *     frame, and its meaning does not depend on the snapshot.
     */
    void write(PeerMessage message, Supplier<@Nullable PeerMessage> urgent) throws IOException {
        if (message instanceof PeerMessage.SnapshotChunk chunk) {
            writeChunk(chunk.bytes(), urgent);
        } else if (message instanceof PeerMessage.Protocol protocol
                && protocol.message() instanceof Message.Propose proposal) {
            for (Message.Propose part : ProtocolCodec.split(proposal, PROPOSAL_BYTES)) {
                writeWhole(new PeerMessage.Protocol(part));
            }
        } else {
            writeWhole(message);
        }
    }

    private void writeChunk(byte[] chunk, Supplier<@Nullable PeerMessage> urgent) throws IOException {
        int sent = 0;
        while (chunk.length - sent > FrameFormat.PART_BYTES) {
            writeFrame(FrameFormat.PART, 0, chunk, sent, FrameFormat.PART_BYTES);
            sent += FrameFormat.PART_BYTES;
            writeUrgent(urgent);
        }
        writeFrame(FrameFormat.SNAPSHOT_CHUNK, 0, chunk, sent, chunk.length - sent);
        writeUrgent(urgent);
    }

    /** Returns the number of frames written, which grows while the receiver reads. Any thread may call this. */
    long framesWritten() {
        return framesWritten.get();
    }

    /**
     * Returns the number of bytes that the system may still buffer, given the number of frames that the other end has
     * read.
     */
    long unreadBytes(long read) {
        return unread.bytes(read);
    }

    private void writeFrame(int type, long epoch, byte[] bytes, int offset, int length) throws IOException {
        frames.setRead(framesRead.getAsLong());
        unread.add(FrameFormat.HEADER_BYTES + length);
        frames.write(type, epoch, bytes, offset, length);
        framesWritten.incrementAndGet();
    }

    private void writeUrgent(Supplier<@Nullable PeerMessage> urgent) throws IOException {
        boolean any = false;
        for (PeerMessage next = urgent.get(); next != null; next = urgent.get()) {
            writeWhole(next);
            any = true;
        }
        if (any) {
            frames.flush();
        }
    }

    /**
     * Writes a message if it is short.
     *
     * @param limit the largest size in bytes, at most that of a frame
     * @return its size, or -1 if it is longer or a chunk of a snapshot, and was not written
     */
    int writeShort(PeerMessage message, int limit) throws IOException {
        if (message instanceof PeerMessage.SnapshotChunk) {
            return -1;
        }
        buffer.clear();
        PeerMessageCodec.Envelope envelope = PeerMessageCodec.write(buffer, message);
        int size = buffer.size();
        if (size > limit) {
            return -1;
        }
        writeFrame(envelope.type(), envelope.epoch(), buffer.array(), 0, size);
        return size;
    }

    private void writeWhole(PeerMessage message) throws IOException {
        buffer.clear();
        PeerMessageCodec.Envelope envelope = PeerMessageCodec.write(buffer, message);
        int size = buffer.size();
        int sent = 0;
        while (size - sent > FrameFormat.PART_BYTES) {
            writeFrame(FrameFormat.PART, 0, buffer.array(), sent, FrameFormat.PART_BYTES);
            sent += FrameFormat.PART_BYTES;
        }
        writeFrame(envelope.type(), envelope.epoch(), buffer.array(), sent, size - sent);
    }

    void keepAlive() throws IOException {
        writeFrame(FrameFormat.KEEP_ALIVE, 0, new byte[0], 0, 0);
        frames.flush();
    }

    void flush() throws IOException {
        frames.flush();
        if (buffer.array().length > KEPT_BYTES) {
            buffer = new BinaryOutput(512);
        }
    }
}
