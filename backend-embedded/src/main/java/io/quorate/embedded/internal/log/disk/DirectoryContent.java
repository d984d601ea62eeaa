package io.quorate.embedded.internal.log.disk;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The content of a directory, judged by the names of its files. A member and the log tool ask this before they touch a
 * directory.
 */
public enum DirectoryContent {
    /** Contains no data: it is empty, a first start was interrupted, or only files that were set aside remain. */
    NOTHING,
    /** Contains the files of one member. */
    MEMBER,
    /** Contains the directories of an ensemble's members. */
    ENSEMBLE,
    /** Contains only files of another program. */
    FOREIGN;

    /** The file that describes an ensemble. */
    public static final String ENSEMBLE_FILE = "ensemble";
    /** The prefix of a member's directory. The member's id follows. */
    public static final String MEMBER_PREFIX = "member-";
    /** The prefix of the file that shows that a member has taken part. The member's id follows. */
    public static final String STARTED_PREFIX = "started-";

    private static final Pattern OF_ENSEMBLE =
            Pattern.compile(ENSEMBLE_FILE + "|(" + MEMBER_PREFIX + "|" + STARTED_PREFIX + ")[1-9][0-9]?");

    /**
     * Names that say nothing about the use: lock files and an unfinished {@link #ENSEMBLE_FILE}. The same holds for
     * files that were set aside.
     */
    private static final Set<String> INSIGNIFICANT = Set.of(Names.LOCK, Names.JVM_LOCK, ENSEMBLE_FILE + Names.TMP);

    private static final Pattern OF_SYSTEM = Pattern.compile(
            String.join(
                    "|",
                    // macOS
                    "\\.(DS_Store|_.*|localized|fseventsd|Spotlight-V100|DocumentRevisions-V100|TemporaryItems)",
                    "\\.(Trashes|VolumeIcon\\.icns|apdisk|metadata_never_index)|Icon\r",
                    // Windows
                    "desktop\\.ini|Thumbs\\.db|System Volume Information|\\$RECYCLE\\.BIN",
                    // Desktops of Linux
                    "\\.(directory|Trash(-[0-9]+)?)",
                    // File systems and file servers
                    "lost\\+found|\\.(snapshots?|zfs|nfs\\p{XDigit}+)|@eaDir|#recycle|#snapshot"),
            Pattern.CASE_INSENSITIVE);

    /** Returns whether a desktop or a file system puts files of this name into directories without being asked. */
    public static boolean isOfSystem(String name) {
        return OF_SYSTEM.matcher(name).matches();
    }

    /** Returns the use of a directory with these file names. */
    public static DirectoryContent of(List<String> names) {
        if (names.stream().anyMatch(OF_ENSEMBLE.asMatchPredicate())) {
            return ENSEMBLE;
        }
        if (names.stream().anyMatch(Names::isOfMember)) {
            return MEMBER;
        }
        return foreignName(names).isPresent() ? FOREIGN : NOTHING;
    }

    private static Optional<String> foreignName(List<String> names) {
        return names.stream()
                .filter(name -> !INSIGNIFICANT.contains(name) && !isOfSystem(name) && !name.startsWith(Names.ASIDE))
                .findFirst();
    }

    /**
     * Refuses a directory that only another program has used, so that the files of the two never mix.
     *
     * @throws EnsembleMismatchException with one of the files and advice
     */
    static void refuseForeign(String location, List<String> names) {
        if (of(names) == FOREIGN) {
            throw new EnsembleMismatchException(
                    location + " is neither empty nor a data directory of Quorate: it contains "
                            + foreignName(names).orElse("")
                            + "; nothing was changed. Choose an empty directory, or a new one such as "
                            + (location.endsWith("/") ? location : location + "/") + "quorate");
        }
    }
}
