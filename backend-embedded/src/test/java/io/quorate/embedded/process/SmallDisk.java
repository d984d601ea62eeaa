package io.quorate.embedded.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A file system of a few megabytes in memory for the data of a member, which tests can fill. On Linux, only root can
 * mount it.
 */
final class SmallDisk {

    private static final long BYTES = 160L << 20;
    private static final String BALLAST = "ballast";
    private static final int PIECE = 64 << 10;

    private final Path path;

    private SmallDisk(Path path) {
        this.path = path;
    }

    /** The result of an attempt to create one. */
    record Made(Optional<SmallDisk> disk, String reason) {}

    /** Mounts a file system at a path, or returns the reason why that is impossible. */
    static Made at(Path path) throws IOException, InterruptedException {
        Files.createDirectories(path);
        String output;
        int exit;
        try {
            Process mount = new ProcessBuilder(
                            "mount", "-t", "tmpfs", "-o", "mode=0700,size=" + BYTES, "quorate", path.toString())
                    .redirectErrorStream(true)
                    .start();
            output = new String(mount.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            exit = mount.waitFor();
        } catch (IOException e) {
            return new Made(Optional.empty(), String.valueOf(e.getMessage()));
        }
        return exit == 0
                ? new Made(Optional.of(new SmallDisk(path)), "")
                : new Made(Optional.empty(), "mount ended with " + exit + ": " + output);
    }

    /** Fills the disk except for the given number of bytes. */
    void fill(long free) throws IOException {
        Path ballast = path.resolve(BALLAST);
        try (SeekableByteChannel channel =
                Files.newByteChannel(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            ByteBuffer zeros = ByteBuffer.allocate(PIECE);
            while (Files.getFileStore(path).getUsableSpace() > free + zeros.capacity()) {
                zeros.clear();
                channel.write(zeros);
            }
        } catch (IOException e) {
            // The member took the space first, so the disk is full anyway.
            if (Files.getFileStore(path).getUsableSpace() > free + (1 << 20)) {
                throw e;
            }
        }
    }

    /** Frees the space again. */
    void clear() throws IOException {
        Files.deleteIfExists(path.resolve(BALLAST));
    }

    /** Removes the file system with all its data. */
    void unmount() throws IOException, InterruptedException {
        int exit = new ProcessBuilder("umount", path.toString()).start().waitFor();
        if (exit != 0) {
            throw new IOException("umount of " + path + " ended with " + exit);
        }
    }
}
