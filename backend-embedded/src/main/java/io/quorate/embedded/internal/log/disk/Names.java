package io.quorate.embedded.internal.log.disk;

import java.util.List;
import java.util.Locale;

/** The names of the files in a data directory. */
public final class Names {
    /** Locked against other processes. */
    static final String LOCK = "lock";
    /** Locked against other users in the same process. */
    static final String JVM_LOCK = "lock-jvm";

    /** The first of the two copies of the metadata. */
    public static final String META_A = "meta-a";
    /** The second copy of the metadata. */
    public static final String META_B = "meta-b";
    /** The suffix of a file that is not complete yet. */
    public static final String TMP = ".tmp";
    /** The prefix of files that a replacement has prepared. */
    public static final String STAGED = "new-";
    /** The prefix of files that a member has set aside and never reads again. */
    public static final String ASIDE = "aside-";

    /** Marks files as unusable although each of them is intact. Contains the reason. */
    public static final String INVALIDATED = "invalidated";

    /** Marks the first step of a replacement, which sets the old files aside. */
    public static final String MOVING_ASIDE = "replacement-moving-aside";
    /** Marks the second step of a replacement, which renames the prepared files. */
    public static final String MOVING_IN = "replacement-moving-in";

    private static final String SEGMENT = "seg-";
    private static final String SNAPSHOT = "snap-";
    /** Excludes names without a possible index, which no member has written. */
    private static final String INDEX = "[0-7][0-9a-f]{15}";

    private Names() {}

    /** Returns the name of the log segment that begins with an index. */
    public static String segment(long firstIndex) {
        return SEGMENT + String.format(Locale.ROOT, "%016x", firstIndex);
    }

    /** Returns the name of the snapshot that ends with an index. */
    public static String snapshot(long lastIndex) {
        return SNAPSHOT + String.format(Locale.ROOT, "%016x", lastIndex);
    }

    /** Returns whether a name is that of a log segment. */
    public static boolean isSegment(String name) {
        return name.matches(SEGMENT + INDEX);
    }

    /** Returns whether a name is that of a snapshot. */
    public static boolean isSnapshot(String name) {
        return name.matches(SNAPSHOT + INDEX);
    }

    /** Returns whether a member reads the file at its start. */
    public static boolean isLive(String name) {
        return isSegment(name)
                || isSnapshot(name)
                || name.equals(META_A)
                || name.equals(META_B)
                || name.equals(INVALIDATED);
    }

    /** Returns whether this file proves that a member has used the directory. */
    static boolean isOfMember(String name) {
        return isLive(name) || name.equals(MOVING_ASIDE) || name.equals(MOVING_IN);
    }

    /** Returns the index in the name of a segment or a snapshot. */
    public static long indexIn(String name) {
        return Long.parseLong(name.substring(name.indexOf('-') + 1), 16);
    }

    /** Returns an unused name for a file that is set aside. */
    public static String aside(String name, long incarnation, List<String> taken) {
        String base = ASIDE + incarnation + "-" + name;
        String candidate = base;
        for (int i = 1; taken.contains(candidate); i++) {
            candidate = base + "." + i;
        }
        return candidate;
    }
}
