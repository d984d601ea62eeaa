package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the name of a lock, a configuration or any other recipe into a key.
 *
 * <p>Names often come from user input. The keys of two names never lie below each other, so that no name reaches into
 * the queue or the entries of another one: every segment but the last ends with {@code ~}, and no last segment does.
 * The lock {@code orders/42} is the queue {@code /locks/orders~/42}. A {@code ~} in a name is written {@code ~0}, and
 * {@code ~1} marks a segment that would otherwise read as a ticket, which is a holder's or waiter's entry directly
 * below a queue.
 */
@ForAuthors
public final class RecipeKeys {

    private RecipeKeys() {}

    /**
     * Returns the key of a name.
     *
     * @param recipe the key above all names of a recipe
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys, or the key would be too long
     */
    public static Key of(Key recipe, String name) {
        if (name.isEmpty()) {
            throw InvalidKeyException.emptyName();
        }
        Key plain = recipe.resolve(name);
        String relative = name.startsWith("/") ? name.substring(1) : name;
        if (relative.indexOf('/') < 0 && relative.indexOf('~') < 0 && !TicketName.isReserved(relative)) {
            return plain;
        }
        StringBuilder path = new StringBuilder();
        for (String segment : relative.split("/", -1)) {
            path.append(path.isEmpty() ? "" : "~/").append(segment.replace("~", "~0"));
            if (TicketName.isReserved(segment)) {
                path.append("~1");
            }
        }
        return recipe.resolve(path.toString());
    }

    /**
     * Returns the key of a recipe that is a queue: {@code /locks/orders} for the lock {@code orders}.
     *
     * @param recipe the key above all names of a recipe
     * @throws InvalidKeyException if the name breaks the grammar of keys, or leaves no room for tickets
     */
    public static Key ofQueue(RecipeHost host, Key recipe, String name) {
        return ofQueue(host, recipe, name, "");
    }

    /**
     * Returns the key of a recipe that has its queues below that key. Otherwise like {@link #ofQueue(RecipeHost, Key,
     * String)}.
     *
     * @param longestPath the longest path from that key to a queue, with a leading slash
     */
    public static Key ofQueue(RecipeHost host, Key recipe, String name, String longestPath) {
        requireNonNull(recipe, "recipe");
        requireNonNull(name, "name");
        Key namespace = host.context().sessionOptions().namespace();
        ensureRoomForTickets(namespace, name, recipe + "/" + name + longestPath);
        Key key = of(recipe, name);
        ensureRoomForTickets(namespace, name, key + longestPath);
        return key;
    }

    /** The caller sees neither the namespace above a queue nor the tickets below it, so the message names the name. */
    private static void ensureRoomForTickets(Key namespace, String name, String queue) {
        // The empty string before the leading slash counts for the segment of the ticket.
        int depth = namespace.segments().size() + queue.split("/", -1).length;
        int bytes = (namespace.isRoot() ? 0 : namespace.sizeInBytes())
                + Bytes.utf8(queue).size()
                + "/".length()
                + TicketName.MAX_LENGTH;
        if (depth > Key.MAX_DEPTH || bytes > Key.MAX_BYTES) {
            throw new InvalidKeyException(
                    name, "the name is too long, it leaves no room for the tickets of its queue", 0);
        }
    }

    /**
     * Returns the key of a queue whose name may be any string, such as a business key. A name that
     * {@link #ofQueue(RecipeHost, Key, String)} accepts has that key. Any other one is escaped into one segment that
     * ends with {@code ~2}.
     *
     * @param recipe the key above all names of a recipe
     * @throws InvalidKeyException if the name is empty
     */
    public static Key ofAnyName(RecipeContext context, Key recipe, String name) {
        try {
            return ofQueue(context, recipe, name);
        } catch (InvalidKeyException e) {
            if (name.isEmpty()) {
                throw e;
            }
            return recipe.child(EscapedNames.segmentOf(name));
        }
    }

    /** Returns the key that a name has below {@code to}, given its key below {@code from}. */
    public static Key moved(Key key, Key from, Key to) {
        return to.resolve(key.toString().substring(from.toString().length()));
    }

    /**
     * Returns the key of the name to which an entry belongs; empty if the entry is above all names.
     *
     * @param recipe the key above all names of a recipe
     * @param entry that key, or one below it
     */
    public static Optional<Key> rootOf(Key recipe, Key entry) {
        List<String> path = entry.segments();
        Key root = recipe;
        for (int depth = recipe.segments().size(); depth < path.size(); depth++) {
            root = root.child(path.get(depth));
            if (!isAboveNames(root)) {
                return Optional.of(root);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a key below that of a recipe is no name itself, but has names below it. */
    public static boolean isAboveNames(Key key) {
        return key.name().endsWith("~");
    }

    /**
     * Returns the name that has a key; empty if no name has it, because another program created the entry. For a long
     * name of {@link #ofAnyName}, returns an abbreviation that has the same key.
     *
     * @param recipe the key above all names of a recipe
     * @param key a key below it
     */
    public static Optional<String> nameOf(Key recipe, Key key) {
        List<String> path =
                key.segments().subList(recipe.segments().size(), key.segments().size());
        Optional<String> escaped = path.size() == 1 ? EscapedNames.nameOf(key.name()) : Optional.empty();
        if (escaped.isPresent()) {
            return escaped;
        }
        String name = path.stream().map(RecipeKeys::decoded).collect(Collectors.joining("/"));
        try {
            return Optional.of(name).filter(found -> of(recipe, found).equals(key));
        } catch (InvalidKeyException e) {
            return Optional.empty();
        }
    }

    private static String decoded(String segment) {
        String last = segment.endsWith("~") ? segment.substring(0, segment.length() - 1) : segment;
        String plain = last.endsWith("~1") ? last.substring(0, last.length() - 2) : last;
        return plain.replace("~0", "~");
    }

    /**
     * Lists the keys below a parent without their values, in any order. If the backend refuses a listing of
     * {@link Listing.Content#NAMES} as too large, this method asks for {@link Listing.Content#KEYS}, which has no limit
     * of its own. Use it where the number of children depends on the user's data.
     */
    public static CompletableFuture<Listing> list(Session session, Key parent, Read mode) {
        return session.list(parent, Listing.Content.NAMES, mode)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof BackendUnavailableException refusal
                                && refusal.reason() == BackendUnavailableException.Reason.OVERLOADED
                        ? session.list(parent, Listing.Content.KEYS, mode)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Deletes keys one by one, and stops at the first one that has children. The future never fails.
     *
     * @param keys keys without a value, children before their parents. The last one is the key of the recipe's name;
     *     the keys {@linkplain #removeEmptyAbove above it} follow
     */
    public static CompletableFuture<Void> removeEmpty(Session session, List<Key> keys) {
        List<Key> all = new ArrayList<>(keys);
        all.addAll(above(keys.get(keys.size() - 1)));
        return removeEach(session, all);
    }

    /** Deletes the empty keys that {@link #of} puts above a name with slashes. The future never fails. */
    public static CompletableFuture<Void> removeEmptyAbove(Session session, Key name) {
        return removeEach(session, above(name));
    }

    private static List<Key> above(Key name) {
        return Stream.iterate(
                        name.parent().orElseThrow(),
                        RecipeKeys::isAboveNames,
                        key -> key.parent().orElseThrow())
                .toList();
    }

    private static CompletableFuture<Void> removeEach(Session session, List<Key> keys) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return Failures.commit(session, Commit.builder().delete(keys.get(0)).build())
                .handle((done, failure) -> failure == null || Reason.NO_SUCH_KEY.isReasonOf(Failures.of(failure)))
                .thenCompose(isGone -> removeEach(session, isGone ? keys.subList(1, keys.size()) : List.of()));
    }
}
