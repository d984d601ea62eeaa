package io.quorate.samples.leader;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import java.time.Duration;

/** Waits until it leads, and writes an entry as the leader. */
public final class FirstLatch {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri);
                LeaderLatch latch = quorate.leaderLatch("billing")) {
            latch.start();
            Leadership leadership = latch.await(Duration.ofSeconds(10));
            // The backend refuses this write if another instance leads by then.
            quorate.commit(Commit.builder()
                    .guard(leadership.guard())
                    .createOwned(Key.of("/billing/run"), Bytes.utf8("started"))
                    .build());
            System.out.println("Leads billing in term " + leadership.term());
        }
    }
}
