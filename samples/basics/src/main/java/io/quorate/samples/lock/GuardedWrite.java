package io.quorate.samples.lock;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import java.time.Duration;

/** Packs an order under a lock. */
public final class GuardedWrite {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            quorate.lock("orders/42").run(Duration.ofSeconds(5), lease -> {
                // The backend refuses this write if another client holds the lock by then.
                quorate.commit(Commit.builder()
                        .guard(lease.guard())
                        .create(Key.of("/shipping").child("order-42-" + lease.token()), Bytes.utf8("packed"))
                        .build());
                System.out.println("Packed order 42 under token " + lease.token());
            });
        }
    }
}
