package io.quorate.samples;

import io.quorate.Quorate;
import io.quorate.config.*;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

public class FourRecipes {
    record Pool(@DefaultValue("8") int size) {}

    public static void main(String[] args) throws Exception {
        try (var quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            quorate.lock("orders/42").run(lease -> System.out.println("Ships order 42 under token " + lease.token()));

            var sent = new CountDownLatch(1);
            quorate.startElection("reports", leadership -> {
                while (!leadership.shouldStop()) { // Closing the client stops the task, and another process leads.
                    System.out.println("Only the leader sends reports");
                    sent.countDown();
                    Thread.sleep(60_000);
                }
            });
            sent.await();

            quorate.circuitBreaker("bank").run(() -> System.out.println("Calls the bank, unless it keeps failing"));

            var pool = quorate.watchConfig("pool", Pool.class);
            System.out.println(pool.current().value()); // Pool[size=8] at the first run
            quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "16"));
            pool.await(snapshot -> snapshot.value().size() == 16, Duration.ofSeconds(10));
            System.out.println(pool.current().value()); // Pool[size=16]
            quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "many"));
        } catch (ConfigRefusedException e) {
            System.out.println(e.getMessage()); // nothing was published ... size: the value is not an int
        }
    }
}
