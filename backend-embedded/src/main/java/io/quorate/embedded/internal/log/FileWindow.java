package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A moving window on a file, which lets a scan read large blocks without copying. */
final class FileWindow {
    private final DiskFile file;
    final long fileSize;
    private int capacity = 1 << 18;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long base;

    FileWindow(DiskFile file) throws IOException {
        this.file = file;
        this.fileSize = file.size();
    }

    /** Returns the bytes from an offset on, as far as the file has them. They are valid until the next call. */
    ByteBuffer read(long offset, int length) throws IOException {
        long wantedEnd = Math.min(offset + length, fileSize);
        // The offset is after the end of the file if another program has emptied it.
        if (offset < base || Math.max(offset, wantedEnd) > base + buffer.limit()) {
            refill(offset, length);
        }
        int at = (int) (offset - base);
        return buffer.slice(at, Math.min(buffer.limit() - at, length));
    }

    private void refill(long offset, int length) throws IOException {
        int wanted = (int) Math.min(Math.max(length, capacity), Math.max(fileSize - offset, 0));
        if (buffer.capacity() < wanted) {
            buffer = ByteBuffer.allocate(wanted);
        }
        buffer.clear().limit(wanted);
        try {
            int read = file.read(buffer, offset);
            buffer.position(0).limit(read);
            base = offset;
        } catch (IOException e) {
            if (wanted <= length) {
                buffer.limit(0);
                throw e;
            }
            // A sector that cannot be read lies ahead. The bytes before it are still good.
            capacity = 0;
            refill(offset, length);
        }
    }
}
