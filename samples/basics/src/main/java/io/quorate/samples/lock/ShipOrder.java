package io.quorate.samples.lock;

import io.quorate.Quorate;

public class ShipOrder {
    public static void main(String[] args) throws Exception {
        try (var quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0]);
                var lease = quorate.lock("orders/42").acquire()) {
            System.out.println("No other process ships order 42. Fencing token: " + lease.token());
        }
    }
}
