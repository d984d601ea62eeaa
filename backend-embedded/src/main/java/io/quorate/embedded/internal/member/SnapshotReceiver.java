package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.Phase;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.ZabPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Collects the chunks of a snapshot that the leader sends to this member because it lags too far, until the protocol
 * installs it. It also limits the heap for the snapshot, and for the messages that wait while the store replaces the
 * log.
 *
 * <p>Only the member's leader may send a snapshot, so there is at most one. If it is too large for the heap, the member
 * leaves the ensemble for a while and then tries again, because deletions on the other members make the snapshot
 * smaller. Confined to the member's thread.
 */
final class SnapshotReceiver {

    /** The time between two attempts to receive a snapshot that was too large. */
    static final int PAUSE_TICKS = 100;

    /** The heap of a chunk without its bytes. */
    private static final int CHUNK_BYTES = 24;

    private final Logger log;
    private final Member member;
    private final PeerLinks links;
    private final HeapBudget heap;

    private long connection = PeerLinks.NONE;
    private List<byte[]> chunks = new ArrayList<>();
    private long bytes;
    private boolean isComplete;

    /** The size of the messages that the protocol holds back while the store replaces or truncates the log. */
    private long heldBytes;

    private boolean isHolding;
    private int pause;
    private boolean isTooLarge;

    SnapshotReceiver(Logger log, Member member, PeerLinks links) {
        this.log = log;
        this.member = member;
        this.links = links;
        this.heap = member.settings.heap();
    }

    void onChunk(long from, byte[] chunk) {
        if (!accepts(from)) {
            return;
        }
        chunks.add(chunk);
        bytes += CHUNK_BYTES + chunk.length;
        if (bytes <= heap.receivedBytes()) {
            member.add(new Event.TransferProgress(links.memberAt(from)));
            return;
        }
        if (!isTooLarge) {
            isTooLarge = true;
            log.warn("{}", alert().orElseThrow());
        }
        clear();
        pause = PAUSE_TICKS;
        member.disconnect(from);
        member.reviewStandingAside();
    }

    void onEnd(long from) {
        isComplete |= accepts(from);
    }

    /** Returns whether this member waits for a snapshot on a connection, and otherwise closes the connection. */
    private boolean accepts(long from) {
        ZabPeer peer = member.peer();
        if (peer.role() != RoleName.FOLLOWING || peer.phase() != Phase.DISCOVERY || from != links.to(peer.leader())) {
            member.disconnect(from, "it sends a snapshot that this member does not wait for");
            return false;
        }
        if (from != connection || isComplete) {
            clear();
            connection = from;
        }
        return true;
    }

    /** Returns the complete content that has arrived on a connection, and forgets it. */
    @Nullable
    List<byte[]> take(long from) {
        List<byte[]> content = from == connection && isComplete ? chunks : null;
        clear();
        return content;
    }

    private void clear() {
        connection = PeerLinks.NONE;
        chunks = new ArrayList<>();
        bytes = 0;
        isComplete = false;
    }

    /** Notes whether the protocol holds the leader's messages back until the store has changed the log. */
    void setHolding(boolean holding) {
        isHolding = holding;
        heldBytes = 0;
    }

    /**
     * Counts a message of the protocol. If the disk is too slow, the member leaves, and gets the records again when the
     * store has settled.
     */
    void onMessage(long from, PeerMessage message) {
        if (isHolding && !message.isUrgent()) {
            heldBytes += message.weight();
            if (heldBytes > heap.receivedBytes()) {
                member.disconnect(from, "too many records wait until the disk has replaced the log");
            }
        }
    }

    boolean isPausing() {
        return pause > 0;
    }

    Optional<String> alert() {
        return isTooLarge
                ? Optional.of("member " + member.id() + " cannot join, since the leader's snapshot takes more than "
                        + (heap.receivedBytes() >> 20) + " MiB of its heap: restart it with a larger heap (-Xmx), or"
                        + " delete entries through another member")
                : Optional.empty();
    }

    void tick() {
        if (connection != PeerLinks.NONE && links.memberAt(connection) == 0) {
            clear();
        }
        isTooLarge &= !member.isServing();
        if (pause > 0 && --pause == 0) {
            member.reviewStandingAside();
        }
    }
}
