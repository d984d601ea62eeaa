package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A task that hangs while its process lives, and whose lock is given back all the same. */
public final class HangingTask {

    private HangingTask() {}

    /**
     * Waits for the task no longer than its time.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newSingleThreadExecutor();
        try (Quorate quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            writeReport(quorate, threads, Duration.ofMillis(200));
            System.out.println(
                    "The lock is free: " + quorate.lock("report").tryAcquire().isPresent());
        } finally {
            threads.shutdownNow();
        }
    }

    private static void writeReport(Quorate quorate, ExecutorService threads, Duration atMost)
            throws InterruptedException, ExecutionException {
        try (LockLease lease = quorate.lock("report").acquire()) {
            Future<?> task = threads.submit(() -> write(lease));
            try {
                task.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                task.cancel(true);
                System.out.println("The report takes too long: another instance may try");
            }
        }
    }

    /** Waits for something that never comes. */
    private static @Nullable Void write(LockLease lease) throws InterruptedException {
        lease.ensureHeld();
        new CountDownLatch(1).await();
        return null;
    }
}
