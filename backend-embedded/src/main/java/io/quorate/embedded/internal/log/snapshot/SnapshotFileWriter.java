package io.quorate.embedded.internal.log.snapshot;

import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import io.quorate.embedded.internal.log.disk.Sectors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Writes a snapshot. Recovery ignores the file until {@link MemberStorage#publish} or {@link MemberStorage#install}
 * accepts it.
 *
 * <p>Write the content, and then call {@link #finish}. Any thread may use a writer, but only one at a time. If a write
 * fails, for example because the disk is full, {@link #abandon} the snapshot. Other files are not affected.
 */
public final class SnapshotFileWriter extends OutputStream {
    private final Disk disk;
    private final SnapshotFormat.Header header;
    public final String fileName;
    private final DiskFile file;
    private final MessageDigest digest = SnapshotFormat.newDigest();
    private final ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER + SnapshotFormat.MAX_BLOCK);
    private long offset = Sectors.SIZE;
    private long blocks;
    private long content;
    private boolean open = true;
    private boolean finished;

    public SnapshotFileWriter(Disk disk, SnapshotFormat.Header header, String fileName) throws IOException {
        this.disk = disk;
        this.header = header;
        this.fileName = fileName;
        disk.delete(fileName);
        this.file = disk.create(fileName);
        ByteBuffer sector = SnapshotFormat.encode(header);
        digest.update(sector.duplicate());
        block.position(SnapshotFormat.BLOCK_HEADER);
        try {
            file.write(sector, 0);
        } catch (IOException e) {
            abandon();
            throw e;
        }
    }

    /** Returns the snapshot that the header names. */
    public SnapshotInfo snapshot() {
        return header.snapshot();
    }

    public boolean isFinished() {
        return finished;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        checkOpen();
        int piece;
        for (int at = from; at < from + length; at += piece) {
            piece = Math.min(from + length - at, block.remaining());
            block.put(bytes, at, piece);
            if (!block.hasRemaining()) {
                writeBlock();
            }
        }
    }

    private void checkOpen() throws IOException {
        if (!open) {
            throw new IOException("the snapshot " + fileName + " is finished or abandoned");
        }
    }

    private void writeBlock() throws IOException {
        int length = block.position() - SnapshotFormat.BLOCK_HEADER;
        if (length == 0) {
            return;
        }
        block.flip();
        ByteBuffer data = block.duplicate().position(SnapshotFormat.BLOCK_HEADER);
        digest.update(data.duplicate());
        block.putInt(0, length).putInt(4, SnapshotFormat.crcOfBlock(blocks++, data));
        file.write(block, offset);
        offset += SnapshotFormat.BLOCK_HEADER + length;
        content += length;
        block.clear().position(SnapshotFormat.BLOCK_HEADER);
    }

    /**
     * Writes the remaining data and makes the content durable by one fsync.
     *
     * @throws IOException if it is not durable; abandon the snapshot then
     */
    public void finish() throws IOException {
        checkOpen();
        writeBlock();
        ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER);
        trailer.putInt(SnapshotFormat.END).putInt(0).putLong(content).put(digest.digest());
        trailer.putInt(
                4, SnapshotFormat.crcOfBlock(blocks, trailer.duplicate().flip().position(8)));
        file.write(trailer.rewind(), offset);
        file.force(true);
        file.close();
        open = false;
        finished = true;
    }

    /** Deletes the file, unless it has its final name. */
    public void abandon() {
        open = false;
        finished = false;
        try {
            file.close();
            disk.delete(fileName);
        } catch (IOException e) {
            // The next recovery deletes the file, which has a temporary name.
        }
    }

    /** {@linkplain #abandon Abandons} the snapshot unless it is finished. */
    @Override
    public void close() {
        if (open) {
            abandon();
        }
    }
}
