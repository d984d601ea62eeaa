package io.quorate.samples.lock;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;

public class ShipOrder {
    public static void main(String[] args) throws InterruptedException {
        // Such as postgresql://app@localhost/shop or zookeeper://localhost:2181/shop
        try (Quorate quorate = Quorate.open(args[0]);
                LockLease lease = quorate.lock("orders/42").acquire()) {
            System.out.println("No other process ships order 42. Fencing token: " + lease.token());
        }
    }
}
