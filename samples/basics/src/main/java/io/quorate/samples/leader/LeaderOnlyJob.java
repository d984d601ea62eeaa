package io.quorate.samples.leader;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.samples.support.BackendArgument;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** A job on a schedule that two instances offer to do, and of which only the leader does it. */
public final class LeaderOnlyJob {

    private static final Key REPORT = Key.of("/reports/latest");

    private final Timeline timeline = new Timeline();

    private LeaderOnlyJob() {}

    /**
     * Lets one instance lead and do the job, closes it, and lets the other one take over.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = BackendArgument.create(args)) {
            new LeaderOnlyJob().run(backend);
        }
    }

    private void run(Backend backend) throws InterruptedException {
        try (Quorate ana = Quorate.builder().ownerName("ana").open(backend);
                Quorate ben = Quorate.builder().ownerName("ben").open(backend)) {
            // Owned by a session, so that the sample can be run again on the same server, even if this run is killed.
            ben.commit(Commit.builder().createOwned(REPORT, Bytes.utf8("none")).build());
            CountDownLatch doneByAna = new CountDownLatch(2);
            CountDownLatch doneByBen = new CountDownLatch(2);
            try (LeaderElection second = everyTenthOfASecond(ben, "ben", doneByBen)) {
                try (LeaderElection first = everyTenthOfASecond(ana, "ana", doneByAna)) {
                    first.start();
                    doneByAna.await();
                    second.start();
                    timeline.tell("ben", "offers to do the job, too");
                    timeline.tell("ana", "is shut down");
                }
                doneByBen.await();
            }
        }
    }

    private LeaderElection everyTenthOfASecond(Quorate quorate, String name, CountDownLatch done) {
        return LeaderElection.builder("reports")
                .task(leadership -> repeat(quorate, name, leadership, done))
                .closeTimeout(Duration.ofSeconds(5))
                .build(quorate);
    }

    private void repeat(Quorate quorate, String name, Leadership leadership, CountDownLatch done)
            throws InterruptedException {
        timeline.tell(name, "leads, term %d", leadership.term());
        while (!leadership.shouldStop()) {
            // The guard makes the write exactly as safe as the term: it is refused once somebody else leads.
            quorate.commit(Commit.builder()
                    .guard(leadership.guard())
                    .update(REPORT, Bytes.utf8("by " + name))
                    .build());
            timeline.tell(name, "writes the report");
            done.countDown();
            // The order to stop interrupts the pause.
            Thread.sleep(100);
        }
    }
}
