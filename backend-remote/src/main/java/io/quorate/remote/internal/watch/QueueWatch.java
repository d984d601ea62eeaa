package io.quorate.remote.internal.watch;

import io.quorate.Key;
import io.quorate.remote.internal.request.Chunks;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.remote.internal.request.Tickets;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Watches the tickets of a queue, which are ephemeral children of its node. Lists the queue once, and afterwards needs
 * only the events, whose paths name the tickets.
 *
 * <p><b>One commit, one batch.</b> The end of a session removes all its tickets in one commit, which arrives as several
 * events of one zxid. Only a later event or reply shows that an event was the last one of its zxid, and a request for
 * each hand-over of a lock would cost a round trip. But the names of tickets contain their owner (see
 * {@link Tickets#newId}). If a ticket was the only one of its owner in the queue, the commit has removed no other one,
 * and the batch is delivered at once. Otherwise the queue is listed again, and the reply arrives after all events of
 * the commit. A new ticket always arrives alone, because it is a commit of its own.
 *
 * <p>An operator can delete tickets of several owners with one commit. Its first events may then be delivered before
 * the others arrive. These have a revision that was delivered already, so the queue is listed again after a
 * <i>barrier</i>: a write of this session, whose new revision the batch of the differences then gets.
 *
 * <p>From an event until its batch, the watch is <i>unsettled</i>: the session holds back replies about its nodes.
 * Confined to the event loop.
 */
final class QueueWatch extends ServedWatch {

    /** The event of one ticket. */
    private record TicketEvent(boolean joined, QueueEntry place, long zxid) {}

    /** The tickets as the listener last received them, by name. */
    private final Map<String, QueueEntry> view = new HashMap<>();

    private final List<TicketEvent> pending = new ArrayList<>();
    private boolean reading;
    private boolean flushing;

    /** Changes with each listing and at the end, which voids the reply to an earlier listing. */
    private int sequence;

    /** The largest zxid of all events so far. */
    private long announced;

    QueueWatch(SessionContext context, Key key, WatchListener listener) {
        super(context, key, Watch.Scope.QUEUE, listener);
    }

    @Override
    void load() {
        read(null);
    }

    @Override
    void stop() {
        sequence++;
        pending.clear();
    }

    @Override
    public boolean isRecursive() {
        return true;
    }

    @Override
    public boolean hasUndeliveredBefore(long revision) {
        return isInitialDelivered()
                && (reading || pending.stream().anyMatch(ticketEvent -> ticketEvent.zxid() < revision));
    }

    @Override
    public void onEvent(boolean exists, String changed, long zxid) {
        if (done || changed.length() <= path.length()) {
            return;
        }
        Optional<QueueEntry> place = Tickets.ticket(key(), changed.substring(path.length() + 1));
        if (place.isEmpty()) {
            return;
        }
        announced = Math.max(announced, zxid);
        context.watches().unsettled(this);
        pending.add(new TicketEvent(exists, place.get(), zxid));
        if (!reading && !flushing) {
            // Events that have arrived together with this one are delivered together with it.
            flushing = true;
            context.eventLoop().post(this::flush);
        }
    }

    private void flush() {
        flushing = false;
        if (done || reading || pending.isEmpty()) {
            return;
        }
        if (pending.stream().anyMatch(ticketEvent -> ticketEvent.zxid() <= lastRevision())) {
            read(context.renewal().barrier(context.renewal().mark()));
            return;
        }
        // Groups the events by commit. Only the last group may still lack events.
        List<TicketEvent> last = new ArrayList<>();
        for (TicketEvent ticketEvent : new ArrayList<>(pending)) {
            if (!last.isEmpty() && last.get(0).zxid() != ticketEvent.zxid()) {
                deliver(last);
                last.clear();
            }
            last.add(ticketEvent);
        }
        if (done) {
            return;
        }
        if (mayBeIncomplete(last)) {
            read(null);
            return;
        }
        deliver(last);
        settled();
    }

    /** Returns whether a commit has removed a ticket whose owner still has another one, whose event may follow. */
    private boolean mayBeIncomplete(List<TicketEvent> commit) {
        for (TicketEvent ticketEvent : commit) {
            String owner = Tickets.owner(ticketEvent.place().name());
            boolean alone = ticketEvent.joined()
                    || view.values().stream()
                            .filter(other -> commit.stream()
                                    .noneMatch(left -> left.place().equals(other)))
                            .noneMatch(other -> Tickets.owner(other.name()).equals(owner));
            if (!alone) {
                return true;
            }
        }
        return false;
    }

    private void deliver(List<TicketEvent> commit) {
        pending.removeAll(commit);
        List<WatchBatch.Change> changes = new ArrayList<>();
        for (TicketEvent ticketEvent : commit) {
            String name = ticketEvent.place().key().name();
            if (ticketEvent.joined() && view.putIfAbsent(name, ticketEvent.place()) == null) {
                changes.add(new WatchBatch.Change.Joined(ticketEvent.place()));
            } else if (!ticketEvent.joined() && view.remove(name) != null) {
                changes.add(new WatchBatch.Change.Left(ticketEvent.place()));
            }
        }
        deliver(commit.get(0).zxid(), changes);
    }

    /** Lists the queue. The reply covers all events that arrive before it. */
    private void read(Renewal.@Nullable Barrier barrier) {
        int current = ++sequence;
        reading = true;
        context.requests().multi(this, Chunks.reads(List.of(path), true), (code, results) -> {
            if (current == sequence) {
                reading = false;
                answered(Replies.outcome(code, results), results, barrier == null ? 0 : barrier.revision());
            }
        });
    }

    private void answered(Code code, List<OpResult> results, long barrier) {
        if (code != Code.OK && code != Code.NONODE) {
            fail(Replies.failure(code, "reading the queue " + key()));
            return;
        }
        pending.clear();
        long changed = 0;
        List<QueueEntry> tickets = List.of();
        if (code == Code.OK && results.get(0) instanceof OpResult.GetDataResult queue) {
            changed = Math.max(queue.getStat().getCzxid(), queue.getStat().getPzxid());
            tickets = Tickets.tickets(key(), Replies.children(results.get(1)));
        }
        deliver(Math.max(Math.max(changed, announced), barrier), differences(tickets));
        settled();
    }

    private List<WatchBatch.Change> differences(List<QueueEntry> places) {
        Map<String, QueueEntry> now = new HashMap<>();
        places.forEach(place -> now.put(place.key().name(), place));
        List<WatchBatch.Change> changes = new ArrayList<>();
        List<QueueEntry> left = new ArrayList<>(view.values());
        left.sort(Tickets.IN_ORDER);
        for (QueueEntry place : left) {
            if (!now.containsKey(place.key().name())) {
                changes.add(new WatchBatch.Change.Left(place));
            }
        }
        for (QueueEntry place : places) {
            if (!view.containsKey(place.key().name())) {
                changes.add(new WatchBatch.Change.Joined(place));
            }
        }
        view.clear();
        view.putAll(now);
        return changes;
    }
}
