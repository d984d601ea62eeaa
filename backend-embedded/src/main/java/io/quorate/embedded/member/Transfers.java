package io.quorate.embedded.member;

import io.quorate.embedded.transport.PeerMessage;
import io.quorate.embedded.zab.LogPoint;
import io.quorate.embedded.zab.LogRecord;
import io.quorate.embedded.zab.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.slf4j.Logger;

/**
 * Sends snapshots and histories from the leader's store to members that lag. Later messages wait in {@link Links}.
 *
 * <p>A history is read and sent in parts, and no faster than the connection takes it. So it needs little heap, the leader's appends wait for
 * one part only, and a receiver that has to begin again keeps the parts that it got. Confined to the member's thread.
 */
final class Transfers {

    /** The records of a history that are not sent yet. */
    private record Rest(Links.Place place, long epoch, long from, long to) {}

    private final Logger log;
    private final Links links;
    private final MemberStore store;
    private final HeapBudget heap;
    private final Executor memberThread;
    private final LongConsumer disconnect;

    /** The histories whose connections had no room. */
    private final List<Rest> paused = new ArrayList<>();

    /** Creates it without transfers. {@code disconnect} closes a connection and tells the protocol. */
    Transfers(
            Logger log,
            Links links,
            MemberStore store,
            HeapBudget heap,
            Executor memberThread,
            LongConsumer disconnect) {
        this.log = log;
        this.links = links;
        this.store = store;
        this.heap = heap;
        this.memberThread = memberThread;
        this.disconnect = disconnect;
    }

    void sendSnapshot(long connection, long epoch, LogPoint point) {
        Links.Place place = links.reserve(connection);
        store.readSnapshot(
                point,
                content -> memberThread.execute(() -> {
                    if (content.isEmpty()) {
                        giveUp(connection, "the store no longer has the snapshot at " + point);
                        return;
                    }
                    place.send(new PeerMessage.SnapshotContent(point, content.get()));
                    place.send(new PeerMessage.Protocol(new Message.Snapshot(epoch, point)));
                    place.complete();
                }));
    }

    void sendHistory(long connection, long epoch, long from, long to) {
        readPart(new Rest(links.reserve(connection), epoch, from, to));
    }

    private void readPart(Rest rest) {
        long connection = rest.place().connection;
        if (!links.isHeldBack(connection)) {
            // The connection has ended.
            return;
        }
        if (links.queuedBytes(connection) > 2 * heap.batchBytes()) {
            paused.add(rest);
            return;
        }
        // The parts grow with the proposals that wait behind them, so that the history catches up.
        long bytes = Math.min(heap.batchBytes() / 4 + links.heldBackBytes(connection), 4 * heap.batchBytes());
        store.readRecords(rest.from(), rest.to(), bytes, part -> memberThread.execute(() -> sendPart(rest, part)));
    }

    private void sendPart(Rest rest, Optional<List<LogRecord>> part) {
        Links.Place place = rest.place();
        if (part.isEmpty()) {
            giveUp(place.connection, "the store no longer has record " + rest.from());
            return;
        }
        place.send(new PeerMessage.Protocol(new Message.Propose(rest.epoch(), part.get(), 0, 0)));
        long next = rest.from() + part.get().size();
        if (next > rest.to()) {
            place.complete();
        } else {
            readPart(new Rest(place, rest.epoch(), next, rest.to()));
        }
    }

    /** Ends the transfers behind which too much waits, and continues the paused ones. */
    void tick() {
        for (long connection : links.heldBackConnections()) {
            if (links.heldBackBytes(connection) > heap.heldBackBytes()) {
                giveUp(connection, "more than " + heap.heldBackBytes() + " bytes of new writes wait for it");
            }
        }
        List<Rest> continued = List.copyOf(paused);
        paused.clear();
        continued.forEach(this::readPart);
    }

    private void giveUp(long connection, String reason) {
        if (links.isHeldBack(connection)) {
            log.warn(
                    "the leader closes its connection to member {}, which has to catch up again: {}",
                    links.memberAt(connection),
                    reason);
            disconnect.accept(connection);
        }
    }
}
