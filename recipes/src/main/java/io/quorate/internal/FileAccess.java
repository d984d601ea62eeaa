package io.quorate.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether other users have access to a file, or to the target of a link.
 *
 * <p>On Linux, the groups of this process do not count as other users. Kubernetes gives a pod its volumes and secrets
 * through such a group, and sets the group's permissions again at each start. On other systems all users often share a
 * group. Without POSIX permissions, no access is reported.
 */
public final class FileAccess {

    /** The JDK's own {@code UnixSystem} reports group 0 for a user without a name, as containers often have. */
    private static final String PROCESS_STATUS = "/proc/self/status";

    private FileAccess() {}

    /** Returns whether other users may read a file. */
    public static boolean othersMayRead(Path path) throws IOException {
        return permits(path, PosixFilePermission.OTHERS_READ, PosixFilePermission.GROUP_READ);
    }

    /** Returns whether other users may write a file or a directory. */
    public static boolean othersMayWrite(Path path) throws IOException {
        return permits(path, PosixFilePermission.OTHERS_WRITE, PosixFilePermission.GROUP_WRITE);
    }

    /** Returns the permissions as {@code ls} shows them. */
    public static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static boolean permits(Path path, PosixFilePermission all, PosixFilePermission group) throws IOException {
        if (Files.getFileAttributeView(path, PosixFileAttributeView.class) == null) {
            return false;
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        return permissions.contains(all) || (permissions.contains(group) && !hasOwnGroup(path));
    }

    private static boolean hasOwnGroup(Path path) throws IOException {
        Path status = path.getFileSystem().getPath(PROCESS_STATUS);
        if (!Files.isReadable(status)) {
            return false;
        }
        String group = Integer.toUnsignedString((Integer) Files.getAttribute(path, "unix:gid"));
        return Files.readAllLines(status, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith("Gid:") || line.startsWith("Groups:"))
                .flatMap(line -> Stream.of(line.split("\\s+")))
                .anyMatch(group::equals);
    }
}
