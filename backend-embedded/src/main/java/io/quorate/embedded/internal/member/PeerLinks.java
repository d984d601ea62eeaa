package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.zab.Event;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The open connections of a member to the other members. It passes on what arrives, and sends messages in order.
 *
 * <p>A snapshot or a part of the log must first be read from the disk. {@link CatchUpTransfers} therefore reserves a
 * <em>place</em> for it among the messages of a connection, and later messages wait here until that place is complete.
 * Confined to the member's thread.
 */
final class PeerLinks {

    /** No connection has this id. */
    static final long NONE = -1;

    /** How many arrivals are passed on before the member does its other work. */
    private static final int MAX_AT_ONCE = 4096;

    /** The estimated heap of a message without its content. */
    private static final int MESSAGE_BYTES = 64;

    /** A place among the messages of a connection. Later messages wait until it is complete. */
    final class Place {
        final long connection;
        private final ArrayDeque<PeerMessage> messages = new ArrayDeque<>(1);
        private boolean isComplete;

        private Place(long connection) {
            this.connection = connection;
        }

        void send(PeerMessage message) {
            messages.add(message);
            release(connection);
        }

        void complete() {
            isComplete = true;
            release(connection);
        }
    }

    /** The places of a connection in their order, and the size of the messages that had to wait for them. */
    private static final class HeldBack {
        final ArrayDeque<Place> places = new ArrayDeque<>();
        long bytes;
        long messages;
    }

    private final Transport transport;
    private final Map<Integer, Long> open = new HashMap<>();
    private final Map<Long, HeldBack> heldBack = new TreeMap<>();

    PeerLinks(Transport transport) {
        this.transport = transport;
    }

    // ---- receiving

    /**
     * Passes on what has arrived from other members; returns whether there was anything.
     *
     * @param protocol gets its messages, and learns of connections
     * @param sessionService gets all other messages, after the protocol has handled the earlier ones
     */
    boolean receive(Protocol protocol, SessionService sessionService) {
        for (int i = 0; i < MAX_AT_ONCE; i++) {
            Transport.Arrival arrival = transport.poll();
            if (arrival == null) {
                return i > 0;
            }
            if (arrival instanceof Transport.Arrival.Received received
                    && received.message() instanceof PeerMessage.Protocol message) {
                protocol.add(new Event.Received(received.member(), received.connection(), message.message()));
                protocol.receiver.onMessage(received.connection(), message);
            } else {
                // Earlier messages of a lost connection, such as the content of a snapshot, still belong to it.
                protocol.stepAll();
                take(arrival, protocol, sessionService);
            }
        }
        return true;
    }

    private void take(Transport.Arrival arrival, Protocol protocol, SessionService sessionService) {
        if (arrival instanceof Transport.Arrival.Received received) {
            if (received.message() instanceof PeerMessage.SnapshotChunk chunk) {
                protocol.receiver.onChunk(received.connection(), chunk.bytes());
            } else if (received.message() instanceof PeerMessage.SnapshotEnd) {
                protocol.receiver.onEnd(received.connection());
            } else {
                sessionService.receive(received.connection(), received.message());
            }
        } else if (arrival instanceof Transport.Arrival.Connected up) {
            opened(up.member(), up.connection());
            protocol.add(new Event.ConnectionUp(up.member(), up.connection()));
            sessionService.introduceMembers(up.connection());
        } else if (arrival instanceof Transport.Arrival.Disconnected down) {
            open.remove(down.member(), down.connection());
            heldBack.remove(down.connection());
            protocol.add(new Event.ConnectionDown(down.member(), down.connection()));
        }
    }

    // ---- the connections

    void opened(int member, long connection) {
        open.put(member, connection);
    }

    /** Returns the connection to a member, {@link #NONE} if there is none. */
    long to(int member) {
        return open.getOrDefault(member, NONE);
    }

    /** Returns the member at the other end of a connection, 0 if it is not open. */
    int memberAt(long connection) {
        for (Map.Entry<Integer, Long> entry : open.entrySet()) {
            if (entry.getValue() == connection) {
                return entry.getKey();
            }
        }
        return 0;
    }

    /**
     * Sends a message after those that are held back. Heartbeats and votes do not wait, because the store may need
     * longer than a follower tolerates silence. They never overtake messages that were sent before the first reserved
     * place; {@link PeerMessage#isUrgent} says why they may overtake the others.
     */
    void send(long connection, PeerMessage message) {
        HeldBack held = heldBack.get(connection);
        if (held == null || message.isUrgent()) {
            transport.send(connection, message);
            return;
        }
        held.bytes += message.weight();
        held.messages++;
        // The message must follow the whole transfer, so it goes into a complete place after it.
        if (!held.places.getLast().isComplete) {
            reserve(connection).complete();
        }
        held.places.getLast().messages.add(message);
    }

    /** Reserves the next place on a connection. If the connection is closed, the messages of the place are lost. */
    Place reserve(long connection) {
        Place place = new Place(connection);
        if (memberAt(connection) != 0) {
            heldBack.computeIfAbsent(connection, id -> new HeldBack()).places.add(place);
        }
        return place;
    }

    /** Sends the messages up to the end of the first place that is not complete. */
    private void release(long connection) {
        HeldBack held = heldBack.get(connection);
        if (held == null) {
            return;
        }
        while (!held.places.isEmpty()) {
            Place first = held.places.element();
            while (!first.messages.isEmpty()) {
                transport.send(connection, first.messages.remove());
            }
            if (!first.isComplete) {
                return;
            }
            held.places.remove();
        }
        heldBack.remove(connection);
    }

    /** Returns whether a connection is open and has a place that is not complete. */
    boolean isHeldBack(long connection) {
        return heldBack.containsKey(connection);
    }

    /** Returns the size of the messages that wait behind the reserved places of a connection. */
    long heldBackBytes(long connection) {
        HeldBack held = heldBack.get(connection);
        return held == null ? 0 : held.bytes;
    }

    /** Returns the heap of those messages without their records, which all connections share. */
    long heldBackOverhead(long connection) {
        HeldBack held = heldBack.get(connection);
        return held == null ? 0 : held.messages * MESSAGE_BYTES;
    }

    /** Returns the size of the messages that the transport has taken and not sent yet. */
    long queuedBytes(long connection) {
        return transport.queuedBytes(connection);
    }

    void sendToAll(PeerMessage message) {
        open.values().forEach(connection -> send(connection, message));
    }

    SortedSet<Integer> members() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(open.keySet()));
    }

    /** Closes a connection after sending the messages on it. */
    void close(long connection) {
        open.values().remove(connection);
        heldBack.remove(connection);
        transport.close(connection);
    }
}
