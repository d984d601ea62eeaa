package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;

/** Lets two readers hold a lock together, and then one writer. */
public final class SharedCatalog {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            DistributedReadWriteLock catalog = quorate.readWriteLock("catalog");
            try (LockLease one = catalog.readLock().acquire();
                    LockLease other = catalog.readLock().acquire()) {
                System.out.println("Two readers hold the lock: " + (one.isHeld() && other.isHeld()));
                boolean granted = catalog.writeLock().tryAcquire().isPresent();
                System.out.println("A writer gets it meanwhile: " + granted);
            }
            try (WriteLease writing = catalog.writeLock().acquire()) {
                System.out.println("Writes under token " + writing.token());
                try (LockLease reading = writing.downgrade()) {
                    System.out.println("Reads under token " + reading.token());
                }
            }
        }
    }
}
