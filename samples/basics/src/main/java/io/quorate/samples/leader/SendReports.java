package io.quorate.samples.leader;

import io.quorate.Quorate;
import java.util.concurrent.CountDownLatch;

public class SendReports {
    public static void main(String[] args) throws Exception {
        try (var quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            var sent = new CountDownLatch(1);
            quorate.startElection("reports", leadership -> {
                while (!leadership.shouldStop()) {
                    System.out.println("Only the leader sends reports");
                    sent.countDown();
                    Thread.sleep(60_000);
                }
            });
            sent.await(); // Closing the client stops the task, and another process leads.
        }
    }
}
