package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.time.Duration;

/** A holder that lets go when it is asked to. */
public final class PoliteHolder {

    private PoliteHolder() {}

    /**
     * Holds a lock until another client asks for it.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0])) {
            run(backend);
        }
    }

    private static void run(Backend backend) throws InterruptedException {
        try (Quorate batch = Quorate.builder().ownerName("batch").open(backend);
                Quorate operator = Quorate.builder().ownerName("operator").open(backend)) {
            LockLease lease = batch.lock("reports").acquire(Duration.ofSeconds(5));
            lease.onLost(cause -> lease.close());
            lease.onRevokeRequested(request -> {
                System.out.println(request.requestedBy() + " asks: " + request.reason());
                lease.close();
            });
            operator.lock("reports").requestRevocation("maintenance at noon");
            operator.lock("reports").run(next -> System.out.println("operator holds the lock: " + next.isHeld()));
        }
    }
}
