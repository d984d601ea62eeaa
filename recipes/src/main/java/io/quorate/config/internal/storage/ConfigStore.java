package io.quorate.config.internal.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Revision;
import io.quorate.config.InvalidConfigException;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads and changes the entries of one configuration on one session: its revisions, the head that names those in use,
 * and the statuses of the instances. Publishers and watchers each create one for a session. Its futures complete on the
 * event loop.
 *
 * <p>The <i>tree</i> is the subtree that watchers follow. It has the head, the session-owned entries of checks and
 * rollouts, and perhaps a <i>plain tree</i>: keys that another tool has written, which count as revision 0. The
 * revisions and the statuses lie outside it. A revision never changes. The head lists the published ones, the withdrawn
 * ones, and the <i>canary</i>, which only some instances run.
 */
public record ConfigStore(RecipeContext context, Session session, String name, ConfigKeys keys) {

    /** Numbers the session-owned entries of one client. */
    private static final class Ids {
        private final AtomicLong last = new AtomicLong();
    }

    /** Returns an unused key for a session-owned entry. The kind is one of the prefixes in {@link ConfigTree}. */
    public Key newKey(String kind) {
        long id = context.shared(Ids.class, client -> new Ids()).last.incrementAndGet();
        return keys.root().child(kind + session.id() + "-" + id);
    }

    /** Removes a session-owned entry, however long the backend refuses that. The future never fails. */
    public CompletableFuture<?> release(Key key) {
        Commit removal = Commit.builder().delete(key).build();
        return Failures.retryUntilServed(session, () -> session.commit(removal)).handle((done, failure) -> true);
    }

    public CompletableFuture<ConfigTree> tree() {
        return session.snapshot(keys.root()).thenApply(ConfigTree::of);
    }

    /** Reads the tree and then revisions. Starts again if one is missing because a publish has just removed it. */
    public <R> CompletableFuture<R> read(Function<ConfigTree, CompletableFuture<R>> reader) {
        return tree().thenCompose(tree -> reader.apply(tree).exceptionallyCompose(failure -> {
            if (!(Failures.cause(failure) instanceof InvalidConfigException)) {
                return failedFuture(failure);
            }
            return tree().thenCompose(
                            later -> later.headEntry().equals(tree.headEntry()) ? failedFuture(failure) : read(reader));
        }));
    }

    /** Reads a revision. Fails with {@link InvalidConfigException} if it is not kept, or damaged. */
    public CompletableFuture<Content> content(ConfigTree tree, long revision) {
        Head head = tree.head();
        if (!head.keeps(revision)) {
            return failedFuture(new InvalidConfigException(
                    "revision " + revision + " of configuration '" + name + "' is not kept; kept are "
                            + head.history().stream().filter(kept -> kept > 0).toList()));
        }
        if (revision == 0) {
            return completedFuture(new Content(0, tree.plain()));
        }
        // Read.ANY suffices: the session has seen the head, which was committed no earlier than the revision.
        return session.get(keys.revision(revision), Read.ANY)
                .thenApply(entry -> entry.flatMap(StoredRevision::parse)
                        .map(stored -> new Content(revision, stored.entries()))
                        .orElseThrow(() -> new InvalidConfigException(keys.revision(revision)
                                + " is missing or damaged, or a newer version of Quorate has written it;"
                                + " roll back, or replace the whole configuration")));
    }

    /** Reads the readable revisions of the history, the newest first. One at a time, because each may be large. */
    public CompletableFuture<List<Revision>> history(ConfigTree tree) {
        Deque<Revision> revisions = new ArrayDeque<>();
        CompletableFuture<?> read = completedFuture(true);
        Head head = tree.head();
        SortedSet<Long> numbers = new TreeSet<>(head.history());
        numbers.addAll(head.withdrawn().keySet());
        for (long number : numbers) {
            Optional<String> withdrawal = Optional.ofNullable(head.withdrawn().get(number));
            read = read.thenCompose(before -> session.get(keys.revision(number), Read.ANY))
                    .thenAccept(found -> found.flatMap(entry ->
                                    StoredRevision.parse(entry).map(stored -> stored.describe(entry, withdrawal)))
                            .ifPresent(revisions::addFirst));
        }
        return read.thenApply(all -> List.copyOf(revisions));
    }

    public CompletableFuture<List<InstanceEntry>> instances() {
        return session.list(keys.instances(), Listing.Content.ENTRIES, Read.LATEST)
                .thenApply(listing -> InstanceEntry.parseAll(listing.entries()));
    }

    /** Lists the keys of the stored revisions, the oldest first. It reads none of their values. */
    public CompletableFuture<List<Key>> revisionKeys() {
        return session.list(keys.revisions(), Listing.Content.NAMES, Read.LATEST)
                .thenApply(listing -> listing.keys().stream()
                        .filter(key -> ConfigKeys.numberOf(key) > 0)
                        .sorted(Comparator.comparingLong(ConfigKeys::numberOf))
                        .toList());
    }

    /**
     * Returns a commit that replaces the head as it was read, and removes revisions that it no longer names. There is
     * room for a guard, a revision and an audit record.
     */
    public Commit.Builder replaceHead(ConfigTree tree, Head next, List<Key> revisions) {
        Commit.Builder commit = Commit.builder();
        writeHead(commit, tree, next.format());
        revisions.stream()
                .filter(key -> !next.keeps(ConfigKeys.numberOf(key)))
                .limit(session.capabilities().maxCommitSize() - 4)
                .forEach(commit::delete);
        return commit;
    }

    /** The commit fails unless the head is still as it was read. */
    private void writeHead(Commit.Builder commit, ConfigTree tree, Bytes value) {
        tree.headEntry().ifPresentOrElse(head -> commit.update(head, value), () -> commit.create(keys.head(), value));
    }

    /** Describes a head for the audit log. */
    public static String describe(Head head) {
        return "revision " + head.published()
                + head.canary().map(canary -> ", canary " + canary.revision()).orElse("");
    }

    private static String describeOrDamaged(ConfigTree tree) {
        try {
            return describe(tree.head());
        } catch (InvalidConfigException e) {
            return "a damaged or partly deleted configuration";
        }
    }

    /** Ends the canary for an operator, and returns whether there was one. */
    public CompletableFuture<Boolean> withdrawCanary(PublisherCall call) {
        AuditedAction action = context.auditLog().action("config withdraw", name);
        return withdraw(call, head -> head.canary().isPresent(), Head.ENDED_BY_OPERATOR, action);
    }

    /** Ends the canary if it still belongs to a rollout. */
    public CompletableFuture<Boolean> withdrawRollout(PublisherCall call, String rollout, String reason) {
        AuditedAction action = context.auditLog().routineAction("config withdraw", name);
        return withdraw(call, head -> head.rollout().equals(rollout), reason, action);
    }

    private CompletableFuture<Boolean> withdraw(
            PublisherCall call, Predicate<Head> isMeant, String reason, AuditedAction action) {
        return tree().thenCombine(revisionKeys(), (tree, revisions) -> {
                    Head head = tree.head();
                    if (!isMeant.test(head)) {
                        return completedFuture(false);
                    }
                    Commit commit =
                            replaceHead(tree, head.withdraw(reason), revisions).build();
                    return call.commit(session, commit, action.replacing(describe(head)))
                            .thenApply(done -> true)
                            .exceptionallyCompose(Failures.ifOutdated(() -> withdraw(call, isMeant, reason, action)));
                })
                .thenCompose(result -> result);
    }

    /** Deletes the plain tree, the revisions and the head, and returns whether there was any. */
    public CompletableFuture<Boolean> delete(PublisherCall call) {
        return tree().thenCombine(revisionKeys(), (tree, revisions) -> delete(call, tree, deletions(tree, revisions)))
                .thenCompose(result -> result);
    }

    private CompletableFuture<Boolean> delete(PublisherCall call, ConfigTree tree, List<Op> ops) {
        if (ops.isEmpty()) {
            return removeParents().thenApply(done -> false);
        }
        // Leave room for the head and the audit record.
        int count = Math.min(ops.size(), session.capabilities().maxCommitSize() - 2);
        AuditedAction action = context.auditLog()
                .action(count < ops.size() ? "config delete in part" : "config delete", name)
                .replacing(describeOrDamaged(tree));
        Commit.Builder commit = Commit.builder();
        ops.subList(0, count).forEach(commit::op);
        if (count < ops.size()) {
            writeHead(commit, tree, Head.DELETING);
        }
        return call.commit(session, commit.build(), action)
                .thenCompose(done ->
                        count < ops.size() ? delete(call) : removeParents().thenApply(removed -> true))
                .thenApply(rest -> true)
                .exceptionallyCompose(failure -> isConflict(failure) ? delete(call) : failedFuture(failure));
    }

    /** Returns children before their parents. The head comes last, so that no watcher returns to the plain tree. */
    private List<Op> deletions(ConfigTree tree, List<Key> revisions) {
        List<Op> ops = new ArrayList<>();
        for (Entry entry : tree.entries().values()) {
            if (entry.key().equals(keys.root())) {
                entry.optionalValue()
                        .ifPresent(value -> ops.add(new Op.Update(entry.key(), null, entry.modRevision())));
            } else if (!entry.key().equals(keys.head()) && !entry.key().name().startsWith(ConfigTree.CANDIDATE)) {
                ops.add(new Op.Delete(entry.key(), entry.modRevision()));
            }
        }
        Collections.reverse(ops);
        // Only the head can guard the deletion of revisions. If it is gone, the next publish removes them.
        tree.headEntry().ifPresent(head -> {
            revisions.forEach(key -> ops.add(new Op.Delete(key, Op.ANY_REVISION)));
            ops.add(new Op.Delete(head.key(), head.modRevision()));
        });
        return ops;
    }

    /** Removes the parents of all entries if they are empty. The future never fails. */
    public CompletableFuture<?> removeParents() {
        return RecipeKeys.removeEmpty(session, List.of(keys.revisions()))
                .thenCompose(done -> RecipeKeys.removeEmpty(session, List.of(keys.root())));
    }

    /** Returns whether a commit has failed because another client was faster. */
    public static boolean isConflict(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return Failures.isOutdated(cause) || CommitFailedException.Reason.GUARD_FAILED.isReasonOf(cause);
    }
}
