package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.lease.FencingGate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Threads of two clients that take one lock in turn and count what they do under it, in two ways: a number in the
 * backend, written under the guard of the lease together with a key named by the token, and a number in this process
 * that is read and written in two steps, each through a {@link FencingGate}.
 *
 * <p>The keys show which increments happened, also if the client did not learn their outcome.
 */
final class LockHammer implements AutoCloseable {

    private static final Key COUNT = Key.of("/count");
    private static final Key TRAIL = Key.of("/trail");
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(30);

    private final List<Quorate> clients;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Set<Long> confirmed = new ConcurrentSkipListSet<>();
    private final Set<Long> refused = new ConcurrentSkipListSet<>();
    private final Set<Long> unknown = new ConcurrentSkipListSet<>();
    private final FencingGate gate = FencingGate.create();
    private final AtomicInteger gatedIncrements = new AtomicInteger();
    private volatile boolean stopping;
    private long gatedCount;

    /** The lease that was granted last, if it was held when it was recorded. Guarded by this. */
    private @Nullable LockLease last;

    private LockHammer(List<Quorate> clients) {
        this.clients = clients;
    }

    static LockHammer open(String uri, int threadsPerClient) throws InterruptedException {
        Quorate.Builder options =
                Quorate.builder().sessionTimeout(Duration.ofSeconds(15)).operationTimeout(WAIT_LIMIT);
        LockHammer hammer = new LockHammer(
                List.of(options.ownerName("a").open(uri), options.ownerName("b").open(uri)));
        hammer.start(threadsPerClient);
        return hammer;
    }

    private void start(int threadsPerClient) throws InterruptedException {
        clients.get(0)
                .commit(Commit.builder()
                        .create(COUNT, Bytes.utf8("0"))
                        .create(TRAIL, null)
                        .build());
        for (Quorate client : clients) {
            for (int i = 0; i < threadsPerClient; i++) {
                Thread thread = new Thread(() -> run(client), "hammer-" + threads.size());
                threads.add(thread);
                thread.start();
            }
        }
    }

    private void run(Quorate client) {
        try {
            while (!stopping) {
                try (LockLease lease = client.lock("hammer").acquire(WAIT_LIMIT)) {
                    noteGrant(lease);
                    incrementThroughTheGate(client, lease);
                } catch (QuorateException e) {
                    // The service is down; the next round tries again.
                }
            }
        } catch (Throwable e) {
            failures.add(e);
        }
    }

    /**
     * Checks a grant if the lease is still held now. The previous lease must then be lost, and must have a smaller
     * token.
     */
    private synchronized void noteGrant(LockLease lease) {
        if (!lease.isHeld()) {
            return;
        }
        LockLease before = last;
        last = lease;
        if (before != null) {
            boolean beforeHeld = before.isHeld();
            assertThat(beforeHeld && lease.isHeld()).as("two hold the lock").isFalse();
            assertThat(lease.token()).isGreaterThan(before.token());
        }
    }

    /** Between its two steps lie the round trips of the other increment. */
    private void incrementThroughTheGate(Quorate client, LockLease lease) throws InterruptedException {
        long[] read = new long[1];
        try {
            gate.run(lease.token(), () -> read[0] = gatedCount);
            incrementUnderTheGuard(client, lease);
            gate.run(lease.token(), () -> gatedCount = read[0] + 1);
            gatedIncrements.incrementAndGet();
        } catch (OwnershipLostException e) {
            assertThat(lease.isHeld()).as("a stale lease is not held").isFalse();
        }
    }

    private void incrementUnderTheGuard(Quorate client, LockLease lease) throws InterruptedException {
        long count = count(client);
        Commit commit = Commit.builder()
                .guard(lease.guard())
                .update(COUNT, Bytes.utf8(Long.toString(count + 1)))
                .create(TRAIL.child(Long.toString(lease.token())), null)
                .build();
        try {
            client.commit(commit);
            confirmed.add(lease.token());
        } catch (CommitFailedException e) {
            refused.add(lease.token());
        } catch (QuorateException e) {
            unknown.add(lease.token());
        }
    }

    private static long count(Quorate client) throws InterruptedException {
        return Long.parseLong(
                client.get(COUNT).orElseThrow().optionalValue().orElseThrow().utf8());
    }

    int confirmed() {
        return confirmed.size();
    }

    /** Throws what a thread found wrong, if any did. */
    void rethrow() {
        assertThat(failures).isEmpty();
    }

    /** Waits for all threads to end their rounds. */
    void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join(WAIT_LIMIT.toMillis());
            assertThat(thread.isAlive()).as(thread.getName()).isFalse();
        }
    }

    /** Compares what was counted with what was confirmed. Only when all threads have ended. */
    void check() throws Exception {
        rethrow();
        Set<Long> trail = new TreeSet<>();
        clients.get(0)
                .context()
                .session()
                .thenCompose(session -> session.list(TRAIL, Listing.Content.KEYS, Read.LATEST))
                .get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .keys()
                .forEach(key -> trail.add(Long.valueOf(key.name())));
        assertThat(trail).as("what was confirmed happened").containsAll(confirmed);
        Set<Long> refusedYetThere = new TreeSet<>(refused);
        refusedYetThere.retainAll(trail);
        assertThat(refusedYetThere).as("what was refused did not happen").isEmpty();
        Set<Long> explained = new TreeSet<>(confirmed);
        explained.addAll(unknown);
        assertThat(explained).as("and nothing else did").containsAll(trail);
        assertThat(count(clients.get(0))).isEqualTo(trail.size());
        assertThat(gatedCount).isEqualTo(gatedIncrements.get());
    }

    /** Ends the threads, however the test went, and closes the clients. */
    @Override
    public void close() {
        stopping = true;
        clients.forEach(Quorate::close);
        threads.forEach(Thread::interrupt);
    }
}
