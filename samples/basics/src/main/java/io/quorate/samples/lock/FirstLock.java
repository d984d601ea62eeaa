package io.quorate.samples.lock;

import io.quorate.Quorate;
import java.time.Duration;

/** Packs an order while no other process does. */
public final class FirstLock {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            quorate.lock("orders/42").run(Duration.ofSeconds(5), lease -> {
                // Begin and commit your transaction here.
                System.out.println("Packed order 42");
            });
        }
    }
}
