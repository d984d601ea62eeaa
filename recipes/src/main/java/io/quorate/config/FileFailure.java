package io.quorate.config;

import java.nio.file.FileSystemException;
import java.util.List;

/** Explains why a file could not be read. */
final class FileFailure {

    private FileFailure() {}

    /** Returns the problems of an invalid file, or the message of another failure. */
    static List<String> problems(Exception failure) {
        if (failure instanceof InvalidConfigException invalid) {
            return invalid.problems();
        }
        // Such a message may consist of the file name only.
        boolean hasNoReason = failure instanceof FileSystemException of && of.getReason() == null;
        return List.of(
                hasNoReason || failure.getMessage() == null
                        ? failure + "; check that this process may read it"
                        : failure.getMessage());
    }
}
