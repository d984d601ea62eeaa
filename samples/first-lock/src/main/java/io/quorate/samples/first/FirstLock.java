package io.quorate.samples.first;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;

public final class FirstLock {

    public static void main(String[] args) throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:");
                LockLease lease = quorate.lock("orders/42").acquire()) {
            System.out.println("This process holds the lock, token " + lease.token());
        }
    }
}
