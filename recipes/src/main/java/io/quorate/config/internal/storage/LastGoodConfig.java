package io.quorate.config.internal.storage;

import io.quorate.config.ConfigPublisher.Content;
import io.quorate.recipe.LastGoodFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Keeps the last valid revision of one configuration in a file, so that a watcher can start without the backend. Its
 * methods block, so the watcher calls them on its callback executor.
 */
public final class LastGoodConfig {

    private final LastGoodFile file;

    /** Names the file of a configuration. Reads and writes nothing yet. */
    public LastGoodConfig(Path path, String name, String backend) {
        this.file = new LastGoodFile(path, "configuration", name, backend);
    }

    /**
     * Reads the file.
     *
     * @return empty if there is none
     * @throws IOException if it cannot be read or used, with the reason
     */
    public Optional<Content> read() throws IOException {
        Optional<byte[]> state = file.read();
        if (state.isEmpty()) {
            return Optional.empty();
        }
        byte[] bytes = state.get();
        int start = Math.min(Long.BYTES, bytes.length);
        StoredRevision stored = StoredRevision.parse(Arrays.copyOfRange(bytes, start, bytes.length))
                .orElseThrow(file::otherFormat);
        return Optional.of(new Content(ByteBuffer.wrap(bytes).getLong(), stored.entries()));
    }

    /**
     * Replaces the file durably. If this fails, the old file stays.
     *
     * @throws IOException if it cannot be written
     */
    public void write(Content content) throws IOException {
        byte[] stored =
                new StoredRevision(0, "", "", content.entries()).format().toByteArray();
        file.write(ByteBuffer.allocate(Long.BYTES + stored.length)
                .putLong(content.revision())
                .put(stored)
                .array());
    }

    /** Explains why the file could not be read. */
    public static String reason(Exception failure) {
        // Such a message may consist of the file name only.
        boolean hasNoReason = failure instanceof FileSystemException of && of.getReason() == null;
        return hasNoReason || failure.getMessage() == null
                ? failure + "; check that this process may read it"
                : failure.getMessage();
    }
}
