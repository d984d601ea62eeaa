package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Our own lock, by a session that renews itself so seldom that no renewal falls into a measurement: nothing that it
 * sends has to be left out of the count.
 */
final class QuorateLockSubject implements LockSubject {
    private static final String LOCKS = "/locks/";

    private final Quorate client;
    private final DistributedLock lock;
    private volatile @Nullable LockLease lease;

    private QuorateLockSubject(Quorate client, DistributedLock lock) {
        this.client = client;
        this.lock = lock;
    }

    /** Opens a client on the lock whose queue is at {@code path}, which has the form {@code namespace/locks/name}. */
    static QuorateLockSubject open(String connectString, String path) throws InterruptedException {
        int locks = path.indexOf(LOCKS);
        Quorate client = openQuorate(connectString, Key.of(path.substring(0, locks)));
        return new QuorateLockSubject(client, client.lock(path.substring(locks + LOCKS.length())));
    }

    @Override
    public void acquire() throws InterruptedException {
        lease = lock.acquire(Duration.ofSeconds(10));
    }

    @Override
    public boolean acquireAtOnce() throws InterruptedException {
        Optional<LockLease> acquired = lock.tryAcquire();
        lease = acquired.orElse(null);
        return acquired.isPresent();
    }

    @Override
    public CompletableFuture<Void> enqueueBehindHolder() {
        return lock.acquireAsync().thenAccept(acquired -> lease = acquired);
    }

    @Override
    public void release() {
        requireNonNull(lease, "not held").close();
    }

    @Override
    public int roundTrips(Counts counts) {
        return counts.roundTripsWithoutReadingOwnEntries();
    }

    @Override
    public void close() {
        client.close();
    }
}
