package io.quorate.barrier;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.lease.TicketNote;
import io.quorate.spi.TicketName;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a restarted process from counting as two parties of a barrier while the ticket (queue entry) of its old session
 * still exists.
 *
 * <p>Two tickets with the same owner name and different sessions may also belong to two living processes. So the
 * earlier ticket is not removed. The other parties add a field to it, which its party removes as a <i>sign of life</i>,
 * and no round begins with it before it has answered or its session has ended. The label of a ticket contains hashes of
 * the name and the session, so that a party without a namesake reads no values. Default names are compared without the
 * parts that a restart changes.
 */
final class Namesakes {

    /** Another party adds this {@linkplain TicketNote field} to a ticket. Its party answers by removing the field. */
    private static final String ASKED = "asked";

    private static final Pattern HASHES = Pattern.compile(".*n(\\p{XDigit}{5})(\\p{XDigit}{5})");

    private Namesakes() {}

    /** Returns the end of the label of a client's tickets, 11 characters. */
    static String labelSuffix(Bytes ownerName, SessionId session) {
        String name = OwnerNames.withoutHostAndProcess(ownerName.utf8());
        return "n" + hash(name.hashCode()) + hash(session.value());
    }

    /** Returns five hexadecimal digits by Fibonacci hashing. All clients of a barrier must compute the same. */
    private static String hash(long value) {
        return HexFormat.of().toHexDigits(value * 0x9E3779B97F4A7C15L).substring(0, 5);
    }

    /** Returns whether two of the tickets may have the same owner name and different sessions. */
    static boolean areAmong(List<Key> tickets) {
        Map<String, String> sessions = new HashMap<>();
        for (Key ticket : tickets) {
            Matcher hashes = HASHES.matcher(
                    TicketName.parse(ticket.name()).map(TicketName::label).orElse(""));
            if (hashes.matches()
                    && !sessions.computeIfAbsent(hashes.group(1), name -> hashes.group(2))
                            .equals(hashes.group(2))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the candidates that have given no sign of life since one of the tickets has arrived under their name. */
    static List<Entry> doubtful(List<Entry> candidates, List<Entry> tickets) {
        if (!areAmong(tickets.stream().map(Entry::key).toList())) {
            return List.of();
        }
        return candidates.stream()
                .filter(earlier -> tickets.stream().anyMatch(later -> maySucceed(later, earlier)))
                .toList();
    }

    private static boolean maySucceed(Entry later, Entry earlier) {
        long lastSign = isAsked(earlier) ? earlier.createRevision() : earlier.modRevision();
        return later.createRevision() > lastSign
                && !Objects.equals(later.owner(), earlier.owner())
                && OwnerNames.withoutHostAndProcess(owner(later))
                        .equals(OwnerNames.withoutHostAndProcess(owner(earlier)));
    }

    private static String owner(Entry ticket) {
        return TicketNote.of(ticket.value()).owner();
    }

    static boolean isAsked(Entry ticket) {
        return TicketNote.of(ticket.value()).field(ASKED).isPresent();
    }

    /** Returns the commit that asks parties for a sign of life; empty if all of them have been asked. */
    static Optional<Commit> question(List<Entry> doubtful) {
        List<Entry> unasked =
                doubtful.stream().filter(ticket -> !isAsked(ticket)).toList();
        Commit.Builder commit = Commit.builder();
        unasked.forEach(ticket -> commit.update(
                ticket, TicketNote.ownedBy(owner(ticket)).with(ASKED, "true").toBytes()));
        return unasked.isEmpty() ? Optional.empty() : Optional.of(commit.build());
    }
}
