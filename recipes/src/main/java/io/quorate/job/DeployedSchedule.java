package io.quorate.job;

import static io.quorate.internal.Printable.printable;

import io.quorate.job.JobSnapshot.ScheduleText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The schedule that this instance has for a job, and the time since which it has had it. Instances may have different
 * schedules during a rolling update, so the job's stored record tracks the progress of each in a {@link Cursor}. This
 * class finds and creates the cursor of its schedule, and enumerates due times.
 *
 * <p>Confined to the job's serial executor, except for {@link #started}.
 */
final class DeployedSchedule {

    /** Enough to notice even a random choice between two times. */
    private static final int PROBES = 16;

    private final Schedule schedule;
    private final Fingerprints fingerprints;
    private volatile @Nullable Instant startedAt;

    /** The last time at which no due time of this instance was undecided. */
    private Instant upToDateAt = Instant.MIN;

    DeployedSchedule(Schedule schedule) {
        this.schedule = schedule;
        this.fingerprints = new Fingerprints(schedule);
    }

    /**
     * Refuses a schedule that reads a clock or a random number. Each instance would compute other due times, so the job
     * would repeat runs or miss them. Any thread may call this method.
     */
    static void refuseVarying(String job, Schedule schedule, Instant now) {
        Set<Optional<Instant>> answers = new HashSet<>();
        try {
            for (int i = 0; i < PROBES; i++) {
                answers.add(schedule.next(now));
            }
        } catch (Throwable e) {
            // The failure may be temporary. The running job reports it, and asks again.
            return;
        }
        if (answers.size() > 1) {
            throw new IllegalArgumentException(printable("the schedule of scheduled job '" + job
                    + "' returns different due times for the same instant, but must depend only on its argument;"
                    + " compute the time from that argument, and put a random delay into the task"));
        }
    }

    /**
     * Describes the schedule. The {@code toString} of a user's schedule may differ in each process, so it is not used.
     */
    ScheduleText text() {
        if (schedule instanceof CronSchedule cron) {
            return cron.text();
        }
        return new ScheduleText(schedule instanceof FixedInterval fixed ? fixed.text() : "custom", Optional.empty());
    }

    /** Notes the start of the job. Returns the earliest time that any call has passed. */
    Instant started(Instant now) {
        Instant known = startedAt;
        // A clock that was set back may have been wrong at the start.
        Instant earliest = known == null || known.isAfter(now) ? now : known;
        startedAt = earliest;
        return earliest;
    }

    /** Returns the time after which this instance is responsible for its due times, whatever the stored record says. */
    Instant since(Instant now) {
        Instant start = started(now);
        return upToDateAt.isAfter(start) && !upToDateAt.isAfter(now) ? upToDateAt : start;
    }

    /**
     * Notes the cursor of this schedule in a committed record. Advances {@link #since} to now if the cursor's next due
     * time lies ahead, and the cursor covers all the time for which this instance is responsible.
     */
    void saw(Cursor cursor, Instant now) {
        if (cursor.next().filter(now::isBefore).isPresent()
                && !cursor.beginning().isAfter(since(now))) {
            upToDateAt = now;
        }
    }

    /** Returns the cursor of this schedule in a record. */
    Optional<Cursor> cursorIn(JobRecord record) {
        return record.cursors().stream()
                .filter(cursor -> fingerprints.matches(cursor.fingerprint(), cursor.decidedUntil()))
                .findFirst();
    }

    /** Returns the cursor of this schedule at an instant. */
    Cursor cursorAt(Instant beginning, Instant instant) {
        return new Cursor(beginning, instant, fingerprints.at(instant), after(instant));
    }

    /** Returns whether an instant is a due time. */
    boolean has(Instant instant) {
        return after(instant.minusNanos(1)).equals(Optional.of(instant));
    }

    /**
     * Returns at most {@code count} of the latest due times after one instant and up to another, oldest first. A
     * schedule only steps forward, so this method searches a growing window instead of enumerating a long outage.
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
