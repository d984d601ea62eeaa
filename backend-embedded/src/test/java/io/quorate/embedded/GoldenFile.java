package io.quorate.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A resource that freezes the bytes of a format. docs/maintainers/formats.md says how to write it again. */
public final class GoldenFile {

    private GoldenFile() {}

    /** Returns the text of a resource. With {@code -Dquorate.golden=write}, first replaces it with the present text. */
    public static String text(String name, String present) throws IOException {
        Path file = Path.of("src/test/resources", name);
        if ("write".equals(System.getProperty("quorate.golden"))) {
            Files.writeString(file, present);
        }
        return Files.readString(file);
    }
}
