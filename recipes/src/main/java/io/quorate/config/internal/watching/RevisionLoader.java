package io.quorate.config.internal.watching;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Entry;
import io.quorate.QuorateException;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.Head;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.spi.Read;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the revisions that one watcher should run, whenever the head of its configuration changes: the published one,
 * and a canary if that is for this instance. Offers them to the {@link ConfigSelector}. The head is the entry that
 * names these revisions. A canary is a revision that only chosen instances run; a rollout gives it to more and more of
 * them.
 *
 * <p>At most one read is under way, and the states that arrive meanwhile become one. Confined to the serial executor of
 * the watcher.
 */
final class RevisionLoader {

    /**
     * The things that decide what the watcher should run.
     *
     * @param headCreated distinguishes a configuration from a deleted one, whose revisions had the same numbers
     * @param plain the keys that another tool has written; they count only until the first publish
     */
    private record Target(
            ConfigStore store,
            long headCreated,
            long published,
            Optional<Long> canary,
            Optional<ConfigEntries> plain) {}

    private static final Logger log = EscapingLogger.of(RevisionLoader.class);

    private final Executor executor;
    private final Consumer<ConfigSelector.Offer> offers;

    /** The latest target. Null discards the result of a running read, and lets the next tree start a new one. */
    private @Nullable Target wanted;

    private @Nullable ConfigTree tree;
    private @Nullable ConfigEntries plain;
    private ConfigSelector.@Nullable Offer offered;
    private boolean isReading;

    /** The name of the running rollout; empty if there is none. */
    private String rollout = "";

    /** The watcher never returns to a rollout that it has left, so that the publisher cannot miss the interruption. */
    private String leftRollout = "";

    RevisionLoader(Executor executor, Consumer<ConfigSelector.Offer> offers) {
        this.executor = executor;
        this.offers = offers;
    }

    /** Reads what a new state of the tree means for the session of a store. */
    void follow(ConfigStore store, ConfigTree next) {
        tree = next;
        Head head;
        try {
            head = next.head();
        } catch (InvalidConfigException e) {
            wanted = null;
            offer(ConfigSelector.Offer.unreadable(0, e.problems(), List.of()));
            return;
        }
        ConfigEntries before = plain;
        plain = next.plain();
        if (head.published() > 0 && before != null && !plain.isEmpty() && !plain.equals(before)) {
            log.warn(
                    "Configuration '{}' ignores a change by hand below {}, because it has published revisions",
                    store.name(),
                    next.root());
        }
        rollout = head.rollout();
        Target target = new Target(
                store,
                next.headEntry().map(Entry::createRevision).orElse(0L),
                head.published(),
                head.canary()
                        .filter(canary ->
                                canary.instances().contains(store.session().id()))
                        .filter(canary -> !canary.isRollout() || !rollout.equals(leftRollout))
                        .map(Canary::revision),
                Optional.of(plain).filter(any -> head.published() == 0));
        if (!target.equals(wanted)) {
            wanted = target;
            read();
        }
    }

    /** Leaves the canary, because the session that it was for has probably ended. It needs no backend. */
    void leaveCanary() {
        if (offered != null && offered.canary().isPresent()) {
            wanted = null;
            leftRollout = rollout;
            offer(offered.withoutCanary());
        }
    }

    private void read() {
        Target target = wanted;
        ConfigTree named = tree;
        if (isReading || target == null || named == null) {
            return;
        }
        isReading = true;
        Failures.retryUntilServed(target.store().session(), () -> read(target, named))
                .whenCompleteAsync(
                        (offer, failure) -> {
                            isReading = false;
                            onRead(target, named, offer, failure);
                        },
                        executor);
    }

    private static CompletableFuture<ConfigSelector.Offer> read(Target target, ConfigTree named) {
        ConfigStore store = target.store();
        CompletableFuture<Optional<Content>> canary = target.canary()
                .map(revision -> store.content(named, revision).thenApply(Optional::of))
                .orElse(completedFuture(Optional.empty()));
        return store.content(named, target.published())
                .thenCombine(
                        canary,
                        (published, own) -> new ConfigSelector.Offer(
                                published,
                                List.of(),
                                own,
                                earlier(store, named),
                                named.headEntry().isPresent()))
                // A publish may just have removed the revision. Read the head before failing: the watch then reports
                // the new head first, and onRead ignores this outdated failure.
                .exceptionallyCompose(failure ->
                        store.session().get(store.keys().head(), Read.ANY).thenCompose(head -> failedFuture(failure)));
    }

    private void onRead(Target target, ConfigTree named, ConfigSelector.@Nullable Offer offer, Throwable failure) {
        boolean isLatest = target.equals(wanted);
        if (wanted != null && !target.store().session().state().isTerminal()) {
            // An outdated published revision is still progress, but an outdated canary may have been withdrawn.
            if (offer != null && (isLatest || offer.canary().isEmpty())) {
                offer(offer);
            } else if (isLatest) {
                QuorateException cause = Failures.of(failure);
                List<String> problems = cause instanceof InvalidConfigException invalid
                        ? invalid.problems()
                        : List.of(String.valueOf(cause.getMessage()));
                offer(ConfigSelector.Offer.unreadable(target.published(), problems, earlier(target.store(), named)));
            }
        }
        if (!isLatest) {
            read();
        }
    }

    private static List<ConfigSelector.Earlier> earlier(ConfigStore store, ConfigTree named) {
        List<Long> history = named.head().history();
        return history.subList(0, history.size() - 1).stream()
                .sorted(Comparator.reverseOrder())
                .map(revision ->
                        new ConfigSelector.Earlier(revision, Origin.BACKEND, () -> store.content(named, revision)))
                .toList();
    }

    private void offer(ConfigSelector.Offer offer) {
        offered = offer;
        offers.accept(offer);
    }
}
