package io.quorate.spi.kit;

import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * A watch of an {@link ExchangeSession}. The store reports the present entries of keys that may have changed. This
 * class compares them with the revisions that its listener has seen, and delivers the differences as a batch. Confined
 * to the session's event loop, except for {@link #close()}.
 */
final class ExchangeWatch implements Watch {

    private static final Logger log = EscapingLogger.of(ExchangeWatch.class);

    private final Key key;
    private final Scope scope;
    private final WatchListener listener;
    private final Namespace namespace;
    private final KeyRange range;

    /** The revision of the last change of each entry that the listener knows. */
    private final Map<Key, Long> known = new HashMap<>();

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private boolean isLoaded;

    ExchangeWatch(Key key, Scope scope, WatchListener listener, Namespace namespace) {
        this.key = key;
        this.scope = scope;
        this.listener = requireNonNull(listener, "listener");
        this.namespace = namespace;
        this.range = new KeyRange(
                namespace.absolute(key),
                switch (scope) {
                    case ENTRY -> KeyRange.Depth.ENTRY;
                    case QUEUE -> KeyRange.Depth.CHILDREN;
                    case SUBTREE -> KeyRange.Depth.SUBTREE;
                });
    }

    KeyRange range() {
        return range;
    }

    boolean isClosed() {
        return closed.isDone();
    }

    /** Runs an action once when this watch is closed, on any thread. */
    void onClose(Runnable action) {
        closed.thenRun(action);
    }

    /** Delivers the first batch. The keys are absolute. */
    void load(long revision, List<Entry> entries) {
        List<WatchBatch.Change> changes = new ArrayList<>();
        namespace.relative(entries).forEach(entry -> compare(entry.key(), Optional.of(entry), changes));
        isLoaded = true;
        call(() -> listener.onBatch(new WatchBatch(revision, true, false, changes)));
    }

    /**
     * Delivers the changes of a reply that lie in the range. Has no effect before the first batch.
     *
     * @param gap whether the connection was lost before this reply. The listener then gets a batch even without changes
     */
    void update(Exchange.Reply reply, boolean gap) {
        if (!isLoaded) {
            return;
        }
        List<WatchBatch.Change> changes = new ArrayList<>();
        reply.changes().forEach((changed, entry) -> {
            if (range.contains(changed)) {
                namespace.relative(changed).ifPresent(own -> compare(own, entry.flatMap(namespace::relative), changes));
            }
        });
        if (scope == Scope.ENTRY) {
            changes.replaceAll(change -> change instanceof WatchBatch.Change.Removed
                    ? new WatchBatch.Change.Removed(key, firstTicketIn(reply))
                    : change);
        }
        if (gap || !changes.isEmpty()) {
            changes.sort(Comparator.comparing(WatchBatch.Change::key));
            call(() -> listener.onBatch(new WatchBatch(reply.revision(), false, gap, changes)));
        }
    }

    /** Ends the watch if it has missed a change. A watch that is not loaded yet misses none. */
    void endIfOmitted(Exchange.Omissions omissions) {
        omissions.changes().entrySet().stream()
                .filter(change -> isLoaded && range.contains(change.getKey()))
                .findAny()
                .ifPresent(change -> end(change.getValue()));
    }

    /** Returns the first ticket of the queue that the watched ticket has left, if the store has named it. */
    private Optional<QueueEntry> firstTicketIn(Exchange.Reply reply) {
        return Optional.ofNullable(reply.firstTickets().get(namespace.absolute(key)))
                .flatMap(namespace::relative)
                .flatMap(ExchangeWatch::asTicket);
    }

    private static Optional<QueueEntry> asTicket(Key key) {
        return TicketName.parse(key.name()).map(name -> new QueueEntry(key, name));
    }

    /**
     * Records the present state of a key in {@code known}, and adds a change if it differs. A watch on a queue reports
     * only that tickets (its children with generated names) join or leave, and ignores their values.
     */
    private void compare(Key changed, Optional<Entry> now, List<WatchBatch.Change> changes) {
        Long before = now.isPresent() ? known.put(changed, now.get().modRevision()) : known.remove(changed);
        if (scope == Scope.QUEUE) {
            if (now.isPresent() != (before != null) && !changed.equals(key)) {
                asTicket(changed)
                        .ifPresent(ticket -> changes.add(
                                now.isPresent()
                                        ? new WatchBatch.Change.Joined(ticket)
                                        : new WatchBatch.Change.Left(ticket)));
            }
        } else if (!now.map(Entry::modRevision).equals(Optional.ofNullable(before))) {
            changes.add(
                    now.isPresent() ? new WatchBatch.Change.Put(now.get()) : new WatchBatch.Change.Removed(changed));
        }
    }

    void end(QuorateException cause) {
        call(() -> listener.onEnd(cause));
        close();
    }

    private void call(Runnable delivery) {
        try {
            if (!isClosed()) {
                delivery.run();
            }
        } catch (Throwable e) {
            log.error("The listener of the watch on {} threw", key, e);
        }
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Scope scope() {
        return scope;
    }

    /** Stops the deliveries. The next exchange notifies the store. */
    @Override
    public void close() {
        closed.complete(null);
    }
}
