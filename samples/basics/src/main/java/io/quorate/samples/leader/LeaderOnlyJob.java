package io.quorate.samples.leader;

import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.util.concurrent.CountDownLatch;

/** Runs a task on one of two instances, and on the other one after the first has shut down. */
public final class LeaderOnlyJob {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Backend backend = Backends.create(uri);
                Quorate ben = Quorate.open(backend)) {
            CountDownLatch benHasWorked;
            try (Quorate ana = Quorate.open(backend)) {
                takePart(ana, "ana").await();
                benHasWorked = takePart(ben, "ben");
            }
            benHasWorked.await();
        }
    }

    private static CountDownLatch takePart(Quorate quorate, String name) {
        CountDownLatch hasWorked = new CountDownLatch(1);
        quorate.startElection("reports", leadership -> {
            while (!leadership.shouldStop()) {
                System.out.println(name + " writes the report in term " + leadership.term());
                hasWorked.countDown();
                Thread.sleep(1_000); // the signal to stop interrupts this
            }
        });
        return hasWorked;
    }
}
