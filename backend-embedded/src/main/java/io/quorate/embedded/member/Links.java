package io.quorate.embedded.member;

import io.quorate.embedded.transport.PeerMessage;
import io.quorate.embedded.transport.Transport;
import io.quorate.embedded.zab.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The open connections of a member, with the messages that must not overtake a snapshot or a history that the store still reads, and the content of received snapshots that the
 * protocol has not asked for yet. Confined to the member's thread.
 */
final class Links {

    /** No connection has this id. */
    static final long NONE = -1;

    /** How many messages may wait for the store. Beyond that, the receiver had better begin again. */
    private static final int MAX_HELD_BACK = 1 << 16;

    /** How many arrivals are passed on before the member does its other work. */
    private static final int MAX_AT_ONCE = 4096;

    private final Transport transport;
    private final Map<Integer, Long> open = new HashMap<>();

    /** The messages that wait on each connection. An empty list is a place that was reserved and is not filled yet. */
    private final Map<Long, ArrayDeque<List<PeerMessage>>> heldBack = new HashMap<>();

    private final Map<Long, List<byte[]>> receivedSnapshots = new HashMap<>();

    Links(Transport transport) {
        this.transport = transport;
    }

    // ---- receiving

    /**
     * Passes on what has arrived from other members; returns whether there was anything.
     *
     * @param protocol gets its messages, and learns of connections
     * @param serving gets all other messages, after the protocol has handled the earlier ones
     */
    boolean receive(Protocol protocol, Serving serving) {
        for (int i = 0; i < MAX_AT_ONCE; i++) {
            Transport.Arrival arrival = transport.poll();
            if (arrival == null) {
                return i > 0;
            }
            if (arrival instanceof Transport.Arrival.Received received
                    && received.message() instanceof PeerMessage.Protocol message) {
                protocol.add(new Event.Received(received.member(), received.connection(), message.message()));
            } else {
                // Earlier messages of a lost connection, such as the content of a snapshot, still belong to it.
                boolean unused = protocol.stepAll();
                take(arrival, protocol, serving);
            }
        }
        return true;
    }

    private void take(Transport.Arrival arrival, Protocol protocol, Serving serving) {
        if (arrival instanceof Transport.Arrival.Received received) {
            if (received.message() instanceof PeerMessage.SnapshotContent content) {
                receivedSnapshots.put(received.connection(), content.chunks());
            } else {
                serving.receive(received.connection(), received.message());
            }
        } else if (arrival instanceof Transport.Arrival.Connected up) {
            open.put(up.member(), up.connection());
            protocol.add(new Event.ConnectionUp(up.member(), up.connection()));
            serving.introduceMembers(up.connection());
        } else if (arrival instanceof Transport.Arrival.Disconnected down) {
            open.remove(down.member(), down.connection());
            forget(down.connection());
            protocol.add(new Event.ConnectionDown(down.member(), down.connection()));
        }
    }

    // ---- the connections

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
     * Sends a message after those that are held back. Heartbeats and votes do not wait, because the store may need longer than a
     * follower tolerates silence. They never overtake messages that were sent before the first reserved place; {@link PeerMessage#isUrgent} says why
     * they may overtake the others.
     */
    void send(long connection, PeerMessage message) {
        ArrayDeque<List<PeerMessage>> queue = heldBack.get(connection);
        if (queue == null || message.isUrgent()) {
            transport.send(connection, message);
        } else if (queue.size() < MAX_HELD_BACK) {
            queue.add(List.of(message));
        } else {
            close(connection);
        }
    }

    /** Reserves the next place on a connection. Later messages wait until the caller passes at least one message to the result. */
    Consumer<List<PeerMessage>> reserve(long connection) {
        List<PeerMessage> place = new ArrayList<>();
        heldBack.computeIfAbsent(connection, id -> new ArrayDeque<>()).add(place);
        return messages -> {
            place.addAll(messages);
            release(connection);
        };
    }

    private void release(long connection) {
        ArrayDeque<List<PeerMessage>> queue = heldBack.get(connection);
        while (queue != null && !queue.isEmpty() && !queue.element().isEmpty()) {
            queue.remove().forEach(message -> transport.send(connection, message));
        }
        if (queue != null && queue.isEmpty()) {
            heldBack.remove(connection);
        }
    }

    /** Returns the content that arrived last on a connection, and forgets it. */
    @Nullable
    List<byte[]> takeSnapshot(long connection) {
        return receivedSnapshots.remove(connection);
    }

    void sendToAll(PeerMessage message) {
        // Sending closes a connection for which too much waits.
        List.copyOf(open.values()).forEach(connection -> send(connection, message));
    }

    SortedSet<Integer> members() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(open.keySet()));
    }

    /** Closes a connection after sending the messages on it. */
    void close(long connection) {
        open.values().remove(connection);
        forget(connection);
        transport.close(connection);
    }

    private void forget(long connection) {
        heldBack.remove(connection);
        receivedSnapshots.remove(connection);
    }
}
