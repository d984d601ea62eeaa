package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.backup.Doubt;
import io.quorate.internal.client.PlaceSurvey;
import io.quorate.recipe.AuditLog;
import io.quorate.spi.Generation;
import io.quorate.spi.Place;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds out whether a namespace or a backup has data, and of which recipes. Call {@link #add} for each persistent
 * entry, then {@link #complete}, and then read the results. Not thread-safe. Parents, unused queues, generations, audit
 * logs and <i>marks of use</i>, which record that an application has taken a ticket, are no data.
 */
final class Inventory {

    private static final int MAX_NAMES = 10_000;

    /** The entries without a value, which count as data only if they turn out to have no children. */
    private final NavigableSet<Key> withoutValue = new TreeSet<>();

    private final Set<Key> parents = new HashSet<>();

    /** The first keys that name a recipe with data, such as {@code /config/prices}, or a tree of other entries. */
    private final NavigableSet<Key> names = new TreeSet<>();

    private long entries;

    /** The number of entries that are {@linkplain #isBookkeeping bookkeeping}. */
    long bookkeeping;

    /** The namespaces in which an application has taken a ticket. */
    final Set<Key> marked = new TreeSet<>();

    /** The namespaces below this one that refuse clients. */
    final SortedMap<Key, Generation> closed = new TreeMap<>();

    /** Returns whether a key belongs to a generation, an audit log or a mark of use. */
    static boolean isBookkeeping(Key key) {
        return AuditLog.contains(key)
                || key.segments().contains(Generation.KEY.name())
                || key.name().equals(Place.USED.name())
                || key.segments().contains(Place.COMMANDS.name());
    }

    void add(Entry entry) {
        Key key = entry.key();
        Key parent = key.parent().orElseThrow();
        parents.add(parent);
        if (key.name().equals(Generation.KEY.name())) {
            Generation.parse(entry.value())
                    .filter(found -> found.state() != Generation.State.ACTIVE)
                    .ifPresent(found -> closed.put(parent, found));
        }
        if (key.name().equals(Place.USED.name())) {
            marked.add(parent);
        }
        if (isBookkeeping(key)) {
            bookkeeping++;
            return;
        }
        // An empty entry named "quorate" is no data: the ZooKeeper adapter keeps its own nodes below it.
        if (entry.optionalValue().map(Bytes::size).orElse(0) > 0) {
            count(key);
        } else if (!key.name().equals("quorate") && !isQueue(key)) {
            withoutValue.add(key);
        }
    }

    private boolean isQueue(Key key) {
        Key namespace = namespaceOf(key);
        Key own = namespace.isRoot()
                ? key
                : Key.of(key.toString().substring(namespace.toString().length()));
        return RecipeEntries.isAmongQueues(own);
    }

    /** Counts the entries without a value that have turned out to be no parents. Called after the last entry. */
    Inventory complete() {
        withoutValue.stream().filter(key -> !parents.contains(key)).forEach(this::count);
        withoutValue.clear();
        parents.clear();
        return this;
    }

    private void count(Key key) {
        entries++;
        int root = indexOfRecipe(key);
        // Jobs and semaphores have one more level above their names.
        boolean isDeep = root >= 0
                && Set.of("jobs", "semaphores").contains(key.segments().get(root));
        names.add(prefix(key, root + (isDeep ? 3 : 2)));
        if (names.size() > MAX_NAMES) {
            names.pollLast();
        }
    }

    /** Returns the index of the first segment that is the root of a recipe, such as {@code config}; -1 if none is. */
    private static int indexOfRecipe(Key key) {
        List<String> segments = key.segments();
        return IntStream.range(0, segments.size())
                .filter(i -> PlaceSurvey.ROOTS.contains(segments.get(i)))
                .findFirst()
                .orElse(-1);
    }

    /** Returns the part of a key above the root of its recipe; the root key if it belongs to no recipe. */
    static Key namespaceOf(Key key) {
        return prefix(key, Math.max(0, indexOfRecipe(key)));
    }

    private static Key prefix(Key key, int length) {
        List<String> segments = key.segments();
        return Key.of("/" + String.join("/", segments.subList(0, Math.min(length, segments.size()))));
    }

    /** Returns the number of entries that are data. */
    long entries() {
        return entries;
    }

    /** Returns the namespace of each recipe with data, and the marked ones. */
    Stream<Key> namespaces() {
        return Stream.concat(names.stream().map(Inventory::namespaceOf), marked.stream())
                .distinct();
    }

    /** Returns an example from a namespace that has no name in common with other data, if there is one. */
    Optional<Key> foreignTo(Inventory other) {
        Set<Key> related = names.stream()
                .filter(other.names::contains)
                .map(Inventory::namespaceOf)
                .collect(Collectors.toSet());
        return names.stream()
                .filter(name -> !related.contains(namespaceOf(name)))
                .findFirst();
    }

    /**
     * Ends the command if a namespace below this one has outdated or incomplete data, unless the operator allows that.
     */
    void checkParts(String whole, Questions questions) {
        if (closed.isEmpty()) {
            return;
        }
        boolean isAll = Stream.concat(names.stream(), marked.stream())
                .allMatch(name -> closed.keySet().stream().anyMatch(name::startsWith));
        String parts = closed.entrySet().stream()
                .map(part -> part.getKey()
                        + (part.getValue().state() == Generation.State.RESTORING
                                ? " is being restored"
                                : " has moved to " + part.getValue().location()))
                .collect(Collectors.joining(", and "));
        questions.raise(
                isAll ? Doubt.OUTDATED_SOURCE : Doubt.CLOSED_PART,
                "in " + whole + ", the namespace " + parts + ", so its entries here are not current");
    }
}
