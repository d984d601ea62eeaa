package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The cost of an operation does not grow with the number of operations that a client has in flight, nor with its
 * waiters, watches and locks.
 *
 * <p>Each test carries out the same number of operations twice: a few at a time, and then all at once. The processor
 * time of all threads of the process counts, so that a service in this process is part of it. Work that is quadratic in
 * the operations in flight makes the second run {@value #TIMES} times as expensive.
 */
public abstract class GrowthContract extends RecipeContract {

    private static final int FEW = 100;
    private static final int TIMES = 8;

    /** How much more than linear growth the second run may cost. This allows for caches and the compiler. */
    private static final double TOLERANCE = 2.5;

    /** Differences below this say nothing. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final int ATTEMPTS = 3;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @BeforeEach
    final void needsRealTime() {
        assumeRealTime();
    }

    /** A workload that has a number of operations in flight at once, and leaves nothing behind. */
    private interface Workload {
        void run(int inFlight);
    }

    private static void assertCostDoesNotGrow(Workload workload) {
        cost(TIMES, workload, FEW);
        long few = 0;
        long many = Long.MAX_VALUE;
        // Other processes make single runs more expensive. Quadratic work is expensive each time.
        for (int i = 0; i < ATTEMPTS && many >= (long) (TOLERANCE * few) + NOISE_NANOS; i++) {
            few = cost(TIMES, workload, FEW);
            many = cost(1, workload, TIMES * FEW);
        }
        assertThat(many)
                .as("CPU time in ns with %d at once; %d at once took %d ns", TIMES * FEW, FEW, few)
                .isLessThan((long) (TOLERANCE * few) + NOISE_NANOS);
    }

    private static long cost(int rounds, Workload workload, int inFlight) {
        long before = processorNanos();
        for (int i = 0; i < rounds; i++) {
            workload.run(inFlight);
        }
        return processorNanos() - before;
    }

    private static long processorNanos() {
        long sum = 0;
        for (long thread : THREADS.getAllThreadIds()) {
            sum += Math.max(0, THREADS.getThreadCpuTime(thread));
        }
        return sum;
    }

    /** Starts operations, all of them before the first result is looked at, and waits for their results. */
    private <T> List<T> all(int count, IntFunction<CompletableFuture<T>> operation) {
        List<CompletableFuture<T>> started =
                IntStream.range(0, count).mapToObj(operation).toList();
        return started.stream().map(this::await).toList();
    }

    /** Lets contenders queue up behind a holder, and then have their turns one after the other. */
    private void contend(Acquirable<? extends LockLease> lock, int contenders) {
        LockLease holder = await(lock.acquireAsync());
        List<CompletableFuture<Void>> turns = new ArrayList<>();
        for (int i = 0; i < contenders; i++) {
            turns.add(lock.acquireAsync().thenAccept(LockLease::close));
        }
        holder.close();
        turns.forEach(this::await);
    }

    @Test
    void waitersOfOneClientOnOneLock() {
        Quorate client = open("client");
        assertCostDoesNotGrow(waiters -> contend(client.lock("orders"), waiters));
    }

    @Test
    void waitersOfOneClientOnOneSemaphore() {
        Quorate client = open("client");
        assertCostDoesNotGrow(waiters -> contend(client.semaphore("orders", 1), waiters));
    }

    @Test
    void writersOfOneClientOnOneReadWriteLock() {
        Quorate client = open("client");
        assertCostDoesNotGrow(waiters -> contend(client.readWriteLock("orders").writeLock(), waiters));
    }

    @Test
    void waitersOfOneClientOnOneMultiLock() {
        Quorate client = open("client");
        assertCostDoesNotGrow(waiters -> contend(client.multiLock(List.of("orders", "stock")), waiters));
    }

    @Test
    void locksThatOneClientHolds() {
        Quorate client = open("client");
        assertCostDoesNotGrow(locks ->
                all(locks, i -> client.lock("order-" + i).acquireAsync()).forEach(LockLease::close));
    }

    @Test
    void waitersOfOneClientThatGiveUp() {
        Quorate client = open("client");
        assertCostDoesNotGrow(waiters -> {
            LockLease holder = await(client.lock("orders").acquireAsync());
            List<CompletableFuture<?>> waiting = new ArrayList<>();
            for (int i = 0; i < waiters; i++) {
                waiting.add(client.lock("orders").acquireAsync());
            }
            eventually(() -> await(client.lock("orders").viewAsync()).all().size() > waiters, "all of them wait");
            waiting.forEach(each -> each.cancel(false));
            eventually(() -> await(client.lock("orders").viewAsync()).all().size() == 1, "all of them have left");
            holder.close();
        });
    }

    @Test
    void commitsInFlightOnOneKey() {
        Session session = session(open("client"));
        Key key = Key.of("counter");
        await(session.commit(Commit.builder().create(key, Bytes.EMPTY).build()));
        assertCostDoesNotGrow(commits -> all(
                commits,
                i -> session.commit(
                        Commit.builder().update(key, Bytes.utf8("" + i)).build())));
    }

    @Test
    void watchesOfOneClient() {
        Session session = session(open("client"));
        await(session.commit(
                Commit.builder().create(Key.of("keys"), Bytes.EMPTY).build()));
        assertCostDoesNotGrow(watches -> {
            List<Watch> open = new ArrayList<>();
            all(watches, i -> {
                CompletableFuture<Void> reported = new CompletableFuture<>();
                open.add(session.watch(Key.of("keys/" + i), Watch.Scope.ENTRY, batch -> {
                    if (!batch.changes().isEmpty()) {
                        reported.complete(null);
                    }
                }));
                Commit creation = Commit.builder()
                        .create(Key.of("keys/" + i), Bytes.EMPTY)
                        .build();
                return session.commit(creation).thenCombine(reported, (created, seen) -> created);
            });
            open.forEach(Watch::close);
            all(
                    watches,
                    i -> session.commit(
                            Commit.builder().delete(Key.of("keys/" + i)).build()));
        });
    }
}
