package io.quorate.samples.barrier;

import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import java.time.Duration;
import java.util.List;

/** Imports the parts that are missing, and waits until all are there. */
public final class ImportInParts {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        List<String> parts = List.of("customers", "orders", "payments");
        try (Quorate quorate = Quorate.open(uri)) {
            DistributedCountDownLatch imported = DistributedCountDownLatch.of(quorate, "import/today", parts.size());
            for (String part : parts) {
                if (!imported.countedParts().contains(part)) {
                    System.out.println("Imports " + part);
                    imported.countDown(part);
                }
            }
            imported.await(Duration.ofSeconds(30));
            System.out.println("All parts are there");
            imported.reset();
        }
    }
}
