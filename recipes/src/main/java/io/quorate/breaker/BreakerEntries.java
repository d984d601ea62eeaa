package io.quorate.breaker;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a breaker in the backend, as of one revision. Guarded by the lock of the circuit.
 *
 * <pre>
 *   {root}/state              the {@link SharedState}, persistent
 *   {root}/windows/{session}  the {@link PublishedWindow} of an instance, owned by its session
 *   {root}/permits/{epoch}-{slot}  the permit of one probe, owned by the session of its instance
 * </pre>
 */
final class BreakerEntries {

    private static final Pattern PERMIT = Pattern.compile("\\d+-\\d+");

    private final Key stateKey;
    private final Key windowsKey;
    private final Key permitsKey;
    private final Map<Key, StoredWindow> windows = new HashMap<>();
    private final Map<Key, Permit> permits = new HashMap<>();

    private @Nullable Entry state;
    private @Nullable SharedState sharedState = SharedState.INITIAL;
    private long revision;

    /**
     * The entry of a permit.
     *
     * @param seenNanos the time on the ticker at which this instance saw it first
     */
    record Permit(Entry entry, long seenNanos) {}

    /** A window and its entry. */
    private record StoredWindow(PublishedWindow window, Entry entry) {

        /** Returns whether a window with the same owner name was created after the last write of this one. */
        boolean seemsReplaced(Map<String, Long> newestByName) {
            return newestByName.getOrDefault(window.instance(), 0L) > entry.modRevision();
        }
    }

    BreakerEntries(Key root) {
        this.stateKey = stateKey(root);
        this.windowsKey = root.child("windows");
        this.permitsKey = root.child("permits");
    }

    /**
     * Returns the key above the entries of a breaker.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    static Key rootOf(String name) {
        return RecipeKeys.of(CircuitBreaker.ROOT, name);
    }

    static Key stateKey(Key root) {
        return root.child("state");
    }

    Key stateKey() {
        return stateKey;
    }

    Key windowKey(String instance) {
        return windowsKey.child(instance);
    }

    Key permitKey(long epoch, int slot) {
        return permitsKey.child(epoch + "-" + slot);
    }

    /** Applies a batch of the watch on the root. */
    void apply(WatchBatch batch, long now) {
        revision = batch.revision();
        if (batch.initial()) {
            // An earlier watch may have ended, and entries may have gone since.
            Set<Key> present =
                    batch.changes().stream().map(WatchBatch.Change::key).collect(Collectors.toSet());
            if (!present.contains(stateKey)) {
                removed(stateKey);
            }
            windows.keySet().retainAll(present);
            permits.keySet().retainAll(present);
        }
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put) {
                put(put.entry(), now);
            } else {
                removed(change.key());
            }
        }
    }

    private void put(Entry entry, long now) {
        Key key = entry.key();
        if (key.equals(stateKey)) {
            state = entry;
            sharedState = decoded(entry);
        } else if (key.isChildOf(windowsKey)) {
            PublishedWindow.decode(entry.value())
                    .ifPresentOrElse(
                            window -> windows.put(key, new StoredWindow(window, entry)), () -> windows.remove(key));
        } else if (key.isChildOf(permitsKey) && PERMIT.matcher(key.name()).matches()) {
            Permit known = permits.get(key);
            if (known == null || known.entry().createRevision() != entry.createRevision()) {
                permits.put(key, new Permit(entry, now));
            }
        }
    }

    private static @Nullable SharedState decoded(Entry entry) {
        try {
            return SharedState.decode(entry.value());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private void removed(Key key) {
        if (key.equals(stateKey)) {
            state = null;
            sharedState = SharedState.INITIAL;
        }
        windows.remove(key);
        permits.remove(key);
    }

    /** Returns the shared state, or null if this version does not understand it. */
    @Nullable
    SharedState sharedState() {
        return sharedState;
    }

    /** Returns the shared state, or null if this version does not understand it. */
    @Nullable
    CircuitState circuitState() {
        return sharedState == null ? null : sharedState.circuitState();
    }

    boolean isOverridden() {
        return sharedState != null && sharedState.override() != null;
    }

    /** Returns the entry of the shared state, or null if there is none. */
    @Nullable
    Entry state() {
        return state;
    }

    long revision() {
        return revision;
    }

    /** Returns the window of an instance, or null if it has not published one. */
    @Nullable
    PublishedWindow window(Key key) {
        StoredWindow stored = windows.get(key);
        return stored == null ? null : stored.window();
    }

    /**
     * Returns the counts that other instances have published in the epoch of this instance's calls.
     *
     * <p>The window of a killed process stays until its session ends, and must not vote beside the window of the
     * restarted process. Live instances may share a name, too. So a vote is left out only while its window
     * {@linkplain #seemsReplaced seems replaced}, which a live instance ends with its next write.
     *
     * @param calls the calls of this instance, published or not
     * @param isVote whether calls are a vote for opening the breaker
     */
    List<CircuitBreaker.CallCounts> countsOfOthers(
            Key own, PublishedWindow calls, Predicate<CircuitBreaker.CallCounts> isVote) {
        Map<String, Long> newest = newestByName();
        if (calls.counts().calls() > 0 && !windows.containsKey(own)) {
            newest.put(calls.instance(), Long.MAX_VALUE);
        }
        long epoch = calls.epoch();
        List<CircuitBreaker.CallCounts> counts = new ArrayList<>();
        windows.forEach((key, stored) -> {
            PublishedWindow window = stored.window();
            boolean isDoubtfulVote = stored.seemsReplaced(newest) && isVote.test(window.counts());
            if (!key.equals(own) && window.epoch() == epoch && !isDoubtfulVote) {
                counts.add(window.counts());
            }
        });
        return counts;
    }

    /** Returns whether a window with the same owner name was created after the last write of the given one. */
    boolean seemsReplaced(Key key) {
        StoredWindow stored = windows.get(key);
        return stored != null && stored.seemsReplaced(newestByName());
    }

    /** Returns for each owner name the revision that created its newest window. */
    private Map<String, Long> newestByName() {
        Map<String, Long> newest = new HashMap<>();
        for (StoredWindow stored : windows.values()) {
            newest.merge(stored.window().instance(), stored.entry().createRevision(), Math::max);
        }
        return newest;
    }

    /** Returns whether the breaker has neither a state nor calls. */
    boolean isEmpty() {
        return state == null && windows.isEmpty();
    }

    /** Returns what users see; empty if there is nothing, or if this version does not understand the shared state. */
    Optional<BreakerSnapshot> snapshot() {
        SharedState shared = sharedState;
        if (shared == null || isEmpty()) {
            return Optional.empty();
        }
        List<BreakerSnapshot.Window> all = windows.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().name()))
                .map(entry -> entry.getValue().window().view())
                .toList();
        return Optional.of(new BreakerSnapshot(
                shared.circuitState().state(),
                shared.circuitState().epoch(),
                Optional.ofNullable(shared.override()),
                all));
    }

    Map<Key, Permit> permits() {
        return permits;
    }
}
