package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.security.ClusterKey;
import io.quorate.embedded.internal.transport.security.PeerSecurity;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A member's port without a member. The test receives the messages when it needs them. */
public final class TcpNode implements AutoCloseable {

    static final UUID CLUSTER = new UUID(7, 9);
    static final Duration LIMIT = Duration.ofSeconds(60);

    final TcpNetwork network;
    final Transport transport;
    private final Semaphore signals = new Semaphore(0);
    private final List<Transport.Arrival> arrived = new ArrayList<>();

    TcpNode(int id, long incarnation, Map<Integer, PeerAddress> members, Duration silence) throws IOException {
        this(id, incarnation, members, silence, TransportThreads::plain);
    }

    TcpNode(int id, long incarnation, Map<Integer, PeerAddress> members, Duration silence, ThreadFactory factory)
            throws IOException {
        this(settings(id, incarnation, members, silence), factory);
    }

    TcpNode(TcpSettings settings, ThreadFactory factory) throws IOException {
        network = new TcpNetwork(settings, factory);
        int port = network.bind();
        assertThat(port).isPositive();
        transport = network.endpoint(settings.member());
        transport.open(signals::release);
    }

    static TcpSettings settings(int id, long incarnation, Map<Integer, PeerAddress> members, Duration silence) {
        return settings(id, incarnation, members, silence, LoopDriver.NONE);
    }

    static TcpSettings settings(
            int id, long incarnation, Map<Integer, PeerAddress> members, Duration silence, LoopDriver loopDriver) {
        return new TcpSettings(
                CLUSTER,
                id,
                incarnation,
                Objects.requireNonNull(members.get(id)),
                new AddressBook(members),
                PeerSecurity.sharedKey(key()),
                silence,
                () -> BootstrapStatus.NEW,
                new SplittableRandom(incarnation),
                System::nanoTime,
                loopDriver,
                4L << 30,
                (command, member, caller) -> command);
    }

    /** Returns settings with another clock and heap. */
    static TcpSettings with(TcpSettings settings, LongSupplier clock, long heapBytes) {
        return new TcpSettings(
                settings.cluster(),
                settings.member(),
                settings.incarnation(),
                settings.bind(),
                settings.members(),
                settings.security(),
                settings.silence(),
                settings.bootstrapStatus(),
                settings.random(),
                clock,
                settings.loopDriver(),
                heapBytes,
                settings.commands());
    }

    /** Returns a book with some members at addresses that no process uses. */
    public static AddressBook book(int... ids) {
        Map<Integer, PeerAddress> addresses = new TreeMap<>();
        for (int id : ids) {
            addresses.put(id, new PeerAddress("localhost", id));
        }
        return new AddressBook(addresses);
    }

    static ClusterKey key() {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) 5);
        return new ClusterKey(secret);
    }

    static Map<Integer, PeerAddress> addresses(String host, int members) throws IOException {
        Map<Integer, PeerAddress> addresses = new TreeMap<>();
        for (int port : FreePorts.find(InetAddress.getByName(host), members)) {
            addresses.put(addresses.size() + 1, new PeerAddress(host, port));
        }
        return addresses;
    }

    /** Returns all events so far. */
    List<Transport.Arrival> take() {
        transport.reconnect();
        for (Transport.Arrival next = transport.poll(); next != null; next = transport.poll()) {
            arrived.add(next);
        }
        return arrived;
    }

    /** Waits for the next event of a type, and removes it and all earlier ones. */
    <T extends Transport.Arrival> T awaitNext(Class<T> kind) {
        long limit = System.nanoTime() + LIMIT.toNanos();
        while (System.nanoTime() - limit < 0) {
            List<Transport.Arrival> all = take();
            for (int i = 0; i < all.size(); i++) {
                if (kind.isInstance(all.get(i))) {
                    T found = kind.cast(all.get(i));
                    all.subList(0, i + 1).clear();
                    return found;
                }
            }
            awaitArrival();
        }
        throw new AssertionError("no " + kind.getSimpleName() + " within " + LIMIT + " but " + arrived);
    }

    private void awaitArrival() {
        try {
            signals.tryAcquire(20, TimeUnit.MILLISECONDS);
            int further = signals.drainPermits();
            assertThat(further).isNotNegative();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", e);
        }
    }

    long awaitConnected() {
        return awaitNext(Transport.Arrival.Connected.class).connection();
    }

    PeerMessage awaitMessage() {
        return awaitNext(Transport.Arrival.Received.class).message();
    }

    @Override
    public void close() {
        end();
    }

    /** Closes the port. Idempotent. */
    void end() {
        transport.shutdown();
        network.close();
    }
}
