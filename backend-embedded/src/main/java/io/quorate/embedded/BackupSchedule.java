package io.quorate.embedded;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.Printable;
import io.quorate.spi.kit.BackendText;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Says when and where a member writes backups of all its namespaces. Pass the schedule to
 * {@link MemberOptions.Builder#backups}, and add the dependency {@code quorate-backup}.
 *
 * @param directory the directory for the backup files, which members may share. Keep the backups and the member's data
 *     on different volumes, so that one failed disk does not destroy both
 * @param interval the time from one backup to the next; 1 second to 30 days
 * @param keep how many of its backup files the member keeps; 1 to 1,000
 */
public record BackupSchedule(Path directory, Duration interval, int keep) {

    static final int MAX_KEPT = 1_000;

    /** Checks that {@code interval} and {@code keep} are within their ranges. */
    public BackupSchedule {
        requireNonNull(directory, "directory");
        if (interval.compareTo(Duration.ofSeconds(1)) < 0 || interval.compareTo(Duration.ofDays(30)) > 0) {
            throw new IllegalArgumentException(
                    "the interval of backups must be 1 second to 30 days, not " + BackendText.format(interval));
        }
        if (keep < 1 || keep > MAX_KEPT) {
            throw new IllegalArgumentException("a member keeps 1 to " + MAX_KEPT + " backups, not " + keep);
        }
    }

    /** Returns the schedule that writes a backup each hour, and keeps 24 backups. */
    public static BackupSchedule hourly(Path directory) {
        return new BackupSchedule(directory, Duration.ofHours(1), 24);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
