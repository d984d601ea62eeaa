package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.recipe.Failures;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Publishes one update: reads the configuration, computes the new one, and commits it on the condition that nothing has
 * changed. Otherwise it starts again.
 */
final class Publish {

    /**
     * The number of attempts. If all fail, the reason is not another publisher but a tree that does not permit the
     * change.
     */
    private static final int MAX_ATTEMPTS = 100;

    private final Session session;
    private final Capabilities limits;
    private final ConfigKeys keys;
    private final ConfigUpdate update;
    private int attempts;

    Publish(Session session, ConfigKeys keys, ConfigUpdate update) {
        this.session = session;
        this.limits = session.capabilities();
        this.keys = keys;
        this.update = update;
    }

    /** The configuration before and after the publish. */
    record Draft(ConfigTree tree, ConfigPublisher.Content before, ConfigEntries after, Head head, List<Key> outdated) {}

    CompletableFuture<ConfigPublisher.Publication> begin() {
        attempts++;
        CompletableFuture<Listing> history = session.list(keys.history(), Listing.Content.KEYS, Read.LATEST);
        return session.snapshot(keys.root()).thenCombine(history, this::draft).thenCompose(this::publish);
    }

    private Draft draft(Snapshot snapshot, Listing history) {
        ConfigTree tree = ConfigTree.of(keys.root(), snapshot.entries());
        ConfigPublisher.Content before = tree.content();
        update.expectedRevision().ifPresent(expected -> {
            if (expected != before.revision()) {
                throw CommitFailedException.unexpectedRevision(0, keys.root(), expected);
            }
        });
        ConfigEntries after = update.applyTo(before.entries());
        after.asMap().forEach((key, value) -> limits.check(keys.root().resolve(key), value));
        // The history outlives a configuration that an operator has deleted.
        long last = history.keys().stream()
                .mapToLong(key -> PublicationRecord.numberOf(key.name()))
                .reduce(tree.head().number(), Math::max);
        Head head = new Head(last + 1, tree.head().slot(), update.author(), update.comment());
        long oldestKept = head.number() - ConfigUpdate.HISTORY_LIMIT + 1;
        List<Key> outdated = history.keys().stream()
                .filter(key -> isOutdated(PublicationRecord.numberOf(key.name()), oldestKept))
                .limit(8)
                .toList();
        return new Draft(tree, before, after, head, outdated);
    }

    /**
     * Entries of other programs have no number. They may have children, and their deletion would then fail the whole
     * commit.
     */
    private static boolean isOutdated(long number, long oldestKept) {
        return number >= 0 && number < oldestKept;
    }

    private CompletableFuture<ConfigPublisher.Publication> publish(Draft draft) {
        InPlaceChange change = InPlaceChange.of(draft.tree(), draft.before(), draft.after());
        byte[] content = ContentForm.write(draft.after());
        Head head = draft.head();
        Key recordKey = keys.history().child(PublicationRecord.nameOf(head.number()));
        Bytes record =
                new PublicationRecord(head.number(), head.author(), head.comment(), Optional.of(content)).format();
        List<Op> ops = new ArrayList<>();
        // The root comes first, because a key below it would create it as its parent.
        ops.add(headChange(draft.tree(), head));
        ops.addAll(change.ops());
        ops.add(new Op.Create(recordKey, record, Op.Lifetime.PERSISTENT));
        draft.outdated().forEach(key -> ops.add(new Op.Delete(key, Op.ANY_REVISION)));
        boolean fits = ops.size() <= limits.maxCommitSize()
                // The whole commit is one message, whose limit is hardly greater than that of one value.
                && change.bytes() + record.size() <= limits.maxValueBytes();
        if (!fits && draft.tree().rootEntry() == null) {
            return createRootAndBegin();
        }
        CompletableFuture<ConfigPublisher.Publication> published = fits
                ? committed(session, new Commit(List.of(), ops), recordKey, head)
                : new StagedPublish(session, keys, draft, content).begin();
        boolean leavesArchives =
                !fits || draft.outdated().stream().anyMatch(key -> PublicationRecord.isArchived(key.name()));
        return published
                .whenComplete((publication, failure) -> {
                    if (leavesArchives && failure == null) {
                        new Clearing(session, keys).begin();
                    }
                })
                .exceptionallyCompose(this::retryOrFail);
    }

    /**
     * Creates the root before the first large publish. Otherwise the slot would create it as its parent, and the last
     * commit, which expects the root as it was read, would fail after all keys have been sent.
     */
    private CompletableFuture<ConfigPublisher.Publication> createRootAndBegin() {
        return session.commit(Commit.builder().create(keys.root(), null).build())
                .handle((created, failure) -> failure == null ? begin() : retryOrFail(failure))
                .thenCompose(published -> published);
    }

    /** Commits, and reads the record in the same round trip to learn its time. */
    static CompletableFuture<ConfigPublisher.Publication> committed(
            Session session, Commit commit, Key recordKey, Head head) {
        CompletableFuture<CommitResult> result = session.commit(commit);
        CompletableFuture<Optional<Entry>> record = session.get(recordKey, Read.ANY);
        Supplier<CompletableFuture<Optional<Entry>>> again = () -> session.get(recordKey, Read.ANY);
        // The failure of the read must not become that of a publish that has happened.
        return result.thenCompose(committed -> record.exceptionallyCompose(
                        refusal -> Failures.retryUntilServed(session, again))
                .exceptionally(failure -> Optional.empty())
                .thenApply(entry -> new ConfigPublisher.Publication(
                        committed.revision(),
                        head.number(),
                        head.author(),
                        head.comment(),
                        entry.map(Entry::createdAt).orElse(Instant.EPOCH))));
    }

    static Op headChange(ConfigTree tree, Head head) {
        Entry root = tree.rootEntry();
        return root == null
                ? new Op.Create(tree.root(), head.format(), Op.Lifetime.PERSISTENT)
                : new Op.Update(tree.root(), head.format(), root.modRevision());
    }

    private CompletableFuture<ConfigPublisher.Publication> retryOrFail(Throwable failure) {
        QuorateException cause = Failures.of(failure);
        return cause instanceof CommitFailedException && attempts < MAX_ATTEMPTS
                ? begin()
                : CompletableFuture.failedFuture(cause);
    }
}
