package io.quorate.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A resource that freezes the bytes of a format. It never changes: a new format gets a new file. */
public final class GoldenFile {

    private GoldenFile() {}

    /** Returns the content of a resource. If the resource is missing, creates it from {@code present}, and fails. */
    public static String text(String name, String present) throws IOException {
        Path file = Path.of("src/test/resources", name);
        if (Files.notExists(file)) {
            Files.writeString(file, present, StandardOpenOption.CREATE_NEW);
            throw new AssertionError(file + " was missing, and has been created. If it freezes a new format, review"
                    + " and commit it. If Git already has a file of this name, restore that one");
        }
        return Files.readString(file);
    }
}
