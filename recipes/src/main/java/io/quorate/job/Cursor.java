package io.quorate.job;

import java.time.Instant;
import java.util.Optional;

/**
 * How far one schedule of a job has been processed. The job's stored entry has one cursor for each schedule that was
 * deployed lately, because instances have different schedules during a rolling update.
 *
 * @param beginning the cursor covers no due time up to this instant
 * @param decidedUntil every due time of this schedule up to this instant has run, waits for its run, or was skipped
 * @param fingerprint identifies the schedule, see {@link Fingerprints}
 * @param next the first due time after that instant; empty if there is none, or if it was recorded as skipped
 */
record Cursor(Instant beginning, Instant decidedUntil, String fingerprint, Optional<Instant> next) {

    /** Reads a text that {@link #format} wrote. */
    static Cursor parse(String text) {
        String[] parts = text.split(" ", -1);
        return new Cursor(
                Instant.parse(parts[0]),
                Instant.parse(parts[1]),
                parts[2],
                parts.length > 3 ? Optional.of(Instant.parse(parts[3])) : Optional.empty());
    }

    String format() {
        return beginning + " " + decidedUntil + " " + fingerprint
                + next.map(due -> " " + due).orElse("");
    }

    Cursor withoutNext() {
        return new Cursor(beginning, decidedUntil, fingerprint, Optional.empty());
    }
}
