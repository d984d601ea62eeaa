package io.quorate.embedded.internal.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Not thread-safe. */
public interface DiskFile extends Closeable {

    /** Reads bytes from {@code offset} until the buffer is full or the file ends. Returns the number of bytes read. */
    int read(ByteBuffer target, long offset) throws IOException;

    /**
     * Writes all bytes of the buffer at {@code offset}. They are not durable before {@link #force}.
     *
     * @throws DiskFullException if there is not enough space
     */
    void write(ByteBuffer source, long offset) throws IOException;

    /**
     * Makes the written bytes durable. After a failure, the state of all bytes since the last success is unknown. A
     * second call proves nothing, because the system may have marked the lost pages as clean.
     *
     * @param metadata whether a changed file size must be durable, too
     */
    void force(boolean metadata) throws IOException;

    /** Returns the length of the file in bytes. */
    long size() throws IOException;
}
