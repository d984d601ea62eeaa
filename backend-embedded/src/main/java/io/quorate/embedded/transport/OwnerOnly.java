package io.quorate.embedded.transport;

import static io.quorate.internal.Printable.printable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Checks that only its owner can read a file with a secret. */
public final class OwnerOnly {

    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("---rw-rw-");

    private OwnerOnly() {}

    /**
     * Checks a file or the target of a symbolic link. Does nothing on a file system without POSIX permissions.
     *
     * @throws IOException if other users may read or write it, with a command that corrects this, or if its permissions
     *     cannot be read
     */
    public static void check(Path file) throws IOException {
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) == null) {
            return;
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        if (permissions.stream().anyMatch(OTHERS::contains)) {
            throw new IOException(printable(file + " contains a secret, but other users may read or write it ("
                    + PosixFilePermissions.toString(permissions) + "); run: chmod 600 " + file));
        }
    }
}
