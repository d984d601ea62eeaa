package io.quorate.backup.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;

/** Creates files that only their owner may read, because a backup contains the secrets of configurations. */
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
        Path file = directory.isPresent()
                ? Files.createTempFile(directory.get(), ".quorate-", UNFINISHED)
                : Files.createTempFile("quorate-", UNFINISHED);
        return FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Durably creates or replaces a file. After a failure or a crash, the name has the old content or the new one. */
    static <T> T replace(Path file, Filler<T> filler) throws IOException, InterruptedException {
        Path directory = directoryOf(file);
        String prefix = "." + file.getFileName() + ".";
        deleteUnfinished(directory, prefix);
        Path unfinished = Files.createTempFile(directory, prefix, UNFINISHED);
        try {
            T result;
            try (FileChannel channel =
                    FileChannel.open(unfinished, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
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
                Files.deleteIfExists(file);
            }
        }
    }

    private static void force(Path directory) throws IOException {
        // Windows cannot open a directory, and needs no force.
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }
}
