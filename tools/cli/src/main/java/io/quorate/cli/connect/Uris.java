package io.quorate.cli.connect;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;

/** Adapts a URI to the command. Keeps a mistaken one from creating a schema, nodes or a directory. */
public final class Uris {

    private Uris() {}

    /**
     * Returns a URI that creates no schema.
     *
     * @throws IllegalArgumentException if it names a directory without data
     */
    public static String existing(String uri) {
        if (uri.matches("(?i)embedded:(/|[a-z]:[/\\\\]).*")) {
            String escaped = uri.replace(" ", "%20").replace("\\", "%5C");
            String directory = URI.create(escaped.replaceFirst("(?i)^embedded:(?!/)", "embedded:/"))
                    .getPath();
            // Unlike Path.of, File accepts the slash before a Windows drive, as in /C:/data.
            if (!hasData(new File(directory).toPath())) {
                throw new IllegalArgumentException(
                        directory + " has no data of Quorate; check the directory in the URI");
            }
        }
        return uri.matches("(?i)postgres(ql)?:.*") ? withDefault(uri, "createSchema", false) : uri;
    }

    /** Returns whether an embedded ensemble has used the directory. */
    public static boolean hasData(Path directory) {
        String[] members = directory.toFile().list((parent, name) -> name.startsWith("member-"));
        return members != null && members.length > 0;
    }

    /** Returns a URI whose sessions create no ZooKeeper node before they write. */
    public static String deferringSetup(String uri) {
        return uri.matches("(?i)zookeeper:.*") ? withDefault(uri, "deferSetup", true) : uri;
    }

    /**
     * Returns a URI whose locks are flushed. The command gains nothing from {@code flushLocks=false}, and its long
     * session timeout would lengthen the pause after a crash of PostgreSQL.
     */
    public static String flushing(String uri) {
        return uri.replaceFirst("(?<=[?&])flushLocks=false(?=&|$)", "flushLocks=true");
    }

    private static String withDefault(String uri, String parameter, boolean value) {
        if (uri.matches(".*[?&]" + parameter + "=.*")) {
            return uri;
        }
        String base = uri.replaceFirst("\\?$", "");
        return base + (base.contains("?") ? "&" : "?") + parameter + "=" + value;
    }
}
