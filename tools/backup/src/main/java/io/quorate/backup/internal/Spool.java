package io.quorate.backup.internal;

import io.quorate.spi.Export;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Sorts entries by their creation. It keeps them in a temporary file, and only 40 bytes of each in memory. */
final class Spool implements Closeable {

    private record Position(long createRevision, long offset, int length) {}

    private final FileChannel file;
    private final OutputStream out;
    private final List<Position> positions = new ArrayList<>();
    private long size;

    Spool(FileChannel file) {
        this.file = file;
        this.out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16);
    }

    void add(Export.Item item) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        EntryCodec.write(new DataOutputStream(bytes), item);
        bytes.writeTo(out);
        positions.add(new Position(item.entry().createRevision(), size, bytes.size()));
        size += bytes.size();
    }

    int count() {
        return positions.size();
    }

    /** Ends the input. Entries of one commit keep the order in which they were added. */
    void sort() throws IOException {
        out.flush();
        positions.sort(Comparator.comparingLong(Position::createRevision));
    }

    Export.Item get(int index) throws IOException {
        Position position = positions.get(index);
        ByteBuffer bytes = ByteBuffer.allocate(position.length());
        while (bytes.hasRemaining()) {
            if (file.read(bytes, position.offset() + bytes.position()) < 0) {
                throw new EOFException("a temporary file was cut short");
            }
        }
        return EntryCodec.read(new DataInputStream(new ByteArrayInputStream(bytes.array())));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
