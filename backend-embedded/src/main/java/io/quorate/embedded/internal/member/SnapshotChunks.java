package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the content of a snapshot file: a sequence of chunks, each preceded by its length. A chunk holds
 * whole records of the state, so a reader must get the same chunks that were written.
 */
final class SnapshotChunks {

    /** More than the requested size of a chunk plus the longest record of the state. */
    private static final int MAX_BYTES = 16 << 20;

    private SnapshotChunks() {}

    static void write(SnapshotFileWriter writer, byte[] chunk) throws IOException {
        if (chunk.length > MAX_BYTES) {
            throw new IOException("a chunk of a snapshot has " + chunk.length + " bytes; at most " + MAX_BYTES
                    + " could be read back");
        }
        writer.write(ByteBuffer.allocate(Integer.BYTES).putInt(chunk.length).array());
        writer.write(chunk);
    }

    static void readAll(SnapshotFileReader reader, Consumer<byte[]> receiver) throws IOException {
        for (byte[] chunk = read(reader); chunk != null; chunk = read(reader)) {
            receiver.accept(chunk);
        }
    }

    /** Reads the chunks from a position in the content on, until they have {@code maxBytes} or the content ends. */
    static MemberStore.SnapshotPart readPart(SnapshotFileReader reader, long position, long maxBytes)
            throws IOException {
        reader.seek(position);
        List<byte[]> chunks = new ArrayList<>();
        long next = position;
        for (byte[] chunk = read(reader); chunk != null; chunk = read(reader)) {
            chunks.add(chunk);
            next += Integer.BYTES + chunk.length;
            if (next - position >= maxBytes) {
                return new MemberStore.SnapshotPart(chunks, next, reader.read() < 0);
            }
        }
        return new MemberStore.SnapshotPart(chunks, next, true);
    }

    /** Returns the next chunk, or {@code null} at the end. */
    private static byte @Nullable [] read(SnapshotFileReader reader) throws IOException {
        byte[] prefix = reader.readNBytes(Integer.BYTES);
        if (prefix.length == 0) {
            return null;
        }
        int length = prefix.length == Integer.BYTES ? ByteBuffer.wrap(prefix).getInt() : -1;
        if (length < 1 || length > MAX_BYTES) {
            throw new IOException("a chunk of a snapshot claims " + length + " bytes");
        }
        byte[] chunk = new byte[length];
        if (reader.readNBytes(chunk, 0, length) < length) {
            throw new EOFException("a snapshot ends in the middle of a chunk");
        }
        return chunk;
    }
}
