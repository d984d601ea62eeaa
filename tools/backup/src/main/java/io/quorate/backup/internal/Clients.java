package io.quorate.backup.internal;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.internal.Printable;
import io.quorate.spi.Session;
import io.quorate.spi.SurveySupport;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The live clients of a namespace, with their names. The caller's own client, and the sessions of backups, restores and
 * moves, do not count. ZooKeeper knows no names, so there the sessions of other such commands do.
 *
 * @param inside those that are known to use the namespace, or one below it
 * @param nearby the other clients of the backend, whose namespaces it does not know
 * @param byPath those that have the whole namespace as the path of their ZooKeeper URI
 */
record Clients(Map<SessionId, String> inside, Map<SessionId, String> nearby, Set<SessionId> byPath) {

    private static final int SHOWN = 5;
    private static final Pattern SLOT = Pattern.compile("[0-9a-f]{16}-0");

    static Clients of(OpenNamespace namespace, Survey survey) throws InterruptedException {
        Map<SessionId, String> known = new LinkedHashMap<>();
        Set<SessionId> byPath = new HashSet<>();
        Session session = namespace.session;
        boolean isTop = session.options().namespace().isRoot();
        Optional<SurveySupport> tree = session.unwrap(SurveySupport.class);
        if (tree.isPresent()) {
            List<SessionId> samePath = namespace.await("listing the sessions", tree.get()::sessions);
            byPath.addAll(isTop ? samePath : withPath(namespace, tree.get()));
            Stream.concat(samePath.stream(), byPath.stream()).forEach(id -> known.put(id, "session " + id));
        }
        namespace.sessions().forEach(open -> known.put(open.id(), open.owner().orElse("session " + open.id())));
        known.putAll(survey.ticketOwners);
        survey.owners.forEach(id -> known.putIfAbsent(id, "session " + id));
        known.keySet().removeIf(namespace::isOwn);
        known.values().removeIf(name -> name.startsWith(OpenNamespace.OWNER_PREFIX));
        byPath.retainAll(known.keySet());

        Clients clients = new Clients(new LinkedHashMap<>(), new LinkedHashMap<>(), byPath);
        known.forEach((id, name) -> (isTop || byPath.contains(id) || survey.owners.contains(id)
                        ? clients.inside
                        : clients.nearby)
                .put(id, name));
        return clients;
    }

    private static List<SessionId> withPath(OpenNamespace namespace, SurveySupport tree) throws InterruptedException {
        Key slots = namespace.session.location().resolve("quorate/sessions");
        return namespace.await("listing the sessions", () -> tree.children(slots)).stream()
                .map(Key::name)
                .filter(SLOT.asMatchPredicate())
                .map(name -> new SessionId(Long.parseUnsignedLong(name, 0, 16, 16)))
                .toList();
    }

    /** Names some clients for a message. */
    static String list(Map<SessionId, String> clients) {
        return Printable.printable(clients.values().stream().limit(SHOWN).collect(Collectors.joining(", ")))
                + (clients.size() > SHOWN ? " and " + (clients.size() - SHOWN) + " more" : "");
    }
}
