package io.quorate.embedded.internal.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An exclusive lock on a data directory, which excludes other processes and other users in this process.
 *
 * <p>It locks two files. On POSIX systems a file lock belongs to the process, which loses it by closing <em>any</em>
 * channel on the file. So a second attempt in the same JVM must fail before it opens the file {@value Names#LOCK},
 * which excludes other processes. The file {@value Names#JVM_LOCK} ensures this: the JVM itself remembers this lock,
 * even if the system has released it.
 */
public final class DirectoryLock {
    private static final int MAX_PID_DIGITS = 20;

    private DirectoryLock() {}

    /** Locks a directory, and writes the id of this process for others to read. */
    static Closeable acquire(Path directory) throws IOException {
        return acquire(directory, StandardOpenOption.CREATE);
    }

    /** Excludes members while a tool reads the directory. It changes and creates no file. */
    public static Closeable acquireWithoutTrace(Path directory) throws IOException {
        boolean wasEverLocked = Files.exists(directory.resolve(Names.JVM_LOCK), LinkOption.NOFOLLOW_LINKS)
                && Files.exists(directory.resolve(Names.LOCK), LinkOption.NOFOLLOW_LINKS);
        // Without the lock files no member has run here, and locking would have to create them.
        return wasEverLocked ? acquire(directory, StandardOpenOption.WRITE) : () -> {};
    }

    private static Closeable acquire(Path directory, StandardOpenOption creation) throws IOException {
        FileLock jvm = lock(directory, Names.JVM_LOCK, creation);
        try {
            FileLock process = lock(directory, Names.LOCK, creation);
            return () -> close(jvm, process);
        } catch (IOException | RuntimeException e) {
            jvm.channel().close();
            throw e;
        }
    }

    /** Releases both locks. The JVM remembers a lock only while it is reachable, so its owner keeps a reference. */
    private static void close(FileLock jvm, FileLock process) throws IOException {
        try {
            process.channel().close();
        } finally {
            // Close the lock of the JVM last. Otherwise the next user in this JVM could lose its lock when the other
            // channel closes.
            jvm.channel().close();
        }
    }

    private static FileLock lock(Path directory, String name, StandardOpenOption creation) throws IOException {
        Set<OpenOption> options = new HashSet<>(
                List.of(creation, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
        FileChannel channel =
                FileChannel.open(directory.resolve(name), options, FileChannelDisk.permissions(directory, "rw-------"));
        try {
            FileLock lock = channel.tryLock();
            if (lock == null) {
                throw new DataDirInUseException(directory.toString(), readPid(directory));
            }
            if (name.equals(Names.LOCK) && creation == StandardOpenOption.CREATE) {
                String pid = Long.toString(ProcessHandle.current().pid());
                // In this order the file keeps its block, so that a member can start on a full disk.
                channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
                channel.truncate(pid.length());
            }
            return lock;
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new DataDirInUseException(
                    directory.toString(), ProcessHandle.current().pid());
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Reads the id of the process that uses the directory. This process holds no lock then, so closing the channel
     * releases none.
     */
    private static long readPid(Path directory) {
        ByteBuffer digits = ByteBuffer.allocate(MAX_PID_DIGITS);
        try (FileChannel channel =
                FileChannel.open(directory.resolve(Names.LOCK), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            channel.read(digits, 0);
            return Long.parseLong(new String(digits.array(), 0, digits.position(), StandardCharsets.US_ASCII).trim());
        } catch (NumberFormatException | IOException e) {
            // Windows forbids reading a locked file. The directory is in use all the same.
            return -1;
        }
    }
}
