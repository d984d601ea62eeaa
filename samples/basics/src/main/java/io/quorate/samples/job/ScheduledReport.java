package io.quorate.samples.job;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Writes a report each second, and ends after two of them. */
public final class ScheduledReport {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        CountDownLatch reports = new CountDownLatch(2);
        try (Quorate quorate = Quorate.open(uri)) {
            quorate.startJob("report", Schedule.every(Duration.ofSeconds(1)), run -> {
                System.out.println("Writes the report of " + run.dueAt());
                reports.countDown();
            });
            reports.await();
        }
    }
}
