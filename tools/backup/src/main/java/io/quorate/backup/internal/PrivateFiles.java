package io.quorate.backup.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Creates files that only their owner may read, because a backup contains the secrets of configurations. Other users
 * may be able to write in the same directory, so no method follows a link.
 */
final class PrivateFiles {

    private static final String UNFINISHED = ".tmp";

    /** Fills a file. */
    @FunctionalInterface
    interface Filler<T> {
        T fill(FileChannel file) throws IOException, InterruptedException;
    }

    private PrivateFiles() {}

    /** Returns the directory that contains a file. */
    static Path directoryOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        return parent == null ? file.toAbsolutePath() : parent;
    }

    /**
     * Opens a file that disappears when it is closed or the process ends.
     *
     * @param directory empty for the directory for temporary files
     */
    static FileChannel temporary(Optional<Path> directory) throws IOException {
        return FileChannel.open(createIn(directory), READ, WRITE, DELETE_ON_CLOSE, NOFOLLOW_LINKS);
    }

    private static Path createIn(Optional<Path> directory) throws IOException {
        return directory.isPresent()
                ? Files.createTempFile(directory.get(), ".quorate-", UNFINISHED)
                : Files.createTempFile("quorate-", UNFINISHED);
    }

    /**
     * Returns why another user may have chosen the content of a file. It compares the file with a new one, because some
     * file systems give all files one owner and all permissions.
     */
    static Optional<String> reasonToDistrust(Path file) throws IOException {
        if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
            return Optional.of("is a link or no regular file");
        }
        Path own = createIn(Optional.of(directoryOf(file)).filter(Files::isWritable));
        try {
            UserPrincipal owner = Files.getOwner(file, NOFOLLOW_LINKS);
            if (!owner.equals(Files.getOwner(own))) {
                return Optional.of("belongs to the user " + owner.getName());
            }
            // The group may write: Kubernetes allows that for each file of a volume.
            return isOpenToAll(file) && !isOpenToAll(own)
                    ? Optional.of("can be changed by each user")
                    : Optional.empty();
        } finally {
            Files.delete(own);
        }
    }

    private static boolean isOpenToAll(Path file) throws IOException {
        return isPosix(file)
                && Files.getPosixFilePermissions(file, NOFOLLOW_LINKS).contains(PosixFilePermission.OTHERS_WRITE);
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Durably creates or replaces a file. After a failure or a crash, the name has the old content or the new one. */
    static <T> T replace(Path file, Filler<T> filler) throws IOException, InterruptedException {
        Path directory = directoryOf(file);
        String prefix = "." + file.getFileName() + ".";
        deleteUnfinished(directory, prefix);
        Path unfinished = Files.createTempFile(directory, prefix, UNFINISHED);
        try {
            T result;
            try (FileChannel channel = FileChannel.open(unfinished, READ, WRITE, NOFOLLOW_LINKS)) {
                result = filler.fill(channel);
                channel.force(true);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            force(directory);
            return result;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Deletes the files of processes that were killed. */
    private static void deleteUnfinished(Path directory, String prefix) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(prefix) + "[0-9]+" + Pattern.quote(UNFINISHED));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(
                directory, file -> name.matcher(file.getFileName().toString()).matches())) {
            for (Path file : files) {
                try {
                    Files.deleteIfExists(file);
                } catch (IOException e) {
                    // Another user has put it there, and must not be able to stop the command.
                }
            }
        }
    }

    private static void force(Path directory) throws IOException {
        // Windows cannot open a directory, and needs no force.
        if (isPosix(directory)) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }
}
