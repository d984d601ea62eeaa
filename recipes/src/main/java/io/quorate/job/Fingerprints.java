package io.quorate.job;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Computes the fingerprint of a job's schedule, by which an instance finds the stored progress (the {@link Cursor}) of
 * its schedule after a restart. Confined to the job's serial executor.
 *
 * <p>A lambda has no name that survives a restart, so a fingerprint is a hash of due times after an instant: the next
 * few, the first one after each hour of the next eight days, and the first one after each day of the next five weeks.
 * Two lambdas with the same answers count as one schedule until they differ. A built-in schedule adds an exact
 * identity, which decides if both schedules have one.
 */
final class Fingerprints {

    private static final int CONSECUTIVE_SAMPLES = 32;
    private static final int HOURLY_SAMPLES = 8 * 24;
    private static final int DAILY_SAMPLES = 35;

    /** Slightly less than an hour and a day, so that the samples meet many minutes and seconds. */
    private static final Duration HOUR = Duration.ofHours(1).minusSeconds(37);

    private static final Duration DAY = Duration.ofDays(1).minusSeconds(2_237);

    private static final String SEPARATOR = "/";

    private final Schedule schedule;

    /** Begins with the separator; empty for a schedule of the user. */
    private final String identity;

    /** The job asks for the same few instants until a cursor moves. */
    private final Map<Instant, String> samples = new HashMap<>();

    Fingerprints(Schedule schedule) {
        this.schedule = schedule;
        if (schedule instanceof CronSchedule cron) {
            this.identity = SEPARATOR + digest(cron.identity());
        } else {
            this.identity = schedule instanceof FixedInterval fixed ? SEPARATOR + digest(fixed.identity()) : "";
        }
    }

    /** Returns the fingerprint at an instant. It contains no white space. */
    String at(Instant instant) {
        return samplesAfter(instant) + identity;
    }

    /** Returns whether this schedule has the fingerprint that was taken at an instant. */
    boolean matches(String fingerprint, Instant instant) {
        if (!identity.isEmpty() && fingerprint.contains(SEPARATOR)) {
            return fingerprint.endsWith(identity);
        }
        return fingerprint.startsWith(samplesAfter(instant));
    }

    private String samplesAfter(Instant instant) {
        String known = samples.get(instant);
        if (known != null) {
            return known;
        }
        List<Optional<Instant>> dueTimes = new ArrayList<>(List.of(schedule.next(instant)));
        try {
            for (int i = 1; i < CONSECUTIVE_SAMPLES; i++) {
                dueTimes.add(dueTimes.get(i - 1).flatMap(schedule::next));
            }
            for (int i = 1; i <= HOURLY_SAMPLES; i++) {
                dueTimes.add(schedule.next(instant.plus(HOUR.multipliedBy(i))));
            }
            for (int i = 1; i <= DAILY_SAMPLES; i++) {
                dueTimes.add(schedule.next(instant.plus(DAY.multipliedBy(i))));
            }
        } catch (RuntimeException e) {
            // The user's calendar may end before the samples do. The failure may be temporary, so do not cache.
            return hash(dueTimes);
        }
        if (samples.size() > 2 * JobRecord.MAX_CURSORS) {
            samples.clear();
        }
        return samples.computeIfAbsent(instant, missing -> hash(dueTimes));
    }

    /** Hashes the samples. Fingerprints are stored, so a change here or in the samples loses the cursors of lambdas. */
    private static String hash(List<Optional<Instant>> dueTimes) {
        long hash = 0;
        for (Optional<Instant> due : dueTimes) {
            long value = due.map(time -> time.getEpochSecond() * 1_000_000_000L + time.getNano())
                    .orElse(-1L);
            hash = Long.rotateLeft((hash + value) * 0x9E3779B97F4A7C15L, 29);
        }
        return HexFormat.of().toHexDigits(hash);
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
