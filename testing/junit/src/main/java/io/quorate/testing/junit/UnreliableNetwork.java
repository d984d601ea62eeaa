package io.quorate.testing.junit;

import io.quorate.embedded.internal.transport.Network;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the members of one process. Each direction between two members can be cut and delayed.
 *
 * <p>Messages wait while their direction is cut, and arrive later, like repeated TCP packets. If one end has closed the
 * connection in the meantime, it then ends at the other one. No connection begins while one of its directions is cut.
 * Only the thread that runs the members may use it.
 */
final class UnreliableNetwork implements Network {

    /** The undelivered messages in one direction at which the sender closes the connection. */
    private static final int MAX_WAITING = 1 << 16;

    /** One direction between two members. */
    private record Direction(int from, int to) {}

    /** An event in transit to one run of a member. */
    private static final class Packet {
        final Endpoint to;
        final Transport.Arrival arrival;
        boolean due;

        Packet(Endpoint to, Transport.Arrival arrival, boolean due) {
            this.to = to;
            this.arrival = arrival;
            this.due = due;
        }
    }

    /** The queue and the faults of one direction. A packet waits for those before it, which preserves the order. */
    private final class Way {
        private final ArrayDeque<Packet> packets = new ArrayDeque<>();
        private int cuts;
        private Duration delay = Duration.ZERO;

        void take(Endpoint to, Transport.Arrival arrival) {
            Packet packet = new Packet(to, arrival, delay.isZero());
            packets.add(packet);
            if (!packet.due) {
                timer.accept(delay, () -> {
                    packet.due = true;
                    deliver();
                });
            }
            deliver();
        }

        /** Changes the delay. If it decreases, the messages in transit arrive at once. */
        void delay(Duration more) {
            delay = delay.plus(more);
            if (more.isNegative()) {
                packets.forEach(packet -> packet.due = true);
                deliver();
            }
        }

        void deliver() {
            while (cuts == 0 && !packets.isEmpty() && packets.element().due) {
                Packet next = packets.remove();
                next.to.arrived(next.arrival);
            }
        }
    }

    private final BiConsumer<Duration, Runnable> timer;
    private final TreeMap<Integer, Endpoint> endpoints = new TreeMap<>();
    private final Map<Direction, Way> ways = new HashMap<>();
    private long lastConnection;

    /** Creates a network without members. {@code timer} runs a task on the members' thread after a delay. */
    UnreliableNetwork(BiConsumer<Duration, Runnable> timer) {
        this.timer = timer;
    }

    /** Returns whether no direction is cut or delayed. */
    boolean isReliable() {
        return ways.values().stream().allMatch(way -> way.cuts == 0 && way.delay.isZero());
    }

    @Override
    public Transport endpoint(int member) {
        return new Endpoint(member);
    }

    private Way way(int from, int to) {
        return ways.computeIfAbsent(new Direction(from, to), direction -> new Way());
    }

    // ---- faults

    /** Cuts a direction until {@link #reconnect} has been called equally often. */
    void cut(int from, int to) {
        way(from, to).cuts++;
    }

    /** Reverts one {@link #cut}. */
    void reconnect(int from, int to) {
        Way way = way(from, to);
        way.cuts--;
        way.deliver();
    }

    /** Changes the delay of a direction by the given time. If it decreases, the messages in transit arrive at once. */
    void delay(int from, int to, Duration more) {
        way(from, to).delay(more);
    }

    private boolean isOpen(int one, int other) {
        return way(one, other).cuts == 0 && way(other, one).cuts == 0;
    }

    // ---- connections

    private void connectAll(Endpoint from) {
        for (Endpoint to : endpoints.values()) {
            if (to != from && isOpen(from.member, to.member) && !from.knows(to.member) && !to.knows(from.member)) {
                long connection = ++lastConnection;
                from.connections.put(connection, to);
                to.connections.put(connection, from);
                way(to.member, from.member).take(from, new Transport.Arrival.Connected(to.member, connection));
                way(from.member, to.member).take(to, new Transport.Arrival.Connected(from.member, connection));
            }
        }
    }

    private final class Endpoint implements Transport {

        private final int member;
        private final Map<Long, Endpoint> connections = new HashMap<>();
        private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
        private Runnable onArrival = () -> {};

        Endpoint(int member) {
            this.member = member;
        }

        private boolean knows(int other) {
            return connections.values().stream().anyMatch(end -> end.member == other);
        }

        @Override
        public void open(Runnable listener) {
            onArrival = listener;
            if (endpoints.putIfAbsent(member, this) != null) {
                throw new IllegalStateException("member " + member + " is already running");
            }
            connectAll(this);
        }

        /** Queues an event for the member. Drops it if this run of the member or the connection has ended. */
        void arrived(Arrival arrival) {
            if (endpoints.get(member) != this) {
                return;
            }
            if (arrival instanceof Arrival.Received received && !connections.containsKey(received.connection())) {
                return;
            }
            if (arrival instanceof Arrival.Disconnected down && connections.remove(down.connection()) == null) {
                return;
            }
            arrivals.add(arrival);
            onArrival.run();
        }

        @Override
        public @Nullable Arrival poll() {
            return arrivals.poll();
        }

        @Override
        public void send(long connection, PeerMessage message) {
            Endpoint to = connections.get(connection);
            if (to == null) {
                return;
            }
            Way way = way(member, to.member);
            if (to.arrivals.size() + way.packets.size() >= MAX_WAITING) {
                close(connection);
                arrivals.add(new Arrival.Disconnected(to.member, connection));
                onArrival.run();
            } else {
                way.take(to, new Arrival.Received(member, connection, message));
            }
        }

        @Override
        public void close(long connection) {
            Endpoint to = connections.remove(connection);
            if (to != null) {
                way(member, to.member).take(to, new Arrival.Disconnected(member, connection));
            }
        }

        @Override
        public void reconnect() {
            if (endpoints.get(member) == this) {
                connectAll(this);
            }
        }

        @Override
        public void shutdown() {
            if (endpoints.remove(member, this)) {
                for (long connection : connections.keySet().toArray(Long[]::new)) {
                    close(connection);
                }
                arrivals.clear();
            }
        }
    }
}
