package io.quorate.testing.junit;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects members in virtual time. Messages arrive in order after a delay, or when their direction is open again.
 *
 * <p>No connection begins while one of its directions is closed. An open connection remains until one end closes it,
 * like a TCP connection.
 *
 * <p>Confined to the threads of the {@link VirtualClock}. Arrays are indexed by <i>position</i>, a member's id minus 1.
 */
final class VirtualNetwork {

    private static final long DIAL_NANOS = 5_000_000;

    private final VirtualClock clock;
    private final LongSupplier delayNanos;
    private final boolean[][] blocked;
    private final Channel[][] channels;
    private final @Nullable Endpoint[] endpoints;
    private long lastConnection;

    /** One direction between two members. */
    private static final class Channel {
        /** The packets in transit, the oldest first. Each delivery takes the oldest, which preserves their order. */
        final ArrayDeque<Packet> packets = new ArrayDeque<>();

        /** The number of deliveries that wait until the direction is open again. */
        int held;

        long lastArrival;
    }

    /** An event in transit to one run of a member. */
    private record Packet(Endpoint to, Transport.Arrival arrival) {}

    VirtualNetwork(VirtualClock clock, int members, LongSupplier delayNanos) {
        this.clock = clock;
        this.delayNanos = delayNanos;
        this.blocked = new boolean[members][members];
        this.channels = new Channel[members][members];
        this.endpoints = new Endpoint[members];
        for (Channel[] row : channels) {
            for (int i = 0; i < members; i++) {
                row[i] = new Channel();
            }
        }
    }

    Endpoint endpoint(int member) {
        return new Endpoint(member - 1);
    }

    /** Closes or opens a direction between two members, given their ids. */
    void block(int from, int to, boolean closed) {
        blocked[from - 1][to - 1] = closed;
        if (!closed) {
            Channel channel = channels[from - 1][to - 1];
            for (; channel.held > 0; channel.held--) {
                scheduleDelivery(from - 1, to - 1);
            }
        }
    }

    /** Returns whether all directions are open. */
    boolean isOpen() {
        for (boolean[] row : blocked) {
            for (boolean closed : row) {
                if (closed) {
                    return false;
                }
            }
        }
        return true;
    }

    private void transmit(int from, int to, Packet packet) {
        Channel channel = channels[from][to];
        channel.packets.add(packet);
        if (blocked[from][to]) {
            channel.held++;
        } else {
            scheduleDelivery(from, to);
        }
    }

    private void scheduleDelivery(int from, int to) {
        Channel channel = channels[from][to];
        long arrival = Math.max(channel.lastArrival, clock.nanos() + delayNanos.getAsLong());
        channel.lastArrival = arrival;
        clock.in(arrival - clock.nanos(), () -> {
            if (blocked[from][to]) {
                channel.held++;
            } else {
                Packet oldest = channel.packets.remove();
                oldest.to().arrive(oldest.arrival());
            }
        });
    }

    /**
     * Connects two members, unless one has stopped, a direction is closed, or one still has a connection to the other.
     */
    private void dial(Endpoint from, int other) {
        Endpoint to = endpoints[other];
        if (endpoints[from.position] != from
                || to == null
                || blocked[from.position][other]
                || blocked[other][from.position]
                || from.connections[other] != 0
                || to.connections[from.position] != 0) {
            return;
        }
        long connection = ++lastConnection;
        from.connections[other] = connection;
        to.connections[from.position] = connection;
        transmit(other, from.position, new Packet(from, new Transport.Arrival.Connected(other + 1, connection)));
        transmit(from.position, other, new Packet(to, new Transport.Arrival.Connected(from.position + 1, connection)));
    }

    /** The transport of a member for one run. */
    final class Endpoint implements Transport {

        private final int position;

        /** The connection to each other member, or 0. */
        private final long[] connections = new long[endpoints.length];

        private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
        private Runnable onArrival = () -> {};

        Endpoint(int position) {
            this.position = position;
        }

        @Override
        public void open(Runnable listener) {
            onArrival = listener;
            endpoints[position] = this;
            reconnect();
        }

        private void arrive(Arrival arrival) {
            if (endpoints[position] != this) {
                return;
            }
            if (arrival instanceof Arrival.Received received
                    && connections[received.member() - 1] != received.connection()) {
                return;
            }
            if (arrival instanceof Arrival.Disconnected down) {
                if (connections[down.member() - 1] != down.connection()) {
                    return;
                }
                connections[down.member() - 1] = 0;
            }
            arrivals.add(arrival);
            onArrival.run();
        }

        @Override
        public @Nullable Arrival poll() {
            return arrivals.poll();
        }

        private int other(long connection) {
            for (int other = 0; other < connections.length; other++) {
                if (connections[other] == connection) {
                    return other;
                }
            }
            return -1;
        }

        @Override
        public void send(long connection, PeerMessage message) {
            int other = other(connection);
            Endpoint to = other < 0 ? null : endpoints[other];
            if (to != null) {
                transmit(position, other, new Packet(to, new Arrival.Received(position + 1, connection, message)));
            }
        }

        @Override
        public void close(long connection) {
            int other = other(connection);
            if (other >= 0) {
                connections[other] = 0;
                hangUp(other, connection);
            }
        }

        private void hangUp(int other, long connection) {
            Endpoint to = endpoints[other];
            if (to != null) {
                transmit(position, other, new Packet(to, new Arrival.Disconnected(position + 1, connection)));
            }
        }

        @Override
        public void reconnect() {
            for (int other = 0; other < connections.length; other++) {
                int peer = other;
                if (other != position && connections[other] == 0) {
                    clock.in(DIAL_NANOS, () -> dial(this, peer));
                }
            }
        }

        @Override
        public void shutdown() {
            if (endpoints[position] == this) {
                for (int other = 0; other < connections.length; other++) {
                    if (connections[other] != 0) {
                        hangUp(other, connections[other]);
                    }
                }
                endpoints[position] = null;
                arrivals.clear();
            }
        }
    }
}
