package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Quorate's recipes, on any backend. */
record QuorateClient(Quorate quorate) implements Client {

    private static final Key KEY = Key.of("/bench");
    private static final Bytes VALUE = Bytes.of(new byte[VALUE_SIZE]);
    private static final Commit UPDATE = Commit.builder().update(KEY, VALUE).build();
    private static final int PER_COMMIT = 100;

    static Client of(Quorate quorate, int number) throws InterruptedException {
        if (number == 0) {
            quorate.commit(Commit.builder().create(KEY, VALUE).build());
        }
        return new QuorateClient(quorate);
    }

    @Override
    public Load.Operation lock(String name, BooleanSupplier whileHeld) {
        DistributedLock lock = quorate.lock(name);
        return () -> {
            LockLease lease = lock.acquire();
            try (lease) {
                return whileHeld.getAsBoolean();
            }
        };
    }

    @Override
    public void commit() throws InterruptedException {
        quorate.commit(UPDATE);
    }

    @Override
    public CompletableFuture<?> commitAsync() {
        return quorate.commitAsync(UPDATE);
    }

    @Override
    public void fill(int entries) throws InterruptedException {
        for (int parent = 0; parent < entries / PER_COMMIT; parent++) {
            Commit.Builder commit = Commit.builder();
            for (int entry = 0; entry < PER_COMMIT; entry++) {
                commit.create(Key.of("/parent-" + parent).child("entry-" + entry), VALUE);
            }
            quorate.commit(commit.build());
        }
    }

    @Override
    public void close() {
        quorate.close();
    }
}
