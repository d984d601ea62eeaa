package io.quorate.backup;

import io.quorate.Incubating;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes the content of a backup file.
 *
 * @param id identifies the file; it is the beginning of its checksum
 * @param namespace the place from which it was taken, from the root of its backend
 * @param takenAt when the backup began, by the clock of the machine that took it
 * @param revision no token that was handed out before the backup is larger
 * @param entries the number of entries
 * @param values the number of entries with a value, apart from generations and audit logs
 * @param entriesByRoot the number of entries at and below each first segment, such as {@code config}; for the first 100
 *     segments
 * @param accessLists the number of entries with an access list of their own
 * @param omitted the number of nodes of other programs that are missing because their names are not valid keys
 */
@Incubating
public record BackupSummary(
        String id,
        Key namespace,
        Instant takenAt,
        long revision,
        long entries,
        long values,
        SortedMap<String, Long> entriesByRoot,
        long accessLists,
        long omitted) {

    /** Copies the map. */
    public BackupSummary {
        entriesByRoot = Collections.unmodifiableSortedMap(new TreeMap<>(entriesByRoot));
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
