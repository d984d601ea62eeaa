package io.quorate.internal.client;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.lease.TicketNote;
import io.quorate.spi.OpenSession;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the list of sessions that operators see. It merges the sessions that the backend reports with the owners of
 * the given entries. A ticket (an entry in a lock queue) also supplies the owner name of its client.
 */
final class SessionListing {

    private SessionListing() {}

    /** Returns the known sessions with their entries, followed by other owners of entries. */
    static List<OpenSession> of(List<OpenSession> known, List<Entry> owned) {
        Map<SessionId, OpenSession> sessions = new LinkedHashMap<>();
        known.forEach(session -> sessions.put(session.id(), session));
        Map<SessionId, List<Key>> entries = new LinkedHashMap<>();
        for (Entry entry : owned) {
            SessionId id = entry.owner();
            if (id != null) {
                entries.computeIfAbsent(id, owner -> new ArrayList<>()).add(entry.key());
                sessions.merge(
                        id,
                        new OpenSession(id, ownerIn(entry), Optional.empty(), List.of()),
                        // The owner of the ticket is the client; a backend may know no more than its address.
                        (before, found) ->
                                new OpenSession(id, found.owner().or(before::owner), before.timeout(), List.of()));
            }
        }
        return sessions.values().stream()
                .map(session -> new OpenSession(
                        session.id(),
                        session.owner(),
                        session.timeout(),
                        entries.getOrDefault(session.id(), List.of())))
                .toList();
    }

    private static Optional<String> ownerIn(Entry entry) {
        Bytes value = entry.value();
        return value != null && TicketName.isReserved(entry.key().name())
                ? Optional.of(TicketNote.of(value).owner())
                : Optional.empty();
    }
}
