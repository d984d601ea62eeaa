package io.quorate.internal.client;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.recipe.AuditLog;
import io.quorate.spi.Backend;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SurveySupport;
import io.quorate.spi.kit.Blocking;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds out which namespaces of a backend are used, so that a tool can detect a mistyped one. The result is a
 * {@link Place}; the <i>location</i> is the absolute key of the session's own namespace. It lists a bounded number of
 * keys, level by level, and writes nothing. One thread at a time processes the results.
 */
public final class PlaceSurvey {

    private static final int MAX_LISTINGS = 256;
    private static final int MAX_DEPTH = 4;

    /** The root of a recipe, and also a usual parent of namespaces. */
    private static final String SERVICES = "services";

    /** The ZooKeeper adapter's node. Every session creates it, also one with a mistyped URI. */
    private static final String ADAPTER = "quorate";

    /** The first segments of the keys of all recipes. */
    public static final Set<String> ROOTS = Set.of(
            "atomic-longs",
            "atomic-values",
            "barriers",
            "breakers",
            "config",
            "config-revisions",
            "config-status",
            "groups",
            "id-floors",
            "ids",
            "jobs",
            "latches",
            "leaders",
            "locks",
            "read-write-locks",
            "semaphores",
            "shards",
            "tasks",
            Place.USED.name(),
            Place.COMMANDS.name(),
            AuditLog.ROOT.name(),
            Generation.KEY.name());

    /** The roots that {@code quorate lock} and {@code quorate lead} create. */
    private static final Set<String> OF_COMMANDS = Set.of("locks", "leaders", Place.COMMANDS.name());

    private final SurveySupport tree;
    private final Key location;
    private final Map<Key, List<Key>> listed = new HashMap<>();

    private PlaceSurvey(SurveySupport tree, Key location) {
        this.tree = tree;
        this.location = location;
    }

    /** Surveys the place of a session, in any generation. It may open a second session for a moment. */
    public static CompletableFuture<Place> of(Backend backend, Session session) {
        Optional<SurveySupport> support = session.unwrap(SurveySupport.class);
        if (support.isPresent()) {
            return new PlaceSurvey(support.get(), session.location()).run(backend, session);
        }
        Key namespace = session.options().namespace();
        if (namespace.isRoot()) {
            return new PlaceSurvey(new FromRoot(backend, session), namespace).run(backend, session);
        }
        return backend.open(session.options().toBuilder().namespace(Key.ROOT).build())
                .thenCompose(root -> {
                    CompletableFuture<Place> place =
                            new PlaceSurvey(new FromRoot(backend, root), namespace).run(backend, session);
                    return place.handle((found, failure) -> true)
                            .thenCompose(done -> root.closeAsync())
                            .thenCompose(closed -> place);
                })
                // If the caller could cancel the stage above, nothing would close the second session.
                .copy();
    }

    /** Reads through a session without a namespace. */
    private record FromRoot(Backend backend, Session root) implements SurveySupport {

        @Override
        public CompletableFuture<List<Key>> children(Key parent) {
            return root.list(parent, Listing.Content.KEYS, Read.SYNCED).thenApply(Listing::keys);
        }

        @Override
        public CompletableFuture<List<SessionId>> sessions() {
            return backend.sessions()
                    .thenApply(all -> all.stream()
                            .map(OpenSession::id)
                            .filter(id -> !id.equals(root.id()))
                            .toList());
        }
    }

    private CompletableFuture<Place> run(Backend backend, Session session) {
        String name = Place.nameOf(backend, session.options().namespace());
        return list(Stream.of(location, location.parent().orElse(Key.ROOT), Key.ROOT), 0)
                .thenCompose(done -> tree.sessions())
                .thenApply(ids -> place(name, (int)
                        ids.stream().filter(id -> !id.equals(session.id())).count()));
    }

    private CompletableFuture<Void> list(Stream<Key> candidates, int depth) {
        List<Key> level = candidates
                .distinct()
                .filter(key -> !listed.containsKey(key))
                .limit(MAX_LISTINGS - listed.size())
                .toList();
        if (level.isEmpty() || depth > MAX_DEPTH) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<List<Key>>> listings =
                level.stream().map(tree::children).toList();
        return CompletableFuture.allOf(listings.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    for (int i = 0; i < level.size(); i++) {
                        listed.put(level.get(i), Blocking.join(listings.get(i)));
                    }
                    return list(
                            level.stream()
                                    .flatMap(this::children)
                                    .filter(key -> !ROOTS.contains(key.name())
                                            && !key.name().equals(ADAPTER)),
                            depth + 1);
                });
    }

    private Stream<Key> children(Key key) {
        return listed.getOrDefault(key, List.of()).stream();
    }

    private Place place(String name, int otherSessions) {
        SortedSet<Key> used = new TreeSet<>();
        // Children come before their parents.
        for (Key key : new TreeSet<>(listed.keySet()).descendingSet()) {
            if (children(key).anyMatch(child -> showsUse(key, child, used, otherSessions))) {
                used.add(key);
            }
        }
        boolean isUsed = used.remove(location);
        List<String> roots = children(location)
                // With 0 other sessions, the adapter's node does not count.
                .filter(child -> showsUse(location, child, used, 0))
                .map(Key::name)
                .toList();
        boolean hasOnlyCommands = roots.contains(Place.COMMANDS.name()) && OF_COMMANDS.containsAll(roots);
        return new Place(name, location, isUsed, hasOnlyCommands, List.copyOf(used), otherSessions);
    }

    /**
     * Returns whether a child is evidence that its parent is a namespace in use. A name such as {@code services} may be
     * a recipe's root or the parent of other namespaces, so it counts only if no used namespace lies below it.
     */
    private boolean showsUse(Key namespace, Key child, Set<Key> used, int otherSessions) {
        if (child.name().equals(AuditLog.ROOT.name()) || child.name().equals(Generation.KEY.name())) {
            // A command with a mistyped namespace leaves them, too.
            return false;
        }
        boolean isOwn = namespace.equals(location);
        if (child.name().equals(Place.USED.name())) {
            return true;
        }
        if (ROOTS.contains(child.name())) {
            // Elsewhere the name may be part of a namespace: /services/jobs, or the path to the own location.
            return isOwn || !(namespace.name().equals(SERVICES) || location.startsWith(child));
        }
        if (child.name().equals(SERVICES)) {
            return used.stream().noneMatch(other -> other.startsWith(child));
        }
        // A child with any other name counts only in the own namespace. This session may have created the adapter's
        // node, so that counts there only with other sessions, and never above the own location.
        boolean isSign =
                child.name().equals(ADAPTER) ? (isOwn ? otherSessions > 0 : !location.startsWith(namespace)) : isOwn;
        return isSign && used.stream().noneMatch(other -> other.startsWith(namespace));
    }
}
