package io.quorate.embedded.internal.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A flat directory of files. The storage of a member accesses the file system only through this interface.
 *
 * <p>Nothing is durable until it is forced: the content of a file by {@link DiskFile#force}, and the creation, renaming
 * and deletion of files by {@link #forceDirectory}. After a power failure, each unforced change may be present or
 * missing, in any order. All methods block. Several threads may use a disk, but only one thread at a time may use a
 * {@link DiskFile}.
 */
public interface Disk {

    /** Returns the names of all files, sorted. */
    List<String> list() throws IOException;

    /** Creates and opens an empty file that only its owner can read and write. Fails if the file exists. */
    DiskFile create(String name) throws IOException;

    /** Opens an existing file for reading and writing. Fails for a symbolic link. */
    DiskFile open(String name) throws IOException;

    /** Opens an existing file for reading. Fails for a symbolic link. */
    DiskFile openReadOnly(String name) throws IOException;

    /** Reads the beginning of a file into a new buffer, whose position is the number of bytes read. */
    default ByteBuffer read(String name, int maxBytes) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(maxBytes);
        try (DiskFile file = openReadOnly(name)) {
            file.read(content, 0);
        }
        return content;
    }

    /** Writes a new file and makes its content durable. Deletes an older file of that name first. */
    default void replace(String name, ByteBuffer content) throws IOException {
        delete(name);
        try (DiskFile file = create(name)) {
            file.write(content, 0);
            file.force(true);
        }
    }

    /** Atomically renames a file, and replaces {@code to} if it exists. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Makes all earlier creations, renamings and deletions durable. */
    void forceDirectory() throws IOException;

    /** Returns the number of bytes that this process can still write. */
    long usableSpace() throws IOException;

    /** Returns the sizes of the files for an operator, or empty if they cannot be measured now. */
    default Optional<FileSizes> fileSizes() {
        return Optional.empty();
    }

    /**
     * Locks the directory until the result is closed.
     *
     * @throws DataDirInUseException if the directory is in use, by this process or another one
     */
    Closeable lock() throws IOException;

    /** Returns the path of this directory for messages. */
    String location();
}
