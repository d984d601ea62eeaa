package io.quorate.embedded.internal.transport.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Writes frames to a connection. Not thread-safe. */
final class FrameWriter {

    private final OutputStream output;
    private final LinkIdentity identity;
    private final byte[] header = new byte[FrameFormat.HEADER_BYTES];
    private final ByteBuffer fields = ByteBuffer.wrap(header);
    private final CRC32C checksum = new CRC32C();
    private long read;
    private int omitted;

    FrameWriter(OutputStream output, LinkIdentity identity) {
        this.output = output;
        this.identity = identity;
    }

    /** Leaves out who sends the frames from now on. */
    void omitIdentity() {
        omitted = FrameFormat.IDENTITY_BYTES;
    }

    /** Sets the number of frames that this end has read. Each frame reports it to the other end. */
    void setRead(long frames) {
        read = frames;
    }

    void write(int type, long epoch, byte[] body, int offset, int length) throws IOException {
        fields.clear();
        fields.putInt(FrameFormat.MIN_LENGTH + length - omitted).putInt(0);
        fields.put((byte) FrameFormat.VERSION);
        FrameFormat.writeIdentity(fields, identity);
        fields.putLong(epoch).putLong(read).put((byte) type);
        checksum.reset();
        checksum.update(header, FrameFormat.PREFIX_BYTES, FrameFormat.MIN_LENGTH);
        checksum.update(body, offset, length);
        fields.putInt(Integer.BYTES, (int) checksum.getValue());
        int rest = FrameFormat.IDENTITY_AT + omitted;
        output.write(header, 0, FrameFormat.IDENTITY_AT);
        output.write(header, rest, header.length - rest);
        output.write(body, offset, length);
    }

    /** Sends a frame of the handshake at once. */
    void write(int type, byte[] body) throws IOException {
        write(type, 0, body, 0, body.length);
        flush();
    }

    void flush() throws IOException {
        output.flush();
    }
}
