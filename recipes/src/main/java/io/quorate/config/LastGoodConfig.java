package io.quorate.config;

import io.quorate.internal.LastGoodFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the last good state of one configuration in a file: the revision and the entries. */
final class LastGoodConfig {

    private final LastGoodFile file;

    /** Names the file of a configuration. Reads and writes nothing yet. */
    LastGoodConfig(Path path, String name) {
        this.file = new LastGoodFile(path, "configuration", name);
    }

    /**
     * Reads the file.
     *
     * @return empty if there is none
     * @throws IOException if it cannot be read or used, with the reason
     */
    Optional<ConfigPublisher.Content> read() throws IOException {
        Optional<byte[]> state = file.read();
        if (state.isEmpty()) {
            return Optional.empty();
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(state.get()));
        try {
            return Optional.of(new ConfigPublisher.Content(in.readLong(), ContentForm.read(in.readAllBytes())));
        } catch (IOException e) {
            throw file.otherFormat();
        }
    }

    /**
     * Replaces the file durably. If this fails, the old file stays.
     *
     * @throws IOException if it cannot be written
     */
    void write(ConfigPublisher.Content content) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(state)) {
            out.writeLong(content.revision());
            out.write(ContentForm.write(content.entries()));
        }
        file.write(state.toByteArray());
    }
}
