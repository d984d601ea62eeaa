package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import io.quorate.internal.SimilarNames;
import java.util.List;
import java.util.Optional;

/**
 * The backend and the namespace in which a client acts, and whether applications use them. Tools check it to find a
 * mistyped namespace.
 *
 * <p>A backend removes the queues of free locks, and does not know the namespace of a session. An active namespace
 * could therefore look empty, so clients create the entry {@link #USED}. An idle application without a namespace may
 * show in {@code otherSessions} alone.
 *
 * @param name the address and the namespace, for people and without secrets
 * @param namespace the namespace from the root of the backend. On ZooKeeper it includes the path of the URI
 * @param isUsed whether the namespace has entries or tickets, apart from its generation, its audit log and those of
 *     namespaces below it
 * @param hasOnlyCommands whether {@code quorate lock} or {@code lead} has used the namespace, and no application is
 *     known to
 * @param otherNamespaces the other used namespaces, sorted and from the root of the backend. The search is bounded, and
 *     may miss some in a large or deep tree
 * @param otherSessions the number of other sessions, in any namespace. On ZooKeeper, only those with the same path in
 *     their URI count
 */
@ForAuthors
public record Place(
        String name,
        Key namespace,
        boolean isUsed,
        boolean hasOnlyCommands,
        List<Key> otherNamespaces,
        int otherSessions) {

    /** The entry that shows that an application has taken a ticket in a namespace other than the root. */
    public static final Key USED = Key.of("/~used");

    /** Has a child for each name that {@code quorate lock} or {@code quorate lead} has accepted in a namespace. */
    public static final Key COMMANDS = Key.of("/~commands");

    private static final int SHOWN = 8;

    /** Escapes foreign text in the name, and copies the list. */
    public Place {
        name = Printable.printable(name);
        otherNamespaces = List.copyOf(otherNamespaces);
    }

    /** Returns the {@link #name} of a client's namespace. It needs no connection. */
    public static String nameOf(Backend backend, Key namespace) {
        // Operators know ZooKeeper's own namespace as the path of the URI.
        String address = backend.address().replaceFirst("\\?namespace=(/$)?", "");
        return Printable.printable(
                (address.isEmpty() ? "a backend without an address" : address) + ", namespace " + namespace);
    }

    /** Returns the other namespaces below this one. */
    public List<Key> namespacesBelow() {
        return otherNamespaces.stream()
                .filter(other -> other.startsWith(namespace))
                .toList();
    }

    /**
     * Returns why the place looks wrong, such as {@code nothing is in /order; this backend has /orders}. Empty if it is
     * used, or if it is the root, clients are connected and no other namespace is used.
     */
    public Optional<String> doubt() {
        if (isUsed || (namespace.isRoot() && otherNamespaces.isEmpty() && otherSessions > 0)) {
            return Optional.empty();
        }
        String unused = otherSessions > 0
                ? "the connected clients may use another namespace"
                : "no application uses this backend";
        String rest = otherNamespaces.isEmpty() ? unused : "this backend has " + describeOthers();
        return Optional.of(Printable.printable("nothing is in " + namespace + "; " + rest));
    }

    /** Lists some of the other namespaces for a message, the most similar one first. */
    public String describeOthers() {
        List<String> names = otherNamespaces.stream().map(Key::toString).toList();
        return SimilarNames.list(namespace.toString(), names, SHOWN);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
