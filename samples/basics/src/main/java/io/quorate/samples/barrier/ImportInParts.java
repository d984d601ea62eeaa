package io.quorate.samples.barrier;

import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.samples.support.BackendArgument;
import java.time.Duration;
import java.util.List;

/** An import in parts, which continues after a restart and reports when all parts are there. */
public final class ImportInParts {

    private static final List<String> PARTS = List.of("customers", "orders", "payments");

    private ImportInParts() {}

    /**
     * Imports all parts that are missing.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Quorate quorate = Quorate.open(BackendArgument.uri(args))) {
            run(quorate);
        }
    }

    private static void run(Quorate quorate) throws InterruptedException {
        DistributedCountDownLatch imported = quorate.countDownLatch("import/today", PARTS.size());
        for (String part : PARTS) {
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
