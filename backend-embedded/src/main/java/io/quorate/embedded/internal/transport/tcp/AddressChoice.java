package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.PeerAddress;
import java.util.List;

/**
 * Chooses between the recorded and the configured address of a member. It prefers the one that worked last, and tries
 * the other one rarely, because an attempt at a machine that is gone takes long. Confined to the thread that connects
 * to the member.
 */
final class AddressChoice {

    private final TcpSettings settings;
    private final int member;
    private List<PeerAddress> candidates = List.of();
    private int preferred;
    private long since;

    AddressChoice(TcpSettings settings, int member) {
        this.settings = settings;
        this.member = member;
    }

    /** Returns the address for the next attempt. */
    PeerAddress next() {
        List<PeerAddress> present = settings.members().candidates(member);
        if (!present.equals(candidates)) {
            candidates = present;
            preferred = 0;
            since = settings.now();
        }
        if (settings.now() - since < settings.silence().toNanos()) {
            return candidates.get(preferred);
        }
        // The attempt itself may take this long, and the preferred address must get its turn afterwards.
        since = settings.now() + settings.silence().toNanos();
        return candidates.get((preferred + 1) % candidates.size());
    }

    boolean isPreferred(PeerAddress address) {
        return candidates.get(preferred).equals(address);
    }

    void connectedAt(PeerAddress address) {
        preferred = candidates.indexOf(address);
    }

    void connectionEnded() {
        since = settings.now();
    }
}
