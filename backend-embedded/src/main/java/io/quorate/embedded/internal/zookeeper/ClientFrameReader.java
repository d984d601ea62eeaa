package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Splits the bytes from a ZooKeeper client into frames, each a four-byte length and one request. Confined to the thread
 * that reads the sockets.
 *
 * <p>A client may send a four-letter word instead of the first frame, which is returned as a frame of these letters.
 * Memory is taken only for bytes that have arrived.
 */
final class ClientFrameReader {

    /** The estimated heap of the objects that hold a frame while it waits. */
    private static final int FRAME_BYTES = 128;

    private static final byte[] NOTHING = new byte[0];

    private final int maxBytes;
    // The first size bytes of partial are the incomplete frame, including its length.
    private byte[] partial = NOTHING;
    private int size;
    // Whether the first length has arrived, after which the client can no longer send a word.
    private boolean begun;
    private boolean wordRead;

    ClientFrameReader(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the frames that are complete now, and keeps the rest.
     *
     * @throws MalformedDataException if the length of a frame is out of range
     */
    List<ByteBuffer> read(ByteBuffer input) {
        List<ByteBuffer> frames = new ArrayList<>(2);
        while (input.hasRemaining() && !wordRead) {
            if (size < Integer.BYTES && !fill(input, Integer.BYTES)) {
                break;
            }
            int length = ByteBuffer.wrap(partial).getInt(0);
            // As a length, four lower-case letters exceed every limit, so the two cannot be confused.
            if (!begun && isWord(length)) {
                wordRead = true;
                frames.add(ByteBuffer.wrap(partial, 0, Integer.BYTES).slice());
                partial = NOTHING;
                break;
            }
            if (length < 0 || length > maxBytes) {
                throw new MalformedDataException(
                        "a frame has at most " + maxBytes + " bytes, but this one claims to have " + length);
            }
            begun = true;
            if (!fill(input, Integer.BYTES + length)) {
                break;
            }
            frames.add(ByteBuffer.wrap(partial, Integer.BYTES, length).slice());
            partial = NOTHING;
            size = 0;
        }
        return frames;
    }

    /** Returns the heap that the incomplete frame takes. */
    int heapBytes() {
        return partial.length;
    }

    /** Returns the estimated heap of a complete frame. */
    static int heapBytes(ByteBuffer frame) {
        return FRAME_BYTES + frame.capacity();
    }

    /** Returns whether the client has sent a four-letter word. */
    boolean hasReadWord() {
        return wordRead;
    }

    /** Takes bytes until there are enough; returns whether there are. */
    private boolean fill(ByteBuffer input, int wanted) {
        int more = Math.min(wanted - size, input.remaining());
        if (partial.length < size + more) {
            boolean enough = size + more == wanted;
            partial = Arrays.copyOf(partial, enough ? wanted : Math.min(wanted, 2 * (size + more)));
        }
        input.get(partial, size, more);
        size += more;
        return size == wanted;
    }

    private static boolean isWord(int letters) {
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            int letter = (letters >>> shift) & 0xFF;
            if (letter < 'a' || letter > 'z') {
                return false;
            }
        }
        return true;
    }
}
