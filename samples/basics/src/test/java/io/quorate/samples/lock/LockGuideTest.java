package io.quorate.samples.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the short examples of the guides to locks, leader elections and leader latches. */
@Timeout(60)
final class LockGuideTest {

    @AutoClose
    private final Quorate quorate;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    LockGuideTest() throws InterruptedException {
        quorate = Quorate.open("embedded:");
    }

    @Test
    void callReturnsTheResultOfItsTask() throws InterruptedException {
        DistributedLock lock = quorate.lock("orders/42");
        String receipt = lock.call(Duration.ofSeconds(5), lease -> chargeOrder());

        assertThat(receipt).isEqualTo("paid");
    }

    @Test
    void tryRunSkipsItsTaskIfTheLockIsTaken() throws InterruptedException {
        DistributedLock lock = quorate.lock("orders/42");
        LockLease other = lock.acquire();

        boolean hasRun = lock.tryRun(lease -> pack("book"));
        other.close();

        assertThat(hasRun).isFalse();
        assertThat(events).isEmpty();
    }

    @Test
    void closingTheLeaseFreesTheLock() throws InterruptedException {
        DistributedLock lock = quorate.lock("orders/42");
        List<String> items = List.of("book", "pen");

        try (LockLease lease = lock.acquire(Duration.ofSeconds(5))) {
            for (String item : items) {
                lease.ensureHeld(); // throws OwnershipLostException if the lock is lost
                pack(item);
            }
        }

        assertThat(events).containsExactlyElementsOf(items);
        assertThat(lock.tryAcquire()).isPresent();
    }

    @Test
    void nestedRunDoesNotWait() throws InterruptedException {
        DistributedLock lock = quorate.lock("orders/42");

        lock.run(outer -> {
            lock.run(inner -> pack("book")); // does not wait
            pack("pen"); // still holds the lock
        });

        assertThat(events).containsExactly("book", "pen");
    }

    @Test
    void callAsyncReturnsTheResultOfItsFuture() {
        DistributedLock lock = quorate.lock("orders/42");

        CompletableFuture<String> receipt = lock.callAsync(Duration.ofSeconds(5), lease -> chargeOrderAsync());

        assertThat(receipt.join()).isEqualTo("paid");
    }

    @Test
    void builtElectionRunsItsTaskOnceStarted() throws InterruptedException {
        LeaderElection election = LeaderElection.builder("reports")
                .task(leadership -> writeReportsUntilInterrupted())
                .stopGrace(Duration.ofSeconds(3))
                .build(quorate);
        election.start();

        assertThat(events.take()).isEqualTo("report");
    }

    @Test
    void latchReportsTheStartAndTheEndOfATerm() throws InterruptedException {
        LeaderLatch latch = quorate.leaderLatch("billing");

        latch.onElected(leadership -> {
            showRole("leader");
            leadership.onStop(() -> showRole("follower"));
        });
        latch.start();
        assertThat(events.take()).isEqualTo("leader");

        if (latch.hasLeadership()) {
            sendNextInvoice();
        }
        latch.close();

        assertThat(events.take()).isEqualTo("invoice");
        assertThat(events.take()).isEqualTo("follower");
    }

    private static String chargeOrder() {
        return "paid";
    }

    private static CompletableFuture<String> chargeOrderAsync() {
        return CompletableFuture.completedFuture(chargeOrder());
    }

    private void pack(String item) {
        events.add(item);
    }

    private void showRole(String role) {
        events.add(role);
    }

    private void sendNextInvoice() {
        events.add("invoice");
    }

    private void writeReportsUntilInterrupted() throws InterruptedException {
        events.add("report");
        new CountDownLatch(1).await();
    }
}
