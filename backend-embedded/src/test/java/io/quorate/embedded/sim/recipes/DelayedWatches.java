package io.quorate.embedded.sim.recipes;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchBatch.Change;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the watches of a client skip states, as far as the contract of {@link Session#watch} allows it. While it is
 * switched on, it holds batches back and merges them. The merged batch is not marked as a gap, and has no trace of an
 * entry that came and went.
 *
 * <p>A reply must not overtake a batch. Therefore, each operation ends the delay of the batches so far.
 */
final class DelayedWatches implements AlteredBackend.Interceptor {

    private final List<Delayed> waiting = new ArrayList<>();
    private int operationsInFlight;
    private boolean on;

    /** Starts or ends the delay. */
    void delay(boolean delays) {
        on = delays;
        if (!on) {
            deliverSoon();
        }
    }

    @Override
    public Object answer(Object target, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        if (!(target instanceof Session session)) {
            return call.get();
        }
        if (method.equals("watch") && arguments.get(2) instanceof WatchListener listener) {
            Delayed delayed = new Delayed(session, listener);
            arguments.set(2, delayed);
            return new Handle((Watch) call.get(), delayed);
        }
        Object result = call.get();
        if (result instanceof CompletableFuture<?> operation && !operation.isDone()) {
            operationsInFlight++;
            operation.whenComplete((value, failure) -> operationsInFlight--);
            deliverSoon();
        }
        return result;
    }

    private void deliverSoon() {
        for (Delayed delayed : List.copyOf(waiting)) {
            try {
                delayed.session.eventLoop().execute(() -> deliver(delayed.session));
            } catch (RejectedExecutionException sessionHasEnded) {
                delayed.drop();
            }
        }
    }

    /** Delivers the batches of a session in the order of their revisions. Runs on its event loop. */
    @SuppressWarnings("ReferenceEquality")
    private void deliver(Session session) {
        waiting.stream()
                .filter(delayed -> delayed.session == session)
                .sorted(Comparator.comparingLong(Delayed::revision))
                .toList()
                .forEach(Delayed::deliver);
    }

    private record Handle(Watch watch, Delayed delayed) implements Watch {

        @Override
        public Key key() {
            return watch.key();
        }

        @Override
        public Scope scope() {
            return watch.scope();
        }

        @Override
        public void close() {
            delayed.drop();
            watch.close();
        }
    }

    private final class Delayed implements WatchListener {
        private final Session session;
        private final WatchListener listener;
        private final List<WatchBatch> batches = new ArrayList<>();

        /** The keys in the listener's view. */
        private final Set<Key> known = new HashSet<>();

        Delayed(Session session, WatchListener listener) {
            this.session = session;
            this.listener = listener;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            if (batches.isEmpty()) {
                waiting.add(this);
            }
            batches.add(batch);
            if (!on || operationsInFlight > 0 || batch.initial() || batch.gap()) {
                DelayedWatches.this.deliver(session);
            }
        }

        @Override
        public void onEnd(QuorateException cause) {
            drop();
            listener.onEnd(cause);
        }

        long revision() {
            return batches.get(batches.size() - 1).revision();
        }

        void drop() {
            waiting.remove(this);
            batches.clear();
        }

        void deliver() {
            if (batches.isEmpty()) {
                return;
            }
            WatchBatch batch = batches.size() == 1 ? batches.get(0) : merged();
            drop();
            for (Change change : batch.changes()) {
                if (isRemoval(change)) {
                    known.remove(change.key());
                } else {
                    known.add(change.key());
                }
            }
            if (batch.initial() || batch.gap() || !batch.changes().isEmpty()) {
                listener.onBatch(batch);
            }
        }

        private WatchBatch merged() {
            List<Change> changes = WatchBatch.merge(batches).changes().stream()
                    .filter(change -> !isRemoval(change) || known.contains(change.key()))
                    .toList();
            return new WatchBatch(revision(), false, batches.stream().anyMatch(WatchBatch::gap), changes);
        }
    }

    private static boolean isRemoval(Change change) {
        return change instanceof Change.Removed || change instanceof Change.Left;
    }
}
