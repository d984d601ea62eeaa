package io.quorate.embedded;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Describes members that all have the same settings, such as the pods of a StatefulSet. The id of a member is its
 * ordinal plus one.
 *
 * @param text an address with {@value #ORDINAL} in it
 * @param voters the number of members that begin the cluster. All further ones become observers by themselves
 * @param sharedIdentity the name in the certificates of all members; by default each has its host
 * @param observerTimeout the absence after which the leader removes an observer
 */
record MemberAddressPattern(String text, int voters, Optional<String> sharedIdentity, Duration observerTimeout) {

    static final String ORDINAL = "{ordinal}";

    /** Returns the address of a member, or throws an {@link IllegalArgumentException} if it has none. */
    PeerAddress addressOf(int id) {
        return PeerAddress.parse(text.replace(ORDINAL, Integer.toString(id - 1)));
    }

    String identityOf(int id) {
        return sharedIdentity.orElseGet(() -> addressOf(id).host());
    }

    /** Returns the addresses of all possible observers. */
    Map<Integer, PeerAddress> observers() {
        Map<Integer, PeerAddress> all = new TreeMap<>();
        try {
            for (int id = voters + 1; id <= ZabConfig.MAX_MEMBERS; id++) {
                all.put(id, addressOf(id));
            }
        } catch (IllegalArgumentException e) {
            // The ordinal is a part of the port, and the further ports would be too large.
        }
        return all;
    }

    /** Returns the id of the member whose address has the same first label as a host name. */
    OptionalInt idOf(String hostName) {
        String label = firstLabel(text);
        return IntStream.rangeClosed(1, ZabConfig.MAX_MEMBERS)
                .filter(id -> label.contains(ORDINAL)
                        && label.replace(ORDINAL, Integer.toString(id - 1)).equalsIgnoreCase(firstLabel(hostName)))
                .findFirst();
    }

    /** Returns the name of the StatefulSet, if the addresses are those of its pods. */
    Optional<String> name() {
        return Optional.of(firstLabel(text))
                .filter(label -> label.endsWith("-" + ORDINAL))
                .map(label -> label.replace("-" + ORDINAL, ""));
    }

    private static String firstLabel(String address) {
        return address.split("[.:]", 2)[0];
    }
}
