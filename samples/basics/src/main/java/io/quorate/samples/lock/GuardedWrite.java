package io.quorate.samples.lock;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.samples.support.BackendArgument;
import java.time.Duration;

/** Writes under a lock, so that the backend refuses the write of a stale holder. */
public final class GuardedWrite {

    private GuardedWrite() {}

    /**
     * Takes a lock, writes under its guard, and releases it.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        run(BackendArgument.uri(args));
    }

    private static void run(String uri) throws InterruptedException {
        try (Quorate quorate = Quorate.open(uri);
                LockLease lease = quorate.lock("orders/42").acquire(Duration.ofSeconds(5))) {
            // The backend refuses this write if another client holds the lock by then.
            quorate.commit(Commit.builder()
                    .guard(lease.guard())
                    .createOwned(Key.of("/shipping/42"), Bytes.utf8("packed"))
                    .build());
            System.out.println("Packed order 42 under token " + lease.token());
        }
    }
}
