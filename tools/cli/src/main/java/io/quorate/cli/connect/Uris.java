package io.quorate.cli.connect;

import java.net.URI;
import java.nio.file.Path;

/** Keeps a mistyped URI from creating a schema, nodes or a directory. */
public final class Uris {

    private Uris() {}

    /**
     * Returns a URI that creates no schema.
     *
     * @throws IllegalArgumentException if it names a directory without data
     */
    public static String existing(String uri) {
        if (uri.matches("(?i)embedded:/.*")) {
            String directory = URI.create(uri).getPath();
            if (!hasData(Path.of(directory))) {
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

    private static String withDefault(String uri, String parameter, boolean value) {
        if (uri.matches(".*[?&]" + parameter + "=.*")) {
            return uri;
        }
        String base = uri.replaceFirst("\\?$", "");
        return base + (base.contains("?") ? "&" : "?") + parameter + "=" + value;
    }
}
