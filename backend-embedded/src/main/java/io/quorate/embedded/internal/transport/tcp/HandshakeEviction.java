package io.quorate.embedded.internal.transport.tcp;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Decides which unauthenticated connections make room for a new one, so that one address cannot push out the others.
 */
public final class HandshakeEviction {

    /** The number of connections that an honest machine may well open at once. */
    private static final int FEW = 4;

    /** The parts of an IPv6 address that count, because one customer usually owns the rest. */
    private static final int IPV6_PARTS = 4;

    private HandshakeEviction() {}

    /** Returns the common prefix of all addresses of one customer, given an address in its long form. */
    public static String origin(String address) {
        int end = -1;
        for (int part = 0; part < IPV6_PARTS; part++) {
            end = address.indexOf(':', end + 1);
        }
        return end < 0 ? address : address.substring(0, end);
    }

    /**
     * Returns the connections of the origin that has most, in their order. Returns all if each origin has only a few.
     */
    public static <C> List<C> suspects(List<C> connections, Function<C, String> origin) {
        Map<String, Integer> counts = new HashMap<>();
        String crowded = "";
        int most = FEW;
        for (C connection : connections) {
            int count = counts.merge(origin.apply(connection), 1, Integer::sum);
            if (count > most) {
                most = count;
                crowded = origin.apply(connection);
            }
        }
        String worst = crowded;
        return most == FEW
                ? connections
                : connections.stream()
                        .filter(connection -> origin.apply(connection).equals(worst))
                        .toList();
    }
}
