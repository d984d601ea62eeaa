package io.quorate.barrier;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Waits for a barrier's round to open, for a {@link Party} that cannot be the last to arrive because too few are ahead
 * of it. The last party opens the round by writing the tickets (queue entries) of all parties into the value of the
 * queue's key.
 *
 * <p>It watches its own ticket and the value of the queue, but no other party. If all parties watched the whole queue,
 * each arrival would cost a notification and a reading for each of them. Confined to an executor that runs its tasks
 * one at a time.
 */
final class QuietWait implements Subscription {

    private final Ticket ticket;
    private final Executor serialExecutor;
    private final Consumer<Optional<Entry>> onEnd;
    private final List<Subscription> watches = new ArrayList<>();
    private boolean isOver;

    /**
     * Creates a wait that {@link #begin} starts.
     *
     * @param onEnd called once: with the value of the queue if that has a round with the ticket, or with nothing if the
     *     party has to watch the whole queue, because its ticket or the session may be gone, or because another party
     *     has marked the ticket to ask whether its owner is still alive
     */
    QuietWait(Ticket ticket, Executor serialExecutor, Consumer<Optional<Entry>> onEnd) {
        this.ticket = ticket;
        this.serialExecutor = serialExecutor;
        this.onEnd = onEnd;
    }

    void begin(Session session) {
        try {
            watches.add(session.watch(ticket.queue(), Watch.Scope.ENTRY, new Presence(ticket.queue())));
            watches.add(session.watch(ticket.key(), Watch.Scope.ENTRY, new Presence(ticket.key())));
        } catch (QuorateException e) {
            end(Optional.empty());
        }
    }

    /** Watches an entry that must exist. */
    private final class Presence implements WatchListener {

        private final Key key;

        Presence(Key key) {
            this.key = key;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            if (batch.changes().isEmpty()) {
                // An empty first batch means that the entry does not exist.
                if (batch.initial()) {
                    serialExecutor.execute(() -> end(Optional.empty()));
                }
            } else if (!(batch.changes().get(0) instanceof WatchBatch.Change.Put put)) {
                serialExecutor.execute(() -> end(Optional.empty()));
            } else if (key.equals(ticket.queue())
                    && Round.parse(put.entry().value()).has(ticket.key())) {
                serialExecutor.execute(() -> end(Optional.of(put.entry())));
            } else if (Namesakes.isAsked(put.entry())) {
                serialExecutor.execute(() -> end(Optional.empty()));
            }
        }

        @Override
        public void onEnd(QuorateException cause) {
            serialExecutor.execute(() -> end(Optional.empty()));
        }
    }

    private void end(Optional<Entry> round) {
        if (!isOver) {
            close();
            onEnd.accept(round);
        }
    }

    /** Stops waiting, without calling {@code onEnd}. */
    @Override
    public void close() {
        isOver = true;
        watches.forEach(Subscription::close);
    }
}
