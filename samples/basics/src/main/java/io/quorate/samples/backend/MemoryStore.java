package io.quorate.samples.backend;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.KeyRange;
import io.quorate.spi.kit.StoreConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The sessions of a store in memory. One lock stands for the transactions of a real database. */
public final class MemoryStore {

    private final ReentrantLock lock = new ReentrantLock();
    private final Ticker ticker = Ticker.system();
    private final Map<SessionId, StoredSession> sessions = new HashMap<>();
    private final MemoryTree tree =
            new MemoryTree((key, revision) -> sessions.values().forEach(session -> session.changed(key, revision)));
    private long lastId;

    /** Creates an empty store. */
    public MemoryStore() {}

    StoreConnection open(Duration timeout, Runnable onNews) {
        return locked(() -> {
            StoredSession session = new StoredSession(new SessionId(++lastId), timeout, onNews);
            sessions.put(session.id(), session);
            return session;
        });
    }

    /** Ends a session, and removes its entries. */
    void end(SessionId id) {
        locked(() -> sessions.remove(id) != null && tree.removeEntriesOf(id));
    }

    /** The numbers of things that the store keeps for its clients. */
    record Usage(int sessions, int ownedEntries, int watches) {}

    Usage usage() {
        return locked(() -> {
            expireOverdueSessions();
            int watches = sessions.values().stream()
                    .mapToInt(session -> session.watched.size())
                    .sum();
            return new Usage(sessions.size(), tree.countOwned(), watches);
        });
    }

    /** The store has no thread, so the exchanges of the living sessions end the silent ones. */
    private void expireOverdueSessions() {
        long now = ticker.awakeNanos();
        sessions.values().stream()
                .filter(session -> now - session.renewedNanos > session.timeout.toNanos())
                .toList()
                .forEach(session -> end(session.id()));
    }

    private <T> T locked(Supplier<T> transaction) {
        lock.lock();
        try {
            return transaction.get();
        } finally {
            lock.unlock();
        }
    }

    private final class StoredSession implements StoreConnection {
        private final SessionId id;
        private final Duration timeout;
        private final Runnable onNews;
        private final Set<KeyRange> watched = new HashSet<>();

        /** The watched keys whose change the client has not confirmed, with the revision of that change. */
        private final Map<Key, Long> changed = new HashMap<>();

        private long renewedNanos = ticker.awakeNanos();
        private long lastNumber;
        private List<Exchange.Result> lastResults = List.of();

        StoredSession(SessionId id, Duration timeout, Runnable onNews) {
            this.id = id;
            this.timeout = timeout;
            this.onNews = onNews;
        }

        void changed(Key key, long revision) {
            if (isWatched(key)) {
                changed.put(key, revision);
                onNews.run();
            }
        }

        /** Looks up the ranges of the key and its ancestors, so the number of watches does not matter. */
        private boolean isWatched(Key key) {
            for (Key top = key; top != null; top = top.parent().orElse(null)) {
                for (KeyRange.Depth depth : KeyRange.Depth.values()) {
                    KeyRange range = new KeyRange(top, depth);
                    if (watched.contains(range) && range.contains(key)) {
                        return true;
                    }
                }
            }
            return false;
        }

        @Override
        public SessionId id() {
            return id;
        }

        @Override
        public Exchange.Reply exchange(Exchange exchange) {
            return locked(() -> serve(exchange));
        }

        private Exchange.Reply serve(Exchange exchange) {
            if (exchange.maintenance()) {
                expireOverdueSessions();
                tree.removeEmptyQueues();
            }
            if (!sessions.containsKey(id)) {
                throw new SessionExpiredException(id);
            }
            renewedNanos = ticker.awakeNanos();
            if (exchange.number() > lastNumber) {
                lastNumber = exchange.number();
                watched.addAll(exchange.watched());
                exchange.unwatched().forEach(watched::remove);
                lastResults = exchange.writes().stream()
                        .map(write -> tree.apply(write, id))
                        .toList();
            }
            changed.values().removeIf(revision -> revision <= exchange.seenRevision());
            Map<Key, Optional<Entry>> changes = new HashMap<>();
            changed.keySet().forEach(key -> changes.put(key, tree.get(key)));
            List<List<Entry>> reads = exchange.reads().stream()
                    .map(read -> tree.read(read.range()).toList())
                    .toList();
            return new Exchange.Reply(tree.revision(), lastResults, reads, changes);
        }

        @Override
        public void endSession() {
            end(id);
        }

        @Override
        public void close() {}
    }
}
