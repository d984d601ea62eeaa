package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Publishes one update: reads the configuration, computes the new one, lets the instances check it, and commits it on
 * the condition that nothing has changed. Otherwise it starts again.
 */
final class Publish {

    private static final Logger log = EscapingLogger.of(Publish.class);

    /**
     * The number of attempts. If all fail, the reason is not another publisher but a tree that does not permit the
     * change.
     */
    private static final int MAX_ATTEMPTS = 100;

    private final RecipeContext context;
    private final ConfigHistory reader;
    private final Session session;
    private final Capabilities limits;
    private final ConfigKeys keys;
    private final ConfigUpdate update;
    private int attempts;

    /** The status entries of the instances that were silent in an earlier attempt, and are not awaited again. */
    private final Set<Key> silent = ConcurrentHashMap.newKeySet();

    Publish(RecipeContext context, ConfigHistory reader, ConfigUpdate update) {
        this.context = context;
        this.reader = reader;
        this.session = reader.session();
        this.limits = session.capabilities();
        this.keys = reader.keys();
        this.update = update;
    }

    /**
     * The configuration before and after the publish.
     *
     * @param base the entries that the update changes: those before it, or those of a rollback or a promotion
     */
    record Draft(
            ConfigTree tree,
            ConfigPublisher.Content before,
            ConfigEntries base,
            ConfigEntries after,
            Head head,
            List<Key> outdated) {}

    /** Checks the update unless it is forced, and publishes it. */
    CompletableFuture<ConfigPublisher.Publication> begin() {
        attempts++;
        return read((draft, statuses) -> {
            Optional<List<String>> canary = canaryInstances(draft, statuses);
            if (update.isForced()) {
                return write(draft, canary);
            }
            requireNoOtherCanary(draft);
            return check(draft, statuses, canary).thenCompose(check -> {
                if (!check.isAccepted()) {
                    throw new ConfigRefusedException(check);
                }
                if (!check.silent().isEmpty()) {
                    log.warn("Publishing configuration '{}' without all answers: {}", reader.name(), check);
                }
                // A later attempt brings its own check.
                return write(draft, canary).thenApply(done -> done.check().isPresent() ? done : done.with(check));
            });
        });
    }

    /** Checks the update, and publishes nothing. */
    CompletableFuture<ConfigCheck> checkOnly() {
        return read((draft, statuses) -> check(draft, statuses, canaryInstances(draft, statuses)));
    }

    private <R> CompletableFuture<R> read(BiFunction<Draft, Listing, CompletableFuture<R>> next) {
        CompletableFuture<Listing> statuses = session.list(keys.status(), Listing.Content.ENTRIES, Read.LATEST);
        CompletableFuture<Listing> history = session.list(keys.history(), Listing.Content.KEYS, Read.LATEST);
        return reader.tree()
                .thenCompose(tree ->
                        base(tree).thenCombine(history, (base, records) -> draft(tree, base.entries(), records)))
                .thenCombine(statuses, next)
                .thenCompose(result -> result);
    }

    private CompletableFuture<ConfigPublisher.Content> base(ConfigTree tree) {
        return switch (update.base()) {
            case PUBLISHED, NOTHING -> CompletableFuture.completedFuture(tree.content());
            case HISTORY -> reader.contentAt(update.baseRevision());
            case CANARY ->
                CompletableFuture.completedFuture(CanaryEntry.read(tree)
                        .map(ConfigPublisher.Canary::content)
                        .filter(content -> content.revision() == update.baseRevision())
                        .orElseThrow(() -> new InvalidConfigException("revision " + update.baseRevision()
                                + " is not the running canary; read the status again")));
        };
    }

    private Optional<List<String>> canaryInstances(Draft draft, Listing statuses) {
        return update.canary()
                .map(target -> target.choose(
                        StatusEntry.instances(statuses).stream()
                                .map(ConfigPublisher.Status.Instance::owner)
                                .distinct()
                                .sorted()
                                .toList(),
                        CanaryEntry.read(draft.tree())
                                .map(ConfigPublisher.Canary::instances)
                                .orElse(List.of())));
    }

    /** Keeps a publish from ending another operator's canary unnoticed. A rollback must not wait for that operator. */
    private void requireNoOtherCanary(Draft draft) {
        boolean mayEndIt = update.base() == ConfigUpdate.Base.HISTORY || update.base() == ConfigUpdate.Base.CANARY;
        CanaryEntry.read(draft.tree())
                .filter(canary -> !mayEndIt && !canary.content().entries().equals(draft.after()))
                .ifPresent(canary -> {
                    throw new InvalidConfigException("canary " + canary.revision() + " runs on " + canary.instances()
                            + "; promote or withdraw it first");
                });
    }

    private CompletableFuture<ConfigCheck> check(Draft draft, Listing statuses, Optional<List<String>> canary) {
        Predicate<String> isAsked = owner -> canary.isEmpty() || canary.get().contains(owner);
        Duration timeout =
                update.checkTimeout().orElse(context.operationTimeout().dividedBy(2));
        return new CheckRequest(context, session, keys, draft.after(), isAsked, silent)
                .send(statuses, timeout)
                .thenApply(answers -> answers.decide(update, draft));
    }

    private CompletableFuture<ConfigPublisher.Publication> write(Draft draft, Optional<List<String>> canary) {
        if (canary.isEmpty()) {
            return publish(draft);
        }
        return committed(session, CanaryEntry.write(draft, canary.get()), CanaryEntry.key(draft.tree()), draft.head())
                .exceptionallyCompose(this::retryOrFail);
    }

    private Draft draft(ConfigTree tree, ConfigEntries base, Listing history) {
        ConfigPublisher.Content before = tree.content();
        update.expectedRevision().ifPresent(expected -> {
            if (expected != before.revision()) {
                throw CommitFailedException.unexpectedRevision(0, keys.root(), expected);
            }
        });
        ConfigEntries after = update.applyTo(base);
        after.asMap().forEach((key, value) -> limits.check(keys.root().resolve(key), value));
        // The history outlives a configuration that an operator has deleted.
        long last = history.keys().stream()
                .mapToLong(key -> PublicationRecord.numberOf(key.name()))
                .reduce(tree.head().number(), Math::max);
        Head head = new Head(last + 1, tree.head().slot(), update.author(), update.comment(), 0, after.isEmpty());
        long oldestKept = head.number() - ConfigUpdate.HISTORY_LIMIT + 1;
        List<Key> outdated = history.keys().stream()
                .filter(key -> isOutdated(PublicationRecord.numberOf(key.name()), oldestKept))
                .limit(8)
                .toList();
        return new Draft(tree, before, base, after, head, outdated);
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
        CanaryEntry.removal(draft.tree()).ifPresent(ops::add);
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
                        entry.map(Entry::createdAt).orElse(Instant.EPOCH),
                        Optional.empty())));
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
