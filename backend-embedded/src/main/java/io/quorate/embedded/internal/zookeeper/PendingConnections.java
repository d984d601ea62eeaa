package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.transport.tcp.HandshakeEviction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tracks the connections to the ZooKeeper port that have sent no request yet, and limits their age and number.
 * {@link MemberClients} closes the ones that this class returns. Confined to the ensemble's loop.
 *
 * <p>With TLS, each of them may cost a signature, and only a client with a trusted certificate gets as far as a
 * request. So an address is refused for a while if many of its connections send something but end without a request.
 *
 * @param <C> a connection
 */
final class PendingConnections<C> {

    /**
     * The limits of a port.
     *
     * @param silence the time until the first request
     * @param connections the number of pending connections; if there are more, one of the address with the most leaves
     * @param failures the count of failed connections at which an address is refused; each sweep forgives half as many
     */
    record Limits(Duration silence, int connections, int failures) {

        LimitLog.Reached ofSilence() {
            return new LimitLog.Reached(
                    silence.toSeconds(), "seconds until the first request", "check what connects from there");
        }

        LimitLog.Reached ofConnections() {
            return new LimitLog.Reached(connections, "handshakes at a time", "the client can connect again");
        }

        LimitLog.Reached ofFailures() {
            return new LimitLog.Reached(
                    failures, "failed handshakes of one address", "check the certificates of its clients");
        }
    }

    /** Only processes of the same machine connect. Thousands may come at once. */
    static final Limits LOOPBACK = new Limits(Duration.ofMinutes(1), Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** Returns the limits of a port with TLS. Strangers may take a quarter of its memory. */
    static Limits withTls(long memoryBytes) {
        return new Limits(Duration.ofSeconds(10), (int) Math.min(500, memoryBytes / 4 / TlsChannel.HEAP_BYTES), 200);
    }

    /** How often to call {@link #expire}. */
    static final Duration SWEEP = Duration.ofSeconds(1);

    private record Arrival(String origin, long nanos) {}

    private final Limits limits;
    private final Predicate<C> isSilent;
    private final Map<C, Arrival> arrivals = new LinkedHashMap<>();
    private final Map<String, Integer> failures = new HashMap<>();

    /** Creates an empty set. {@code isSilent} returns whether a connection has sent no byte yet. */
    PendingConnections(Limits limits, Predicate<C> isSilent) {
        this.limits = limits;
        this.isSilent = isSilent;
    }

    Limits limits() {
        return limits;
    }

    /** Returns whether an address may connect. */
    boolean admits(String address) {
        return failures.getOrDefault(HandshakeEviction.origin(address), 0) < limits.failures();
    }

    /** Adds a connection, and returns the one that has to end for it, if any. */
    Optional<C> add(C connection, String address, long now) {
        arrivals.put(connection, new Arrival(HandshakeEviction.origin(address), now));
        if (arrivals.size() <= limits.connections()) {
            return Optional.empty();
        }
        List<Map.Entry<C, Arrival>> suspects = HandshakeEviction.suspects(
                List.copyOf(arrivals.entrySet()), each -> each.getValue().origin());
        // Prefer a silent one, but only from the older half: the others may not have had time to send anything.
        C leaving = suspects.subList(0, suspects.size() / 2).stream()
                .map(Map.Entry::getKey)
                .filter(isSilent)
                .findFirst()
                .orElse(suspects.get(0).getKey());
        // It leaves without a failure: thousands of honest clients of one machine may come at once.
        arrivals.remove(leaving);
        return Optional.of(leaving);
    }

    /** Removes a connection that has sent a request. */
    void greet(C connection) {
        arrivals.remove(connection);
    }

    /** Removes a connection that has ended. */
    void remove(C connection) {
        Arrival arrival = arrivals.remove(connection);
        if (arrival != null && limits.failures() < Integer.MAX_VALUE && !isSilent.test(connection)) {
            failures.merge(arrival.origin(), 1, Integer::sum);
        }
    }

    /** Removes all connections, which end for another reason. */
    void clear() {
        arrivals.clear();
    }

    /** Returns the connections whose time is over. */
    List<C> expire(long now) {
        failures.replaceAll((origin, count) -> count - limits.failures() / 2);
        failures.values().removeIf(count -> count <= 0);
        List<C> late = new ArrayList<>();
        Iterator<Map.Entry<C, Arrival>> oldest = arrivals.entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<C, Arrival> next = oldest.next();
            if (now - next.getValue().nanos() <= limits.silence().toNanos()) {
                break;
            }
            late.add(next.getKey());
        }
        return late;
    }

    /** Returns whether there is nothing to {@linkplain #expire expire}. */
    boolean isEmpty() {
        return arrivals.isEmpty() && failures.isEmpty();
    }
}
