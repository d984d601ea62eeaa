package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.FencingGate;
import io.quorate.support.Full;
import io.quorate.testing.junit.EveryFault;
import io.quorate.testing.junit.QuorateTest;
import io.quorate.testing.junit.Sweep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Sweeps the task of a job. */
@Full
@QuorateTest
final class JobSweepTest {

    private final FencingGate gate = FencingGate.create();
    private final List<Instant> reports = new CopyOnWriteArrayList<>();

    @EveryFault
    void olderReportNeverFollowsANewerOne(Quorate ana, Quorate ben, Sweep sweep) {
        sweep.add("ana", ana, () -> runOnce(ana));
        sweep.add("ben", ben, () -> runOnce(ben));
        sweep.run();

        assertThat(reports).isNotEmpty().isSorted();
    }

    private void runOnce(Quorate quorate) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        ScheduledJob job = quorate.startJob("report", Schedule.every(Duration.ofSeconds(1)), run -> {
            try {
                writeReport(quorate, run);
            } finally {
                ended.countDown();
            }
        });
        try (job) {
            ended.await();
        }
    }

    private void writeReport(Quorate quorate, JobRun run) {
        Sweep.mark(quorate, "write");
        gate.run(run.token(), () -> reports.add(run.dueAt()));
    }
}
