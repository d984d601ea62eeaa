package io.quorate.job;

import io.quorate.internal.EscapingLogger;
import io.quorate.job.DueTimes.Runner;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Keeps the job's stored entry up to date while this instance is not the job's leader (between its <i>terms</i>). It
 * corrects the recorded outcomes of this instance's runs, and adds the due times that only this instance's schedule
 * has, as during a rolling update. Without a correction or a differing schedule, it sends nothing. Confined to the
 * job's serial executor.
 */
final class Standby {

    private static final Logger log = EscapingLogger.of(Standby.class);

    /** Bounds the rate of writes, even if more schedules are deployed than the entry keeps. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Job job;
    private final BooleanSupplier isLeading;
    private final Timer timer;

    /** The last value of {@link SeenEntry#servedNanos} that {@link DueTimes} has received. */
    private OptionalLong servedNanos = OptionalLong.empty();

    /** Whether a write, or the pause after it, is in progress. */
    private boolean isBusy;

    private boolean isFailing;
    private boolean isClosed;

    Standby(Job job, BooleanSupplier isLeading) {
        this.job = job;
        this.isLeading = isLeading;
        this.timer = new Timer(job.context(), job.serialExecutor());
    }

    /**
     * Notes when a leader was last up to date, by the job's clock. {@link DueTimes} uses it to distinguish a leader
     * with a slow clock from an outage.
     */
    void noteAdvances(Instant now) {
        OptionalLong seen = job.entry().seen().servedNanos();
        if (seen.isPresent() && !seen.equals(servedNanos)) {
            servedNanos = seen;
            job.dueTimes().served(now.minusNanos(job.context().ticker().nanos() - seen.getAsLong()));
        }
    }

    /** Called when the entry has changed, a term has ended, or a due time may have come. */
    void checkSchedule() {
        Optional<JobRecord> record = job.entry().seen().record().filter(JobRecord::hasBegun);
        if (record.isEmpty() || isClosed) {
            return;
        }
        try {
            Instant now = job.now();
            noteAdvances(now);
            if (!isBusy && !isLeading.getAsBoolean()) {
                checkSchedule(record.get(), now);
            }
            isFailing = false;
        } catch (Throwable e) {
            if (!isFailing) {
                log.error("The schedule or the clock of scheduled job '{}' failed", job.name(), e);
            }
            isFailing = true;
            if (!isBusy) {
                timer.set(RETRY_DELAY, this::checkSchedule);
            }
        }
    }

    private void checkSchedule(JobRecord record, Instant now) {
        timer.cancel();
        if (!amended(record).equals(record)) {
            isBusy = true;
            job.entry()
                    .amend(this::amended)
                    .whenComplete((done, failure) ->
                            job.serialExecutor().execute(() -> resumeAfter(failure == null ? PAUSE : RETRY_DELAY)));
        } else if (job.dueTimes().hasOtherSchedule(record, now)) {
            timer.set(Job.waitFor(job.schedule().after(now), now), this::checkSchedule);
        }
    }

    private JobRecord amended(JobRecord record) {
        JobRecord corrected = job.corrections().applyTo(record);
        // An instance that has closed the job must not add due times of a schedule that is no longer deployed. The
        // token 0 stands for an instance that does not lead.
        return isClosed || isLeading.getAsBoolean()
                ? corrected
                : job.dueTimes().offer(corrected, new Runner(job.instance(), 0), job.now());
    }

    private void resumeAfter(Duration delay) {
        if (!isClosed) {
            timer.set(delay, () -> {
                isBusy = false;
                checkSchedule();
            });
        }
    }

    /** Ends the work. */
    void close() {
        isClosed = true;
        timer.cancel();
    }
}
