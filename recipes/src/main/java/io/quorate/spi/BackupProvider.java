package io.quorate.spi;

import io.quorate.ForAuthors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes and reads the files of a backend's scheduled backups. {@code quorate-backup} provides this
 * {@linkplain java.util.ServiceLoader service}, so that no backend depends on that artifact. Each method blocks.
 * Thread-safe.
 */
@ForAuthors
public interface BackupProvider {

    /**
     * The content of a backup file.
     *
     * @param revision no token that was handed out before the backup is larger
     * @param entries the number of entries
     * @param hasData whether any entry has a value of an application
     */
    record Content(long revision, long entries, boolean hasData) {}

    /**
     * Writes a backup of all namespaces, even if they are empty.
     *
     * @param backend stays the caller's to close
     * @param ownerName names the session that reads the entries
     * @param clock dates the backup
     * @param outdatedParts is notified if a namespace below the root has moved away or is being restored
     * @throws io.quorate.QuorateException if the backend does not serve, or all its data is outdated
     */
    Content write(Backend backend, String ownerName, Path file, InstantSource clock, Consumer<String> outdatedParts)
            throws IOException, InterruptedException;

    /** Reads a whole file. Returns empty if it is damaged, or a newer release has written it. */
    Optional<Content> read(Path file) throws IOException, InterruptedException;
}
