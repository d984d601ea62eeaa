package io.quorate.cli.recipes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Keeps the data that a command is about to delete. */
public final class SavedCopy {

    @Option(
            names = "--save-in",
            paramLabel = "DIRECTORY",
            description =
                    "Where to keep a copy that only you can read. The default is the directory for temporary files.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    /** Writes a new file, and returns its absolute path. */
    public Path write(byte[] content) throws IOException {
        try {
            return Files.write(Files.createTempFile(directory, "quorate-deleted-", ""), content)
                    .toAbsolutePath();
        } catch (IOException e) {
            throw new IOException(
                    "nothing was deleted, because no copy can be saved in " + directory
                            + "; choose another directory with --save-in",
                    e);
        }
    }
}
