package io.quorate.inspector.example;

import io.quorate.Quorate;
import io.quorate.inspector.Inspector;
import io.quorate.lease.LockLease;

/** Holds a lock, and serves the inspector until you press Enter. */
public final class InspectedLock {

    public static void main(String[] args) throws Exception {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri);
                Inspector inspector = Inspector.start(quorate);
                LockLease lease = quorate.lock("orders/42").acquire()) {
            System.out.println("Look for token " + lease.token() + " at " + inspector.uri());
            System.in.read();
        }
    }
}
