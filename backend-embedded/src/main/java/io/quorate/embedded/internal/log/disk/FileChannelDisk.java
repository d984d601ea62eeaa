package io.quorate.embedded.internal.log.disk;

import io.quorate.internal.FileAccess;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory in the local file system.
 *
 * <p>On a file system with POSIX permissions, the directory has mode 0700 and its files 0600. This class refuses a
 * symbolic link, and a directory that other users can write to. Do not interrupt a thread during a call:
 * {@link FileChannel} would close the file, which is a storage failure.
 */
public final class FileChannelDisk implements Disk {
    /** With less space, a failed write counts as one on a full disk. */
    private static final long FULL_BYTES = 1 << 20;

    private final Path directory;
    private final boolean posix;

    private FileChannelDisk(Path directory) {
        this.directory = directory;
        this.posix = isPosix(directory);
    }

    /**
     * Opens a directory, and creates it and its parents if necessary. Locks and changes nothing else.
     *
     * @throws UnsafeDataDirException if it is a symbolic link, or other users can write to it
     * @throws EnsembleMismatchException if it contains only files of another program
     */
    public static FileChannelDisk open(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath();
        if (!Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)) {
            create(absolute);
        }
        checkSafe(absolute);
        return new FileChannelDisk(absolute);
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.createDirectory(directory, permissions(parent, "rwx------"));
        if (parent != null && isPosix(parent)) {
            forceDirectory(parent);
        }
    }

    private static void checkSafe(Path directory) throws IOException {
        if (Files.isSymbolicLink(directory)) {
            throw new UnsafeDataDirException(directory.toString(), "is a symbolic link; use the directory itself");
        }
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new NotDirectoryException(directory.toString());
        }
        // Check this first. Otherwise the advice below could close a shared directory to its other users.
        DirectoryContent.refuseForeign(directory.toString(), list(directory));
        if (FileAccess.othersMayWrite(directory)) {
            throw new UnsafeDataDirException(
                    directory.toString(),
                    "is writable by other users (" + FileAccess.mode(directory)
                            + "); chmod 700 it, or choose a new directory below it");
        }
    }

    private static boolean isPosix(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS) != null;
    }

    /** Returns attributes for a new file. They are empty if the file system of its parent has no permissions. */
    static FileAttribute<?>[] permissions(@Nullable Path parent, String permissions) {
        return parent != null && isPosix(parent)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public List<String> list() throws IOException {
        return list(directory);
    }

    /** Returns the sorted file names in a directory. */
    public static List<String> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public DiskFile create(String name) throws IOException {
        Set<OpenOption> options = Set.of(
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        try {
            return new ChannelFile(name, FileChannel.open(path(name), options, permissions(directory, "rw-------")));
        } catch (IOException e) {
            throw fullOr(e, name);
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return openFile(name, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public DiskFile openReadOnly(String name) throws IOException {
        return openFile(name, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    }

    private DiskFile openFile(String name, OpenOption... options) throws IOException {
        return new ChannelFile(name, FileChannel.open(path(name), options));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path(name));
    }

    @Override
    public void forceDirectory() throws IOException {
        // Other systems cannot open a directory, and their file systems order the changes of names.
        if (posix) {
            forceDirectory(directory);
        }
    }

    private static void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long usableSpace() throws IOException {
        // A FileStore needs the system's table of mounts, which lacks the directory in some containers.
        File file = directory.toFile();
        long usable = file.getUsableSpace();
        if (usable > 0) {
            return usable;
        } else if (file.getTotalSpace() > 0) {
            return 0;
        }
        throw Files.notExists(directory)
                ? new NoSuchFileException(location())
                : new IOException("the file system does not report its size");
    }

    @Override
    public Optional<FileSizes> fileSizes() {
        try {
            FileSizes sizes = FileSizes.NONE;
            for (String name : list()) {
                sizes = sizes.plus(name, Files.size(directory.resolve(name)));
            }
            return Optional.of(sizes);
        } catch (IOException | UncheckedIOException e) {
            // Another thread may have deleted a file. The figure is not worth the failure of the storage.
            return Optional.empty();
        }
    }

    @Override
    public Closeable lock() throws IOException {
        return DirectoryLock.acquire(directory);
    }

    @Override
    public String location() {
        return directory.toString();
    }

    private Path path(String name) throws IOException {
        Path path = directory.resolve(name);
        if (!directory.equals(path.getParent())) {
            throw new NoSuchFileException(name, null, "not a plain file name");
        }
        return path;
    }

    /**
     * Translates the error of a full disk. Java has no exception type for it, so this checks the system's message,
     * which may be in another language, and the space.
     */
    private IOException fullOr(IOException e, String name) {
        String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        boolean full = message.contains("no space left")
                || message.contains("quota exceeded")
                || message.contains("not enough space")
                || isAlmostFull();
        return full ? new DiskFullException("no room for " + name + ": " + e.getMessage(), e) : e;
    }

    private boolean isAlmostFull() {
        try {
            return usableSpace() < FULL_BYTES;
        } catch (IOException e) {
            // The failure of the write says more.
            return false;
        }
    }

    private final class ChannelFile implements DiskFile {
        private final String name;
        private final FileChannel channel;

        ChannelFile(String name, FileChannel channel) {
            this.name = name;
            this.channel = channel;
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            int total = 0;
            while (target.hasRemaining()) {
                int read = channel.read(target, offset + total);
                if (read < 0) {
                    break;
                }
                total += read;
            }
            return total;
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            long at = offset;
            try {
                while (source.hasRemaining()) {
                    at += channel.write(source, at);
                }
            } catch (IOException e) {
                throw fullOr(e, name);
            }
        }

        @Override
        public void force(boolean metadata) throws IOException {
            channel.force(metadata);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
