package io.quorate.samples.custom;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;

/** Builds a fair and fenced lock from a queue and a rule. */
public final class OwnLock {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            WaitQueue queue = WaitQueue.of(quorate, Key.of("/own-locks"), "printer", GrantRule.FIRST_ONLY);
            try (LockLease lease = queue.acquire()) {
                System.out.println("Prints under token " + lease.token());
            }
        }
    }
}
