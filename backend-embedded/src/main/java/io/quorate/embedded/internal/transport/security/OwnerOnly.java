package io.quorate.embedded.internal.transport.security;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.FileAccess;
import java.io.IOException;
import java.nio.file.Path;

/** Checks that no {@linkplain FileAccess other user} can read a file with a secret. */
public final class OwnerOnly {

    private OwnerOnly() {}

    /**
     * Checks a file or the target of a symbolic link. Does nothing on a file system without POSIX permissions.
     *
     * @throws IOException if other users may read or write it, with a command that corrects this, or if its permissions
     *     cannot be read
     */
    public static void check(Path file) throws IOException {
        if (FileAccess.othersMayRead(file) || FileAccess.othersMayWrite(file)) {
            throw new IOException(printable(file + " contains a secret, but other users may read or write it ("
                    + FileAccess.mode(file)
                    + "); in Kubernetes give the volume defaultMode 0440, and elsewhere run: chmod 600 " + file));
        }
    }
}
