package io.quorate.spring.internal.calls;

import static io.quorate.internal.Printable.printable;

import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.internal.transactions.LoadHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leases under which each thread runs annotated methods. Thread-safe.
 *
 * <p>An interceptor adds a {@link Hold} for each call. It ends the hold when the method has returned, or else after the
 * caller's transaction. Each commit checks all leases of its thread. The client, not this class, lets nested blocking
 * calls share a lock.
 */
public final class ThreadLeases implements CurrentLease {

    /** The leases of each thread that has some, oldest first. The lists are immutable. */
    private final Map<Thread, List<Hold>> holds = new ConcurrentHashMap<>();

    private final Map<String, LeaderOnlyWork> leaderships;

    public ThreadLeases(Map<String, LeaderOnlyWork> leaderships) {
        this.leaderships = leaderships;
    }

    @Override
    public boolean leads(String name) {
        LeaderOnlyWork work = leaderships.get(name);
        if (work == null) {
            throw new IllegalArgumentException(
                    printable("no @LeaderOnly method has the name '" + name + "'; use one of " + leaderships.keySet()));
        }
        return work.leads();
    }

    @Override
    public LockLease lock() {
        return innermost(LockLease.class, "@Locked");
    }

    @Override
    public Leadership leadership() {
        return innermost(Leadership.class, "@LeaderOnly or @ClusterScheduled");
    }

    private <L> L innermost(Class<L> type, String annotation) {
        return ofThisThread()
                .filter(hold -> hold.running)
                .map(Hold::lease)
                .filter(type::isInstance)
                .map(type::cast)
                .reduce((outer, inner) -> inner)
                .orElseThrow(() -> new IllegalStateException(
                        "this thread runs no " + annotation + " method; call one from another bean"));
    }

    /** Returns the leases of this thread, with those that only wait for the end of a transaction. */
    List<Lease> all() {
        // Nested calls have a lease each, but the same guard. One check serves them all.
        Set<Guard> guards = new HashSet<>();
        return ofThisThread()
                .map(Hold::lease)
                .filter(lease -> guards.add(lease.guard()))
                .toList();
    }

    /** Returns whether this thread runs an annotated method under a lock. */
    boolean hasLock(Key lock) {
        return ofThisThread().anyMatch(hold -> Objects.equals(lock, hold.lock));
    }

    /** Returns the lease of a lock if this thread runs the code of an asynchronous call that holds it. */
    Optional<Lease> ofAsyncLock(Key lock) {
        return ofThisThread()
                .filter(hold -> hold.work != null && Objects.equals(lock, hold.lock))
                .map(Hold::lease)
                .findFirst();
    }

    private Stream<Hold> ofThisThread() {
        return holds.getOrDefault(Thread.currentThread(), List.of()).stream()
                .filter(hold -> hold.work == null || !hold.work.isDone());
    }

    /** Adds a lease to this thread. The key is null for a term. */
    public Hold hold(Lease lease, @Nullable Key lock) {
        Hold hold = new Hold(lease, lock);
        holds.merge(
                hold.thread,
                List.of(hold),
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
        return hold;
    }

    /** Adds the leases of asynchronous calls to this thread. The returned action removes them. */
    Runnable enter(List<AsyncWork> calls) {
        List<Hold> added = new ArrayList<>();
        for (AsyncWork work : calls) {
            Hold hold = hold(work.lease(), work.lock());
            hold.work = work;
            added.add(hold);
        }
        return () -> added.forEach(Hold::end);
    }

    /** Returns the asynchronous calls whose code this thread runs. */
    List<AsyncWork> asyncWork() {
        return ofThisThread()
                .flatMap(hold -> Stream.ofNullable(hold.work))
                .distinct()
                .toList();
    }

    /** The use of a lease by one call. Only its thread may use it, except for {@link #end}. */
    public final class Hold implements LoadHistory {
        private final Thread thread = Thread.currentThread();
        private final Lease lease;
        private final @Nullable Key lock;

        /** The JPA objects that the thread had loaded before it got this lease, but after its older leases. */
        private final Set<Object> readBefore = Collections.newSetFromMap(new IdentityHashMap<>(0));

        private boolean running = true;
        private @Nullable AsyncWork work;

        private Hold(Lease lease, @Nullable Key lock) {
            this.lease = lease;
            this.lock = lock;
        }

        Lease lease() {
            return lease;
        }

        /**
         * Returns a test of whether a loaded JPA object is older than this lease. If an outer call has the same lease,
         * its record decides. Otherwise all loaded objects are older, and the test records each of them.
         */
        @Override
        public Predicate<Object> readBeforeLock() {
            Set<Object> known = Collections.newSetFromMap(new IdentityHashMap<>());
            for (Hold hold : ofThisThread().toList()) {
                known.addAll(hold.readBefore);
                if (hold != this && hold.lease.guard().equals(lease.guard())) {
                    return known::contains;
                }
            }
            return loaded -> !known.add(loaded) || readBefore.add(loaded);
        }

        @Override
        public void readAgain(Object entity) {
            ofThisThread().forEach(hold -> hold.readBefore.remove(entity));
        }

        void methodReturned() {
            running = false;
        }

        /** Removes the hold, from any thread. */
        public void end() {
            holds.computeIfPresent(thread, (same, old) -> {
                List<Hold> others = old.stream().filter(hold -> hold != this).toList();
                return others.isEmpty() ? null : others;
            });
        }
    }
}
