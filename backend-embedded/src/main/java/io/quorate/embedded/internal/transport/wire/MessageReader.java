package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.wire.FrameException.Reason;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages from a connection, and assembles them from their parts. It holds only received data, at most one
 * message. Confined to the connection's reading thread, except for the two counters of frames, from which the writer
 * learns whether a write could block.
 */
public final class MessageReader {

    private final FrameReader frames;
    private final IncomingBudget budget;
    private ByteArrayOutputStream parts = new ByteArrayOutputStream(0);
    private long partBytes;

    // The number and the size of the chunks of the snapshot that is arriving.
    private int chunks;
    private long chunkBytes;

    private volatile long framesRead;
    private volatile long framesReadThere;

    MessageReader(FrameReader frames, IncomingBudget budget) {
        this.frames = frames;
        this.budget = budget;
    }

    /**
     * Reads the next frame.
     *
     * @return the message that it completes, or {@code null}
     * @throws FrameException if the frame is invalid
     */
    public @Nullable PeerMessage read() throws IOException {
        Frame frame = frames.read(FrameFormat.PART_BYTES);
        count(frame);
        try {
            return take(frame);
        } catch (MalformedDataException | IllegalArgumentException e) {
            throw new FrameException(Reason.MALFORMED, "a message of type " + frame.type() + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether {@link #read} will not block. */
    public boolean hasNext() {
        return frames.hasNext();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread reads frames.
    private void count(Frame frame) {
        framesRead++;
        framesReadThere = frame.read();
    }

    /** Returns the number of frames that this end has read. Any thread may call this. */
    long framesRead() {
        return framesRead;
    }

    /** Returns the number of frames that the other end has reported as read. Any thread may call this. */
    long framesReadThere() {
        return framesReadThere;
    }

    private @Nullable PeerMessage take(Frame frame) throws FrameException {
        int type = frame.type();
        boolean isProtocol = type >= PeerMessageCodec.NOTIFICATION && type <= PeerMessageCodec.LAST_PROTOCOL;
        if (frame.epoch() != 0 && !isProtocol) {
            throw new FrameException(Reason.MALFORMED, "a frame of type " + type + " must not have an epoch");
        }
        if (type == FrameFormat.KEEP_ALIVE) {
            return null;
        } else if (type == FrameFormat.PART) {
            if (!frame.body().hasRemaining()) {
                throw new FrameException(Reason.MALFORMED, "an empty part of a message");
            }
            append(frame.body());
            return null;
        } else if (type == FrameFormat.SNAPSHOT_CHUNK) {
            return takeChunk(frame.body());
        } else if (!PeerMessageCodec.isKnown(type)) {
            throw new FrameException(Reason.UNKNOWN_TYPE, "no message has the type " + type);
        } else if (FrameFormat.isUrgent(type)) {
            // An urgent frame may arrive between the parts of another message, so it leaves those alone.
            return PeerMessageCodec.read(type, frame.epoch(), frame.body());
        }
        ByteBuffer body = complete(frame.body());
        if (type == PeerMessageCodec.SNAPSHOT_END) {
            return checked((PeerMessage.SnapshotEnd) PeerMessageCodec.read(type, 0, body));
        } else if (chunkBytes > 0) {
            throw new FrameException(Reason.OUT_OF_PLACE, "a message of type " + type + " arrived inside a snapshot");
        }
        return PeerMessageCodec.read(type, frame.epoch(), body);
    }

    private void append(ByteBuffer part) throws FrameException {
        if (!budget.takePart(partBytes, part.remaining())) {
            throw new FrameException(
                    Reason.MESSAGE_TOO_LONG,
                    "the incomplete messages of all members exceed " + budget.maxPartialBytes() + " bytes");
        }
        partBytes += part.remaining();
        parts.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }

    /** Returns a message after its last part. */
    private ByteBuffer complete(ByteBuffer last) throws FrameException {
        if (parts.size() == 0) {
            return last;
        }
        append(last);
        byte[] whole = parts.toByteArray();
        dropParts();
        return ByteBuffer.wrap(whole);
    }

    /** Forgets an incomplete message. Call this when the connection has ended. */
    public void dropParts() {
        budget.releaseParts(partBytes);
        partBytes = 0;
        parts = new ByteArrayOutputStream(0);
    }

    private PeerMessage takeChunk(ByteBuffer last) throws FrameException {
        ByteBuffer whole = complete(last);
        byte[] chunk = new byte[whole.remaining()];
        whole.get(chunk);
        if (chunk.length == 0) {
            throw new FrameException(Reason.MALFORMED, "an empty part of a snapshot");
        }
        chunks++;
        chunkBytes += chunk.length;
        return new PeerMessage.SnapshotChunk(chunk);
    }

    /** Checks that the end of a snapshot matches its chunks. */
    private PeerMessage checked(PeerMessage.SnapshotEnd end) throws FrameException {
        if (end.chunks() != chunks || end.bytes() != chunkBytes) {
            throw new FrameException(
                    Reason.MALFORMED,
                    "a snapshot of " + end.chunks() + " chunks and " + end.bytes() + " bytes arrived as " + chunks
                            + " chunks and " + chunkBytes + " bytes");
        }
        chunks = 0;
        chunkBytes = 0;
        return end;
    }
}
