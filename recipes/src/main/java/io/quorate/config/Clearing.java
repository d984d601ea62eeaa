package io.quorate.config;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Removes the remains of large publishes: slots that are neither current nor being filled, and archives without a
 * record.
 *
 * <p>It reads the head first and the markers of running publishes last, and each commit requires that the head has not
 * changed. So it never removes a slot that has become current in the meantime. It starts again after a refusal at a
 * limit, or a conflict. After another failure, the next large publish removes the rest.
 */
final class Clearing {

    private static final Logger log = EscapingLogger.of(Clearing.class);

    /** Two clearings of the same remains can make each other fail, and so can a publish. */
    private static final int MAX_ATTEMPTS = 5;

    private final Session session;
    private final ConfigKeys keys;
    private int attempts;

    Clearing(Session session, ConfigKeys keys) {
        this.session = session;
        this.keys = keys;
    }

    void begin() {
        attempts++;
        Failures.retryUntilServed(session, this::attempt).whenComplete((done, failure) -> {
            if (failure == null) {
                return;
            }
            if (Failures.of(failure) instanceof CommitFailedException && attempts < MAX_ATTEMPTS) {
                begin();
            } else {
                log.debug("The remains of large publishes below {} could not be removed", keys.root(), failure);
            }
        });
    }

    private CompletableFuture<@Nullable CommitResult> attempt() {
        return session.snapshot(keys.root()).thenCompose(snapshot -> {
            ConfigTree tree = ConfigTree.of(keys.root(), snapshot.entries());
            return tree.rootEntry() == null ? nothing() : clear(tree, tree.rootEntry());
        });
    }

    private CompletableFuture<@Nullable CommitResult> clear(ConfigTree tree, Entry head) {
        return session.list(keys.history(), Listing.Content.KEYS, Read.LATEST)
                .thenCompose(history -> session.snapshot(keys.archive())
                        .thenCompose(archive -> session.list(keys.staging(), Listing.Content.ENTRIES, Read.LATEST)
                                .thenCompose(staging -> delete(
                                        leftovers(tree, namesOf(history), archive.entries(), revisionsOf(staging)),
                                        head))));
    }

    private List<Key> leftovers(ConfigTree tree, Set<String> history, List<Entry> archive, Set<String> running) {
        List<Key> leftovers = new ArrayList<>();
        for (Key key : tree.all().keySet()) {
            String slot = tree.slotOf(key);
            boolean current = slot.equals(tree.head().slot()) || slot.equals(CanaryEntry.NAME);
            if (!current && !running.contains(PublicationRecord.uniqueOf(slot))) {
                leftovers.add(key);
            }
        }
        int depth = keys.archive().segments().size();
        for (Entry entry : archive) {
            List<String> segments = entry.key().segments();
            if (segments.size() > depth
                    && PublicationRecord.numberOf(segments.get(depth)) >= 0
                    && !history.contains(segments.get(depth))
                    && !running.contains(PublicationRecord.uniqueOf(segments.get(depth)))) {
                leftovers.add(entry.key());
            }
        }
        return leftovers;
    }

    /** Deletes children before their parents, in several commits if necessary. */
    private CompletableFuture<@Nullable CommitResult> delete(Collection<Key> leftovers, Entry head) {
        List<Key> ordered = leftovers.stream().sorted(Comparator.reverseOrder()).toList();
        int atOnce = session.capabilities().maxCommitSize() - 1;
        CompletableFuture<@Nullable CommitResult> done = nothing();
        for (int start = 0; start < ordered.size(); start += atOnce) {
            List<Op> ops = ordered.subList(start, Math.min(ordered.size(), start + atOnce)).stream()
                    .map(key -> (Op) new Op.Delete(key, Op.ANY_REVISION))
                    .toList();
            Commit commit = new Commit(List.of(Guard.unchanged(head)), ops);
            done = done.thenCompose(before -> session.commit(commit));
        }
        return done;
    }

    private static CompletableFuture<@Nullable CommitResult> nothing() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the unique parts of the names of running publishes. */
    private static Set<String> revisionsOf(Listing staging) {
        return staging.entries().stream()
                .map(marker -> Long.toString(marker.createRevision()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> namesOf(Listing listing) {
        return listing.keys().stream().map(Key::name).collect(Collectors.toCollection(TreeSet::new));
    }
}
