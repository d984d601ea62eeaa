package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The kind of lock that the clients compete for. */
enum LockKind {
    /** A lock with one holder. */
    EXCLUSIVE("/locks") {
        @Override
        Claim newClaim(RecipeClient client, SuspensionPolicy policy) {
            DistributedLock lock =
                    DistributedLock.builder("a").suspensionPolicy(policy).build(client.quorate());
            return new Claim(List.of("a"), WHOLE, lock, () -> lock.requestRevocationAsync("please"));
        }
    },
    /** A lock for one writer or many readers. */
    READ_WRITE("/read-write-locks") {
        @Override
        Claim newClaim(RecipeClient client, SuspensionPolicy policy) {
            DistributedReadWriteLock lock = DistributedReadWriteLock.builder("rw")
                    .suspensionPolicy(policy)
                    .build(client.quorate());
            boolean writes = client.random().chance(0.4);
            return new Claim(
                    List.of("rw"),
                    writes ? WHOLE : 1,
                    writes ? lock.writeLock() : lock.readLock(),
                    () -> lock.requestRevocationAsync("please"));
        }

        @Override
        boolean isGranted(SimulatedEngine engine, Entry ticket, List<Entry> ahead) {
            boolean reads = QueueTruth.label(ticket).equals("r");
            return reads
                    ? ahead.stream().allMatch(each -> QueueTruth.label(each).equals("r") || isShared(each))
                    : ahead.isEmpty();
        }
    },
    /** A semaphore with a few permits, whose number changes. Each user needs one or two. */
    SEMAPHORE("/semaphores/queues") {
        @Override
        Claim newClaim(RecipeClient client, SuspensionPolicy policy) {
            int weight = 1 + client.random().below(2);
            DistributedSemaphore semaphore = semaphore(client, policy);
            return new Claim(
                    List.of("s"),
                    weight,
                    semaphore.withPermits(weight),
                    () -> semaphore.requestRevocationAsync("please"));
        }

        // The client uses the number of permits at the time of its ticket or later. Lowering the number revokes no
        // permits.
        @Override
        boolean isGranted(SimulatedEngine engine, Entry ticket, List<Entry> ahead) {
            int most = engine.versionsSince(PERMITS, ticket.createRevision()).stream()
                    .mapToInt(LockKind::permits)
                    .max()
                    .orElse(0);
            if (engine.committed(PERMITS, ticket.createRevision()) == null) {
                most = Math.max(most, INITIAL_PERMITS);
            }
            return ahead.stream().mapToInt(LockKind::weight).sum() + weight(ticket) <= most;
        }
    },
    /** Several of three locks at once. */
    MULTI("/locks") {
        @Override
        Claim newClaim(RecipeClient client, SuspensionPolicy policy) {
            List<String> some = new ArrayList<>(List.of("m1", "m2", "m3"));
            some.remove(client.random().below(3));
            if (client.random().chance(0.3)) {
                some.remove(client.random().below(2));
                DistributedLock lock = DistributedLock.builder(some.get(0))
                        .suspensionPolicy(policy)
                        .build(client.quorate());
                return new Claim(some, WHOLE, lock, () -> lock.requestRevocationAsync("please"));
            }
            List<DistributedLock> each = some.stream()
                    .map(name -> DistributedLock.builder(name)
                            .suspensionPolicy(policy)
                            .build(client.quorate()))
                    .toList();
            return new Claim(
                    some,
                    WHOLE,
                    DistributedLock.multiBuilder(some).suspensionPolicy(policy).build(client.quorate()),
                    // Each lock may have a holder that waits for this client.
                    () -> each.get(0)
                            .requestRevocationAsync("please")
                            .thenCombine(each.get(1).requestRevocationAsync("please"), Integer::sum));
        }
    };

    /** The weight of a user that excludes all others. */
    static final int WHOLE = 1_000;

    /** The number of permits in the code, which counts until the first override. */
    static final int INITIAL_PERMITS = 3;

    private static final Key PERMITS = Key.of("/semaphores/permits/s");

    private final String queues;

    LockKind(String queues) {
        this.queues = queues;
    }

    /**
     * One or several locks, with the functions to acquire them.
     *
     * @param names the locks
     * @param weight the part of each lock, or {@link #WHOLE}
     * @param how acquires them
     * @param revocation asks the holders to release them
     */
    record Claim(
            List<String> names,
            int weight,
            Acquirable<? extends LockLease> how,
            Supplier<CompletableFuture<Integer>> revocation) {

        boolean isWhole() {
            return weight == WHOLE;
        }
    }

    /** Returns the next claim of a client's user. */
    abstract Claim newClaim(RecipeClient client, SuspensionPolicy policy);

    /** Returns whether a ticket is granted in the committed state. */
    boolean isGranted(SimulatedEngine engine, Entry ticket, List<Entry> ahead) {
        return ahead.isEmpty();
    }

    /** Returns the committed state of a lock's queue. */
    QueueTruth truth(SimulatedEngine engine, String name) {
        return new QueueTruth(engine, Key.of(queues).child(name), (ticket, ahead) -> isGranted(engine, ticket, ahead));
    }

    /** Returns the largest weight of simultaneous holders. */
    int capacity(SimulatedEngine engine) {
        return this == SEMAPHORE
                ? engine.versionsSince(PERMITS, 0).stream()
                        .mapToInt(LockKind::permits)
                        .reduce(INITIAL_PERMITS, Math::max)
                : WHOLE;
    }

    /** Returns the semaphore for a client. */
    static DistributedSemaphore semaphore(RecipeClient client, SuspensionPolicy policy) {
        return DistributedSemaphore.builder("s", INITIAL_PERMITS)
                .suspensionPolicy(policy)
                .build(client.quorate());
    }

    /** Returns whether a ticket belongs to a writer that has become a reader. */
    private static boolean isShared(Entry ticket) {
        return ticket.optionalValue().map(Bytes::utf8).orElse("").contains("\nshared=true\n");
    }

    private static int permits(Entry terms) {
        return Integer.parseInt(
                terms.optionalValue().map(Bytes::utf8).orElse("0").split(" ", -1)[0]);
    }

    private static int weight(Entry ticket) {
        String label = QueueTruth.label(ticket);
        return Integer.parseInt(label.substring(1, label.indexOf('x')));
    }
}
