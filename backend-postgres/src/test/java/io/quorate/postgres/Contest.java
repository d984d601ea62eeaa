package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Lets clients hand a lock over until it is closed, and checks for a single holder and rising tokens. */
final class Contest implements AutoCloseable {

    private final AtomicBoolean isHeld = new AtomicBoolean();
    private final AtomicLong token = new AtomicLong();
    private final List<AtomicInteger> grants = new ArrayList<>();
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();
    private volatile boolean isClosed;

    void add(Quorate client) {
        AtomicInteger count = new AtomicInteger();
        grants.add(count);
        runs.add(CompletableFuture.runAsync(() -> compete(client, count), task -> new Thread(task).start()));
        awaitHandOvers();
    }

    private void compete(Quorate client, AtomicInteger count) {
        while (!isClosed) {
            try (LockLease lease = client.lock("contest").acquire()) {
                assertThat(isHeld.getAndSet(true)).as("a second holder").isFalse();
                assertThat(token.getAndSet(lease.token())).isLessThan(lease.token());
                // Holds the lock for a round trip.
                client.lock("inner").acquire().close();
                assertThat(lease.isHeld()).isTrue();
                isHeld.set(false);
                count.incrementAndGet();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Waits until each client has got the lock five more times. */
    void awaitHandOvers() {
        for (AtomicInteger count : grants) {
            int goal = count.get() + 5;
            ServerTest.eventually(() -> count.get() >= goal || runs.stream().anyMatch(CompletableFuture::isDone));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        runs.forEach(ServerTest::await);
    }
}
