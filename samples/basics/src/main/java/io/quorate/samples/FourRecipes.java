package io.quorate.samples;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.leader.LeaderLatch;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Runs the README's snippets of the four recipes. The optional argument is the URI of a backend. */
public final class FourRecipes {

    private final CountDownLatch reportsSent = new CountDownLatch(1);
    private int unsentInvoices = 1;

    public static void main(String[] args) throws Exception {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) { // For example, "postgresql://app@localhost/shop"
            runApplication(quorate);
        }
    }

    private static void runApplication(Quorate quorate) throws Exception {
        FourRecipes recipes = new FourRecipes();
        recipes.lock(quorate);
        recipes.leaderElection(quorate);
        recipes.leaderLatch(quorate);
        recipes.liveConfiguration(quorate);
        recipes.circuitBreaker(quorate);
    }

    private void lock(Quorate quorate) throws Exception {
        quorate.lock("orders/42").run(lease -> shipOrder(42));
    }

    private void leaderElection(Quorate quorate) throws InterruptedException {
        quorate.startElection("reports", leadership -> {
            while (!leadership.shouldStop()) {
                sendReports();
                Thread.sleep(60_000);
            }
        });

        // The task runs on another thread, and closing the client would stop it.
        reportsSent.await();
    }

    private void leaderLatch(Quorate quorate) throws InterruptedException {
        try (LeaderLatch latch = quorate.leaderLatch("billing")) {
            latch.start();
            latch.await(); // Blocks until this instance is the leader.
            while (latch.hasLeadership() && unsentInvoices > 0) {
                sendNextInvoice();
            }
        }
    }

    private void liveConfiguration(Quorate quorate) throws InterruptedException {
        record Pool(@DefaultValue("8") int size) {}

        ConfigWatcher<Pool> pool = quorate.watchConfig("pool", Pool.class);
        int size = pool.current().value().size(); // 8, until you publish another size

        quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "16"));

        pool.await(snapshot -> snapshot.value().size() == 16, Duration.ofSeconds(10));
        int newSize = pool.current().value().size();
        System.out.println("The pool size was " + size + ", and is now " + newSize);
    }

    private void circuitBreaker(Quorate quorate) {
        String receipt = quorate.circuitBreaker("bank").call(() -> chargeOrder(42));
        System.out.println(receipt);
    }

    private static void shipOrder(int order) {
        System.out.println("Shipped order " + order);
    }

    private void sendReports() {
        System.out.println("The leader sent the reports");
        reportsSent.countDown();
    }

    private void sendNextInvoice() {
        System.out.println("The leader sent an invoice");
        unsentInvoices--;
    }

    private static String chargeOrder(int order) {
        return "The bank charged order " + order;
    }
}
