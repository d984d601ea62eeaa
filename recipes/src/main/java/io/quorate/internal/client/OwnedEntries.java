package io.quorate.internal.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds the session-owned entries of a namespace. A backend reports the owner of an entry only together with its value,
 * so the search skips the subtrees in which recipes keep lasting values. The other subtrees may be read at slightly
 * different moments.
 */
final class OwnedEntries {

    private static final Key TASKS = Key.of("/tasks");

    private static final Set<Key> LASTING = Set.of(
            Key.of("/config-revisions"),
            Key.of("/latches"),
            RecipeRoots.ATOMIC_VALUES,
            RecipeRoots.ATOMIC_LONGS,
            AuditLog.ROOT);

    /** A key with more children is read with one request, and not with some for each child. */
    private static final int MAX_CHILDREN = 64;

    private OwnedEntries() {}

    /** Reads the entries, ordered by key. */
    static CompletableFuture<List<Entry>> read(Session session) {
        return search(session, Key.ROOT)
                .thenApply(owned ->
                        owned.stream().sorted(Comparator.comparing(Entry::key)).toList());
    }

    private static CompletableFuture<List<Entry>> search(Session session, Key key) {
        if (LASTING.contains(key) || isPayloads(key)) {
            return completedFuture(List.of());
        }
        if (!key.isRoot() && !leadsToPayloads(key)) {
            return readWhole(session, key);
        }
        return RecipeKeys.list(session, key, Read.SYNCED).thenCompose(listing -> {
            // A key without children may itself be owned.
            if (listing.keys().isEmpty() || listing.keys().size() > MAX_CHILDREN) {
                return readWhole(session, key);
            }
            CompletableFuture<List<Entry>> all = completedFuture(List.of());
            for (Key child : listing.keys()) {
                all = all.thenCombine(
                        search(session, child),
                        (some, more) ->
                                Stream.concat(some.stream(), more.stream()).toList());
            }
            return all;
        });
    }

    private static CompletableFuture<List<Entry>> readWhole(Session session, Key key) {
        return session.snapshot(key)
                .thenApply(snapshot -> snapshot.entries().stream()
                        .filter(Entry::isSessionOwned)
                        .toList());
    }

    /** Returns whether a key is the root of a task queue, or lies above such roots. */
    private static boolean leadsToPayloads(Key key) {
        Key parent = key.parent().orElse(Key.ROOT);
        return key.equals(TASKS) || parent.equals(TASKS) || (key.startsWith(TASKS) && RecipeKeys.isAboveNames(parent));
    }

    private static boolean isPayloads(Key key) {
        return key.startsWith(TASKS) && !leadsToPayloads(key) && key.name().equals("payloads");
    }
}
