package io.quorate.embedded.internal.log.snapshot;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The content of a snapshot, verified while it is read. The reader throws a {@link CorruptStorageException} instead of
 * returning a byte of a damaged block, or the end of the stream if the digest of the whole content is wrong. So rely on
 * the content only after reading to its end.
 *
 * <p>Any thread may use a reader, but only one at a time.
 *
 * <p>The file has a header sector, blocks, and a trailer. A block has its length and its checksum, four bytes each, and
 * then its data. The trailer begins like a block with the length {@code END}. The length of the content and a SHA-256
 * digest of the header and the content follow.
 */
public final class SnapshotFileReader extends InputStream {
    private final String name;
    private final DiskFile file;
    public final SnapshotFormat.Header header;
    private final MessageDigest digest = SnapshotFormat.newDigest();
    private final ByteBuffer blockHeader = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER);
    private final ByteBuffer block =
            ByteBuffer.allocate(SnapshotFormat.MAX_BLOCK).limit(0);
    private long offset = Sectors.SIZE;

    /** How many blocks precede {@code offset}, the position in the file. */
    private long blocks;

    /** How many bytes of content those blocks have. */
    private long content;

    /** Whether {@link #seek} has left blocks out of the digest. */
    private boolean skipped;

    private boolean complete;

    private SnapshotFileReader(String name, DiskFile file, SnapshotFormat.Header header, ByteBuffer sector) {
        this.name = name;
        this.file = file;
        this.header = header;
        digest.update(sector);
    }

    public static SnapshotFileReader open(Disk disk, String fileName) throws IOException {
        DiskFile file = disk.openReadOnly(fileName);
        try {
            ByteBuffer sector = ByteBuffer.allocate(Sectors.SIZE);
            file.read(sector, 0);
            SnapshotFormat.Header header = SnapshotFormat.decode(fileName, sector.flip());
            if (header == null) {
                throw new CorruptStorageException(fileName, 0, 0, "it has no valid header");
            }
            return new SnapshotFileReader(fileName, file, header, sector.rewind());
        } catch (IOException | StorageException e) {
            file.close();
            throw e;
        }
    }

    /** Verifies a snapshot by reading all of it. */
    public static SnapshotFormat.Header verify(Disk disk, String fileName) throws IOException {
        try (SnapshotFileReader reader = open(disk, fileName)) {
            return reader.verify();
        }
    }

    /** Verifies the rest of the content, and returns the header. */
    public SnapshotFormat.Header verify() throws IOException {
        while (!complete) {
            nextBlock();
        }
        return header;
    }

    /**
     * Moves a new reader to a position in the content, without reading the earlier blocks. From then on the reader
     * verifies the checksum of each block, but not the digest of the whole content.
     */
    public void seek(long position) throws IOException {
        // All blocks but the last one are full.
        blocks = position / SnapshotFormat.MAX_BLOCK;
        content = blocks * SnapshotFormat.MAX_BLOCK;
        offset = Sectors.SIZE + blocks * SnapshotFormat.BLOCK_HEADER + content;
        skipped = blocks > 0;
        skipNBytes(position - content);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        while (!block.hasRemaining()) {
            if (complete) {
                return -1;
            }
            nextBlock();
        }
        int piece = Math.min(length, block.remaining());
        block.get(target, from, piece);
        return piece;
    }

    private void nextBlock() throws IOException {
        readFully(blockHeader.clear());
        int length = blockHeader.getInt(0);
        if (length == SnapshotFormat.END) {
            readTrailer();
            return;
        }
        if (length < 1 || length > SnapshotFormat.MAX_BLOCK) {
            throw damaged("a block claims " + length + " bytes");
        }
        readFully(block.clear().limit(length));
        if (SnapshotFormat.crcOfBlock(blocks, block) != blockHeader.getInt(4)) {
            throw damaged("the checksum of block " + blocks + " is wrong");
        }
        digest.update(block.duplicate());
        blocks++;
        content += length;
    }

    private void readTrailer() throws IOException {
        ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER - SnapshotFormat.BLOCK_HEADER);
        readFully(trailer);
        byte[] expected = Arrays.copyOfRange(trailer.array(), Long.BYTES, trailer.capacity());
        if (SnapshotFormat.crcOfBlock(blocks, trailer) != blockHeader.getInt(4)
                || trailer.getLong(0) != content
                || !(skipped || MessageDigest.isEqual(expected, digest.digest()))) {
            throw damaged("the digest of the content is wrong");
        }
        if (offset != file.size()) {
            throw damaged("bytes follow its end");
        }
        block.limit(0);
        complete = true;
    }

    private void readFully(ByteBuffer target) throws IOException {
        int wanted = target.remaining();
        if (file.read(target, offset) < wanted) {
            throw damaged("it is incomplete");
        }
        target.flip();
        offset += wanted;
    }

    private CorruptStorageException damaged(String reason) {
        block.limit(0);
        return new CorruptStorageException(name, offset, header.snapshot().lastIndex(), reason);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
