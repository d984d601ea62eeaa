package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends snapshots and ranges of the log (<i>histories</i>) from the leader's store to members that lag. Each transfer
 * reserves a <i>place</i> among the messages of its connection. {@link PeerLinks} holds later messages back until that
 * place is complete. A connection is <i>held back</i> while it is open and has an incomplete place, so a transfer whose
 * connection is not held back has ended.
 *
 * <p>The store reads one part at a time, so appends wait for one part only. All receivers share
 * {@link HeapBudget#transferBytes}: the next part is read only when the connections have written enough of the earlier
 * ones. A closed connection counts until its queue is gone, so repeated attempts need no more heap than one.
 *
 * <p>Voters come first, and observers may use only half of the budget. Observers also get their snapshots one after
 * another, because they may share a slow network with each other and with a voter. Confined to the member's thread.
 */
final class CatchUpTransfers {

    /** The most observers that get a snapshot at the same time. Another one begins only if the others take long. */
    static final int MAX_OBSERVER_SNAPSHOTS = 4;

    /** The services of the member that transfers use. */
    interface Host {

        /** Returns the id of this member. */
        int id();

        boolean isObserver(int member);

        /** Closes a connection, and notifies the protocol. */
        void disconnect(long connection);

        /** Leaves an event for the protocol. */
        void add(Event event);
    }

    /** A snapshot or a history, with its place among the messages of the connection. */
    private abstract static class Content {
        final PeerLinks.Place place;
        final long epoch;
        boolean isSent;

        Content(PeerLinks.Place place, long epoch) {
            this.place = place;
            this.epoch = epoch;
        }

        /** Returns the index from which the store must keep its data. */
        abstract long neededFrom();

        /** Reads and sends the next part. */
        abstract void read(Receiver receiver, long maxBytes);
    }

    /** A connection that catches up. */
    private static final class Receiver {
        final long connection;
        final int member;
        final boolean isObserver;
        final ArrayDeque<Content> contents = new ArrayDeque<>();

        /** The bytes in the connection's queue when they were last counted. */
        long queued;

        long queuedAtTick;
        int stalledTicks;

        Receiver(long connection, int member, boolean isObserver) {
            this.connection = connection;
            this.member = member;
            this.isObserver = isObserver;
        }
    }

    private final Logger log;
    private final PeerLinks links;
    private final MemberStore store;
    private final HeapBudget heap;
    private final int timeoutTicks;
    private final Executor memberThread;
    private final Host host;

    /** The receivers, in the order in which they have waited for their next part. */
    private final List<Receiver> receivers = new ArrayList<>();

    /** Whether the store has a read that it has not answered. */
    private boolean reading;

    private long ticks;

    /** The tick at which the last snapshot for an observer began. */
    private long observerSnapshotAt;

    /**
     * Creates a sender without transfers. A receiver that reads nothing for {@code timeoutTicks} loses its connection.
     */
    CatchUpTransfers(
            Logger log,
            PeerLinks links,
            MemberStore store,
            HeapBudget heap,
            int timeoutTicks,
            Executor memberThread,
            Host host) {
        this.log = log;
        this.links = links;
        this.store = store;
        this.heap = heap;
        this.timeoutTicks = timeoutTicks;
        this.memberThread = memberThread;
        this.host = host;
    }

    void sendSnapshot(long connection, long epoch, LogPoint point) {
        add(new SnapshotContent(links.reserve(connection), epoch, point));
    }

    void sendHistory(long connection, long epoch, long from, long to) {
        add(new HistoryContent(links.reserve(connection), epoch, from, to));
    }

    private void add(Content content) {
        long connection = content.place.connection;
        if (!links.isHeldBack(connection)) {
            // The connection has ended.
            return;
        }
        Receiver receiver = receivers.stream()
                .filter(known -> known.connection == connection)
                .findFirst()
                .orElse(null);
        if (receiver == null) {
            int member = links.memberAt(connection);
            receiver = new Receiver(connection, member, host.isObserver(member));
            receivers.add(receiver);
        }
        receiver.contents.add(content);
        proceed();
    }

    // ---- the budget

    /**
     * Ends the complete transfers, and reads the next part if the budget allows it. The member calls this in each
     * iteration.
     */
    void proceed() {
        if (receivers.isEmpty()) {
            return;
        }
        receivers.removeIf(this::isFinished);
        store.retainFrom(receivers.stream()
                .flatMap(receiver -> receiver.contents.stream())
                .mapToLong(Content::neededFrom)
                .min()
                .orElse(Long.MAX_VALUE));
        Receiver next = reading ? null : next();
        if (next != null) {
            reading = true;
            receivers.remove(next);
            receivers.add(next);
            next.contents.element().read(next, share());
        }
    }

    /**
     * Counts the receiver's queue again, and completes its first transfer if that is sent. Returns whether the receiver
     * can be forgotten.
     */
    private boolean isFinished(Receiver receiver) {
        receiver.queued = links.queuedBytes(receiver.connection);
        if (!links.isHeldBack(receiver.connection)) {
            receiver.contents.clear();
            return receiver.queued == 0;
        }
        // An observer stays in the budget until its queue is nearly empty, because dozens of queues would add up.
        boolean isWritten = !receiver.isObserver || receiver.queued <= heap.transferBytes() / 128;
        if (isWritten && receiver.contents.element().isSent) {
            receiver.contents.remove().place.complete();
        }
        return receiver.contents.isEmpty();
    }

    /** Returns how many bytes may wait for one receiver. All shares together are at most half of the budget. */
    private long share() {
        return heap.transferBytes() / Math.max(4, 2 * receivers.size());
    }

    private @Nullable Receiver next() {
        long queued = receivers.stream().mapToLong(receiver -> receiver.queued).sum();
        Receiver observer = null;
        for (Receiver receiver : receivers) {
            Content content = receiver.contents.peek();
            if (content == null || content.isSent || receiver.queued > share()) {
                continue;
            }
            if (!receiver.isObserver) {
                return queued < heap.transferBytes() ? receiver : null;
            }
            if (observer == null && hasTurn(content)) {
                observer = receiver;
            }
        }
        return queued < heap.transferBytes() / 2 ? observer : null;
    }

    /**
     * Returns whether an observer's transfer may begin or continue. Histories never wait for snapshots of other
     * observers.
     */
    private boolean hasTurn(Content content) {
        if (!(content instanceof SnapshotContent snapshot) || snapshot.isBegun) {
            return true;
        }
        long running = receivers.stream()
                .filter(other ->
                        other.isObserver && other.contents.peek() instanceof SnapshotContent its && its.isBegun)
                .count();
        return running == 0 || (running < MAX_OBSERVER_SNAPSHOTS && ticks - observerSnapshotAt > timeoutTicks);
    }

    /** Returns the callback for a read. It passes the part to {@code sender} on the member's thread, and continues. */
    private <T> Consumer<Optional<T>> onRead(Receiver receiver, String wanted, Consumer<T> sender) {
        return part -> memberThread.execute(() -> {
            reading = false;
            if (part.isEmpty()) {
                giveUp(receiver.connection, "the store no longer has " + wanted);
            } else if (links.isHeldBack(receiver.connection)) {
                sender.accept(part.get());
                receiver.stalledTicks = 0;
                host.add(new Event.TransferProgress(receiver.member));
            }
            proceed();
        });
    }

    // ---- the contents

    private final class SnapshotContent extends Content {
        private final LogPoint point;
        private boolean isBegun;
        private long position;
        private int chunks;
        private long bytes;

        SnapshotContent(PeerLinks.Place place, long epoch, LogPoint point) {
            super(place, epoch);
            this.point = point;
        }

        @Override
        long neededFrom() {
            return point.index();
        }

        @Override
        void read(Receiver receiver, long maxBytes) {
            if (!isBegun) {
                isBegun = true;
                observerSnapshotAt = receiver.isObserver ? ticks : observerSnapshotAt;
                log.info(
                        "member {} sends member {}, which lags too far, a snapshot at {} in epoch {}",
                        host.id(),
                        receiver.member,
                        point.index(),
                        epoch);
            }
            store.readSnapshot(
                    point,
                    position,
                    Math.min(maxBytes, heap.batchBytes()),
                    onRead(receiver, "the snapshot at " + point, this::send));
        }

        private void send(MemberStore.SnapshotPart part) {
            for (byte[] chunk : part.chunks()) {
                place.send(new PeerMessage.SnapshotChunk(chunk));
                chunks++;
                bytes += chunk.length;
            }
            position = part.next();
            if (part.isLast()) {
                place.send(new PeerMessage.SnapshotEnd(point, chunks, bytes));
                place.send(new PeerMessage.Protocol(new Message.Snapshot(epoch, point)));
                isSent = true;
            }
        }
    }

    private final class HistoryContent extends Content {
        private final long to;
        private long from;

        HistoryContent(PeerLinks.Place place, long epoch, long from, long to) {
            super(place, epoch);
            this.from = from;
            this.to = to;
        }

        @Override
        long neededFrom() {
            return from - 1;
        }

        @Override
        void read(Receiver receiver, long maxBytes) {
            // The parts grow with the proposals that wait behind them, so that the history catches up.
            long bytes = Math.min(heap.batchBytes() / 4 + links.heldBackBytes(place.connection), maxBytes);
            store.readRecords(from, to, bytes, onRead(receiver, "record " + from, records -> {
                // The zeros say that this proposal carries no commit index, and asks for no confirmation of the leader.
                place.send(new PeerMessage.Protocol(new Message.Propose(epoch, records, 0, 0)));
                from += records.size();
                isSent = from > to;
            }));
        }
    }

    // ---- time

    /** Ends the transfers that stall or behind which too much waits, and continues the others. */
    void tick() {
        ticks++;
        for (Receiver receiver : receivers) {
            long queued = links.queuedBytes(receiver.connection);
            receiver.stalledTicks = queued == 0 || queued < receiver.queuedAtTick ? 0 : receiver.stalledTicks + 1;
            receiver.queuedAtTick = queued;
            if (receiver.stalledTicks > timeoutTicks) {
                giveUp(receiver.connection, "it does not read");
            } else if (links.heldBackBytes(receiver.connection) > heap.heldBackBytes()) {
                giveUp(receiver.connection, "more than " + heap.heldBackBytes() + " bytes of new writes wait for it");
            }
        }
        limitHeldBackMessages();
        proceed();
    }

    /** Disconnects observers if too many messages wait for all receivers. Voters count first, and always stay. */
    private void limitHeldBackMessages() {
        long total = 0;
        for (boolean observers : new boolean[] {false, true}) {
            for (Receiver receiver : receivers) {
                long own = receiver.isObserver == observers ? links.heldBackOverhead(receiver.connection) : 0;
                if (observers && own > 0 && total + own > heap.heldBackBytes()) {
                    giveUp(receiver.connection, "too many messages wait for the members that catch up");
                } else {
                    total += own;
                }
            }
        }
    }

    private void giveUp(long connection, String reason) {
        if (links.isHeldBack(connection)) {
            log.warn(
                    "the leader closes its connection to member {}, which has to catch up again: {}",
                    links.memberAt(connection),
                    reason);
            host.disconnect(connection);
        }
    }
}
