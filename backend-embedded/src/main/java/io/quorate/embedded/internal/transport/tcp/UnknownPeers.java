package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.wire.Refusal;
import io.quorate.internal.EscapingLogger;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntPredicate;
import org.slf4j.Logger;

/**
 * The processes that have data of a cluster with this name, but that this member has refused for one reason: it does
 * not know them, or they have another identity. One entry for each id. Thread-safe.
 */
final class UnknownPeers {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);

    /** A member that was away learns of new members within so many silences. A notice expires after the same time. */
    private static final int SILENCES = 2;

    private record Notice(String sender, long first, long last) {}

    private final TcpSettings settings;

    /** The rest of a sentence whose subject is the sender. */
    private final String finding;

    private final Map<Integer, Notice> all = new ConcurrentSkipListMap<>();

    private UnknownPeers(TcpSettings settings, String finding) {
        this.settings = settings;
        this.finding = finding;
    }

    /** Returns the list of the processes that have other members than this one. */
    static UnknownPeers withOtherMembers(TcpSettings settings) {
        return new UnknownPeers(
                settings,
                "has data of a cluster with this name, but has other members than this one. If it was removed, stop it."
                        + " If it is a member, name all present members in this member's configuration. If both serve,"
                        + " there are TWO CLUSTERS: stop the wrong one, and move its directories away");
    }

    /** Returns the list of the processes that this member keeps refusing, because they have another identity. */
    static UnknownPeers withOtherIdentity(TcpSettings settings) {
        return new UnknownPeers(settings, Refusal.IDENTITY.what());
    }

    /** Stores a notice. {@code sender} describes the process for an operator. */
    synchronized void add(int member, String sender) {
        long now = settings.now();
        Notice before = all.get(member);
        Notice present = new Notice(sender, before != null && isRecent(before) ? before.first() : now, now);
        all.put(member, present);
        if (isLasting(present) && (before == null || !isLasting(before))) {
            log.warn("member {} warns: {}", settings.member(), explain(present));
        }
    }

    /** Returns a sender, however old its notice is. */
    Optional<String> anySender() {
        return all.values().stream().map(Notice::sender).findFirst();
    }

    /** Returns an alert if one of some members has sent notices for a while, and still does. */
    Optional<String> alert(IntPredicate members) {
        return all.entrySet().stream()
                .filter(each -> members.test(each.getKey()))
                .map(Map.Entry::getValue)
                .filter(notice -> isRecent(notice) && isLasting(notice))
                .findFirst()
                .map(this::explain);
    }

    private boolean isRecent(Notice notice) {
        return settings.now() - notice.last() < SILENCES * settings.silence().toNanos();
    }

    private boolean isLasting(Notice notice) {
        return notice.last() - notice.first() >= SILENCES * settings.silence().toNanos();
    }

    private String explain(Notice notice) {
        return notice.sender() + " " + finding;
    }
}
