package io.quorate.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Sets POSIX permissions on the file systems that have them. Quorate checks no permissions on others. */
public final class FileModes {

    private FileModes() {}

    /** Returns whether the file system of a path has POSIX permissions. */
    public static boolean areSupported(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Denies other users all access to a file or a directory. Does nothing without POSIX permissions. */
    public static void restrictToOwner(Path path) throws IOException {
        if (areSupported(path)) {
            String mode = Files.isDirectory(path) ? "rwx------" : "rw-------";
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        }
    }
}
