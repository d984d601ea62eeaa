package io.quorate.shedlock;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows without a request which locks have never had a {@link Reservation}, because no task has {@code lockAtLeastFor}.
 * On PostgreSQL, that request would wait for the disk as long as the lock itself.
 *
 * <p>It watches the missing entry. A session reports a change before any later ticket, so the holder of a new lease
 * knows each reservation of an earlier holder. Thread-safe.
 */
final class AbsentReservations {

    /** Bounds the watches of an application that builds the names of its locks from data. */
    private static final int MAX_NAMES = 256;

    private final RecipeContext context;
    private final Map<String, Absence> byName = new ConcurrentHashMap<>();

    private AbsentReservations(RecipeContext context) {
        this.context = context;
    }

    /** All providers of a client share the watches, because a provider has no end at which it could close its own. */
    static AbsentReservations of(Quorate quorate) {
        return quorate.context().shared(AbsentReservations.class, AbsentReservations::new);
    }

    /** Returns whether a reservation was certainly absent at the grant of a lease. If not, it may begin to watch. */
    boolean isAbsent(String name, Lease lease) {
        CompletableFuture<Session> current = context.session();
        Session session = current.isCompletedExceptionally() ? null : current.getNow(null);
        if (session == null || !session.capabilities().watchIsWrite()) {
            return false;
        }
        Absence known = byName.get(name);
        if (known != null) {
            // A lease that is still held belongs to the current session.
            return known.isAbsent && known.session.id().equals(session.id()) && lease.isHeld();
        }
        Absence added = new Absence(name, session);
        if (byName.size() < MAX_NAMES && byName.putIfAbsent(name, added) == null) {
            added.start();
        }
        return false;
    }

    /** Watches one entry until it exists, or until the session ends. */
    private final class Absence implements WatchListener {

        private final String name;
        private final Session session;
        private final CompletableFuture<Watch> watch = new CompletableFuture<>();
        private volatile boolean isAbsent;

        Absence(String name, Session session) {
            this.name = name;
            this.session = session;
        }

        void start() {
            Key key = RecipeKeys.of(RecipeRoots.ATOMIC_VALUES, name);
            try {
                watch.complete(session.watch(key, Watch.Scope.ENTRY, this));
            } catch (QuorateException e) {
                onEnd(e);
            }
        }

        @Override
        public void onBatch(WatchBatch batch) {
            isAbsent = batch.changes().isEmpty() && (batch.initial() || isAbsent);
            if (!isAbsent) {
                // Each task of such a lock writes the entry, which would notify all instances.
                watch.thenAccept(Watch::close);
            }
        }

        @Override
        public void onEnd(QuorateException cause) {
            isAbsent = false;
            byName.remove(name, this);
        }
    }
}
