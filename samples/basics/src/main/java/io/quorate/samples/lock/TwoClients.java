package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;

/** Opens two clients on the backend that a URI names. */
public final class TwoClients {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Backend backend = Backends.create(uri);
                Quorate ana = Quorate.open(backend);
                Quorate ben = Quorate.open(backend);
                LockLease lease = ana.lock("stock").acquire()) {
            System.out.println("ana holds the lock: " + lease.isHeld());
            boolean granted = ben.lock("stock").tryAcquire().isPresent();
            System.out.println("ben gets it, too: " + granted);
        }
    }
}
