package io.quorate.backup;

import io.quorate.Incubating;
import java.util.Locale;

/**
 * A sign that a backup, a restore, a move or a recovery acts in the wrong place. The operation refuses unless the
 * caller {@linkplain BackupOptions.Builder#allow allows} that case. A {@linkplain BackupOptions.Builder#confirmation
 * confirmation} is not enough, because scripts confirm everything.
 */
@Incubating
public enum Doubt {
    /** The source or the backup has no data. A source in which an application has left its mark is not empty. */
    EMPTY_SOURCE,
    /** The source of a move looks unused, and its backend has other namespaces or clients, which would continue. */
    OTHER_CLIENTS,
    /** The source is outdated, because its data has moved, or another member was recovered. */
    OUTDATED_SOURCE,
    /** A namespace below the source has moved, or its restore is not complete. */
    CLOSED_PART,
    /** A move would also take the namespaces below its source. */
    NESTED_NAMESPACES,
    /** The data would arrive in another namespace than the one in which its clients look for it. */
    OTHER_NAMESPACE,
    /** The target, or the file to replace, seems to have the data of another application. */
    OTHER_DATA,
    /** Clients use the target, and would lose their sessions. */
    LIVE_TARGET,
    /** The target's backend has clients, and does not know which namespaces they use. */
    SHARED_BACKEND,
    /** The target has moved away. If it serves again while the new place does, a lock can have two holders. */
    MOVED_TARGET,
    /** Other members of the cluster to recover still run. */
    RUNNING_MEMBERS,
    /** The directory to recover lacks the identity of its cluster, so old members that return would not halt. */
    MISSING_IDENTITY;

    /** Returns the name for the command line, such as {@code empty-source}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
