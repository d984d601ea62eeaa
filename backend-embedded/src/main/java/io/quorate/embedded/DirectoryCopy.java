package io.quorate.embedded;

import io.quorate.embedded.internal.log.disk.DirectoryContent;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Saves a locked data directory before a recovery changes it. A member can start with the copy. */
final class DirectoryCopy {

    /** Members ignore names that begin with "aside-". */
    private static final String PREFIX = "aside-before-recovery-";

    private DirectoryCopy() {}

    /** Durably copies a directory into a new one below a parent, and returns that. */
    static Path save(Path directory, Path parent) throws IOException {
        Path unfinished = parent.resolve(PREFIX + "unfinished");
        delete(unfinished);
        try {
            copy(directory.toRealPath(), unfinished);
            int number = 1;
            while (Files.exists(parent.resolve(PREFIX + number))) {
                number++;
            }
            Path saved = Files.move(unfinished, parent.resolve(PREFIX + number));
            force(parent);
            return saved.toAbsolutePath();
        } finally {
            delete(unfinished);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(from)) {
            for (Path child : children(from)) {
                String name = child.getFileName().toString();
                // Reading a lock file would release this process's lock.
                if (!name.matches("aside-.*|lock|lock-jvm") && !DirectoryContent.isOfSystem(name)) {
                    copy(child, to.resolve(name));
                }
            }
        }
        force(to);
    }

    private static void force(Path path) throws IOException {
        // Windows cannot force a file that is open for reading.
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(path)) {
                channel.force(true);
            }
        }
    }

    private static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path child : children(path)) {
                delete(child);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
