package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Fields;
import io.quorate.recipe.Listeners;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A request to release a lease, as it is stored beside the tickets of a queue: one entry per queue, which the next
 * request replaces, and which ends with the session of its requester.
 *
 * <p>It names the last of the holders it is meant for by its token. Later holders are not asked.
 *
 * @param upTo the largest token among the holders that are asked
 * @param requestedBy the owner name of the client that asks
 * @param reason the reason that the holders receive
 */
record Revocation(long upTo, String requestedBy, String reason) {

    private static final Logger log = EscapingLogger.of(Revocation.class);

    /** The entry's name in the queue; no ticket has one like it. */
    private static final String SEGMENT = "~revocation";

    private static final String HEADING = "quorate revocation 1";

    /** Returns where the request for a queue is. */
    static Key key(Key queue) {
        return queue.child(SEGMENT);
    }

    Bytes toBytes() {
        return new Fields()
                .put("upTo", upTo)
                .put("requestedBy", requestedBy)
                .put("reason", reason)
                .format(HEADING);
    }

    /** Reads a stored request; empty if the value has another form. A request without a valid token asks no holder. */
    static Optional<Revocation> of(@Nullable Bytes value) {
        return Optional.ofNullable(value)
                .flatMap(stored -> Fields.parse(HEADING, stored))
                .map(fields -> new Revocation(fields.number("upTo"), fields.get("requestedBy"), fields.get("reason")));
    }

    /** A holder's watch for requests. Its state is touched on the event loop only. */
    static final class HolderWatch implements WatchListener, Subscription {

        private final Session session;
        private final Ticket ticket;
        private final Listeners<LockLease.RevocationRequest> latest;
        private @Nullable Subscription watch;
        private boolean hasWarned;
        private volatile boolean closed;

        HolderWatch(Session session, Ticket ticket, Executor executor, Consumer<LockLease.RevocationRequest> callback) {
            this.session = session;
            this.ticket = ticket;
            this.latest = new Listeners<>("the holder of " + ticket.queue(), executor);
            latest.add(request -> {
                if (!closed) {
                    callback.accept(request);
                }
            });
        }

        /** Begins to watch. On the event loop. */
        void open() {
            if (!closed) {
                watch = EventLoopWatches.open(session, key(ticket.queue()), Watch.Scope.ENTRY, this);
            }
        }

        boolean isClosed() {
            return closed;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            for (WatchBatch.Change change : batch.changes()) {
                if (change instanceof WatchBatch.Change.Put put) {
                    deliver(put.entry());
                }
            }
        }

        /** Watches again after a refusal. The entry keeps the latest request, so it arrives later. */
        @Override
        public void onEnd(QuorateException cause) {
            if (closed || session.state().isTerminal() || cause instanceof SessionClosedException) {
                return;
            }
            if (!hasWarned) {
                hasWarned = true;
                log.warn(
                        "The holder of {} cannot watch for revocation requests, and keeps trying: {}",
                        ticket.queue(),
                        cause.getMessage());
            }
            Failures.retryLater(session, this::open);
        }

        private void deliver(Entry entry) {
            of(entry.value())
                    .filter(request -> request.upTo() >= ticket.revision())
                    .ifPresent(request -> latest.setState(new LockLease.RevocationRequest(
                            request.requestedBy(), request.reason(), entry.createdAt())));
        }

        @Override
        public void close() {
            closed = true;
            try {
                session.eventLoop().execute(() -> {
                    Subscription current = watch;
                    if (current != null) {
                        current.close();
                    }
                });
            } catch (RejectedExecutionException e) {
                // The session has ended, and its watches with it.
            }
        }
    }
}
