package io.quorate.job;

import static io.quorate.internal.Printable.printable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of one instance, and the time since which the instance has it.
 *
 * <p>A lambda has no name that survives a restart, so a schedule is recognised by its due times: the next few after a
 * cursor, and samples from the four weeks that follow. Two schedules with the same answers share a cursor until they
 * differ.
 *
 * <p>Confined to the flow of the job, except for {@link #started}.
 */
final class DeployedSchedule {

    private static final int CONSECUTIVE_SAMPLES = 8;

    /** The distance of the first later sample. It doubles each time, and so meets many times of the day. */
    private static final Duration FIRST_DISTANCE = Duration.ofSeconds(37);

    private static final int LATER_SAMPLES = 17;

    private final Schedule schedule;
    private volatile @Nullable Instant startedAt;

    /** The last time at which no due time of this instance was undecided. */
    private Instant upToDateAt = Instant.MIN;

    DeployedSchedule(Schedule schedule) {
        this.schedule = schedule;
    }

    /** Notes the start of the job. Returns the time of the first call. */
    Instant started(Instant now) {
        Instant known = startedAt;
        // A clock that was set back may have been wrong at the start.
        Instant earliest = known == null || known.isAfter(now) ? now : known;
        startedAt = earliest;
        return earliest;
    }

    /** Returns the time after which this instance answers for its due times, whatever the entry says. */
    Instant since(Instant now) {
        Instant start = started(now);
        return upToDateAt.isAfter(start) && !upToDateAt.isAfter(now) ? upToDateAt : start;
    }

    /** Notes the cursor of this schedule in a committed record. */
    void saw(Cursor cursor, Instant now) {
        if (cursor.next().filter(now::isBefore).isPresent()
                && !cursor.beginning().isAfter(since(now))) {
            upToDateAt = now;
        }
    }

    /** Returns the cursor of this schedule in a record. */
    Optional<Cursor> cursorIn(JobRecord record) {
        return record.cursors().stream()
                .filter(cursor -> cursor.fingerprint().equals(fingerprint(cursor.decidedUntil())))
                .findFirst();
    }

    /** Returns the cursor of this schedule at an instant. */
    Cursor cursorAt(Instant beginning, Instant instant) {
        return new Cursor(beginning, instant, fingerprint(instant), after(instant));
    }

    private String fingerprint(Instant instant) {
        Optional<Instant> due = after(instant);
        long hash = mixed(0, due);
        for (int i = 1; i < CONSECUTIVE_SAMPLES; i++) {
            due = due.flatMap(this::sample);
            hash = mixed(hash, due);
        }
        for (int i = 0; i < LATER_SAMPLES; i++) {
            hash = mixed(hash, sample(instant.plus(FIRST_DISTANCE.multipliedBy(1L << i))));
        }
        return Long.toHexString(hash);
    }

    /** A schedule may fail for a distant time, for example because its calendar ends before. */
    private Optional<Instant> sample(Instant instant) {
        try {
            return after(instant);
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    private static long mixed(long hash, Optional<Instant> due) {
        long value = due.map(time -> time.getEpochSecond() * 1_000_000_000L + time.getNano())
                .orElse(-1L);
        return Long.rotateLeft((hash + value) * 0x9E3779B97F4A7C15L, 29);
    }

    /** Returns whether an instant is a due time. */
    boolean has(Instant instant) {
        return after(instant.minusNanos(1)).equals(Optional.of(instant));
    }

    /**
     * Returns the latest due times after one instant and up to another, oldest first; not many more than are asked for.
     */
    List<Instant> latest(Instant after, Instant until, int count) {
        Duration window = Duration.ofMinutes(1);
        while (true) {
            boolean isWhole = Duration.between(after, until).compareTo(window) <= 0;
            List<Instant> found = between(isWhole ? after : until.minus(window), until);
            if (isWhole || found.size() >= count) {
                return found.subList(Math.max(0, found.size() - count), found.size());
            }
            window = window.multipliedBy(4);
        }
    }

    private List<Instant> between(Instant after, Instant until) {
        List<Instant> found = new ArrayList<>();
        for (Optional<Instant> due = after(after);
                due.isPresent() && !due.get().isAfter(until);
                due = after(due.get())) {
            found.add(due.get());
        }
        return found;
    }

    /** Returns the first due time after an instant. */
    Optional<Instant> after(Instant instant) {
        Optional<Instant> next = schedule.next(instant);
        next.filter(due -> !due.isAfter(instant)).ifPresent(due -> {
            throw new IllegalStateException(printable("the schedule " + schedule + " returns " + due
                    + " as the due time after " + instant + "; a due time must be later than that"));
        });
        return next;
    }
}
