package io.quorate.samples.custom;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Three print jobs wait for one printer, and the urgent one overtakes the others. */
public final class PrintJobs {

    private PrintJobs() {}

    /**
     * Prints the jobs.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Quorate quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            PriorityLock printer = new PriorityLock(quorate, "printer");
            CompletableFuture<Void> all;
            try (LockLease lease = printer.acquire(0, Duration.ofSeconds(10))) {
                all = CompletableFuture.allOf(
                        print(printer, "newsletter", 1), print(printer, "manual", 1), print(printer, "invoice", 9));
                System.out.println("Printed the test page under token " + lease.token());
            }
            all.join();
        }
    }

    private static CompletableFuture<Void> print(PriorityLock printer, String document, int priority) {
        return printer.acquireAsync(priority).thenCompose(lease -> {
            System.out.println("Printed the " + document + " under token " + lease.token());
            return lease.closeAsync();
        });
    }
}
