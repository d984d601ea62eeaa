package io.quorate.samples.job;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.samples.support.BackendArgument;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A report that is written once for each due time, by two instances that take turns. */
public final class ScheduledReport {

    private static final Key REPORT = Key.of("/reports/scheduled");

    private final Timeline timeline = new Timeline();
    private final CountDownLatch reports = new CountDownLatch(3);

    private ScheduledReport() {}

    /**
     * Lets two instances write three reports, one each second, and prints what became of them.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = BackendArgument.create(args)) {
            new ScheduledReport().run(backend);
        }
    }

    private void run(Backend backend) throws InterruptedException {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        Schedule nightly = Schedule.daily(LocalTime.of(2, 0), berlin);
        Schedule onWeekdays = Schedule.cron("30 8 * * MON-FRI", berlin);
        Schedule eachSecond = Schedule.every(Duration.ofSeconds(1));
        for (Schedule schedule : List.of(nightly, onWeekdays)) {
            timeline.tell(
                    "schedule", "is due at %s", schedule.next(Instant.EPOCH).orElseThrow());
        }
        try (Quorate ana = Quorate.builder().ownerName("ana").open(backend);
                Quorate ben = Quorate.builder().ownerName("ben").open(backend)) {
            ben.commit(Commit.builder().createOwned(REPORT, Bytes.utf8("none")).build());
            try (ScheduledJob first = job(ana, "ana", eachSecond);
                    ScheduledJob second = job(ben, "ben", eachSecond)) {
                first.start();
                second.start();
                reports.await();
            }
            try (ScheduledJob job = job(ana, "ana", eachSecond)) {
                for (JobSnapshot.Run run : job.view().runs()) {
                    timeline.tell("history", "%s on %s", run.outcome(), run.instance());
                }
            }
        }
    }

    private ScheduledJob job(Quorate quorate, String name, Schedule schedule) {
        return ScheduledJob.builder("report", schedule)
                .task(run -> write(quorate, name, run))
                .missedRuns(ScheduledJob.MissedRuns.LATEST)
                .repeatLostRuns(true)
                .build(quorate);
    }

    private void write(Quorate quorate, String name, JobRun run) throws InterruptedException {
        // The guard refuses the write if another instance has taken over.
        quorate.commit(Commit.builder()
                .guard(run.guard())
                .update(REPORT, Bytes.utf8("of " + run.dueAt()))
                .build());
        timeline.tell(name, "writes the report of %s", run.dueAt());
        reports.countDown();
    }
}
