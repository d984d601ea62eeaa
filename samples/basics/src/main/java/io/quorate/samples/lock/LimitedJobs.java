package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;

/** Divides four permits among jobs of different sizes. */
public final class LimitedJobs {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            DistributedSemaphore capacity = quorate.semaphore("jobs", 4);
            try (LockLease large = capacity.withPermits(3).acquire();
                    LockLease small = capacity.acquire()) {
                System.out.println("Two jobs run: " + (large.isHeld() && small.isHeld()));
                System.out.println("A third fits: " + capacity.tryAcquire().isPresent());
            }
        }
    }
}
