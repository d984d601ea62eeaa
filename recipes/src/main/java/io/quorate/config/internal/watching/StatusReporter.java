package io.quorate.config.internal.watching;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigWatcher.Rejection;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.OrderlyStops;
import io.quorate.config.internal.storage.StoredRevision;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.PersistentTicket;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the status of one watcher up to date: the revision that it runs, its health, and its answers to the checks of
 * publishers. The status is the value of a ticket, which is an entry that ends with the session. An answer stays until
 * the next write after its check, which saves a commit for each instance.
 *
 * <p>A publisher requests a check by writing a <i>candidate</i>, the configuration after its update, into the watched
 * tree. A <i>rollout</i> gives a revision, its <i>canary</i>, to more and more instances. The reporter sends it the
 * request counts, and announces a shutdown so that it is not taken for a crash.
 *
 * <p>Confined to the serial executor of the watcher. The user's codec and validators run on its callback executor.
 */
final class StatusReporter {

    /** The latest state of the backend, and the store that has seen it. */
    private record Seen(ConfigStore store, ConfigTree tree) {}

    /** Bounds the delay of a shutdown if the backend does not answer. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final String owner;
    private final Timer stopTimeout;
    private final Executor executor;
    private final Executor callbacks;
    private final BiFunction<ConfigEntries, Optional<ConfigEntries>, String> answerTo;
    private final PersistentTicket ticket;
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private final HealthProbe health;
    private final Optional<RequestHistory> requests;

    /** The open candidates by their ids. Kept as one state, so that none pile up while the user's code hangs. */
    private final Listeners<Map<Long, Entry>> candidates;

    /** The ids of the open candidates whose check has begun. Confined to the callback executor. */
    private final Set<Long> checked = new HashSet<>();

    private final Map<Long, String> answers = new TreeMap<>();
    private Optional<? extends ConfigSnapshot<?>> current = Optional.empty();
    private Optional<Rejection> rejection = Optional.empty();

    /** Why a listener has failed to apply the current snapshot. */
    private Optional<String> failure = Optional.empty();

    private volatile @Nullable Seen seen;

    StatusReporter(
            RecipeContext context,
            ConfigSettings<?> settings,
            BiFunction<ConfigEntries, Optional<ConfigEntries>, String> answerTo,
            Executor executor,
            Executor callbacks) {
        String what = "The status of configuration '" + settings.name() + "', which publishStatus(false) turns off,";
        this.owner = context.sessionOptions().ownerName();
        this.executor = executor;
        this.callbacks = callbacks;
        this.stopTimeout = new Timer(context, executor);
        this.answerTo = answerTo;
        this.health = new HealthProbe(context, settings, executor, this::write, this::announceStop);
        this.requests =
                settings.requestCounts().map(counts -> new RequestHistory(counts, new Timer(context, executor)));
        this.ticket = new PersistentTicket(
                context, executor, what, settings.keys().instances(), "instance", value(), () -> {});
        this.candidates = new Listeners<>("the checks of configuration '" + settings.name() + "'", callbacks);
        candidates.add(this::checkNew);
    }

    /**
     * Takes the ticket. Publishers ask this instance from then on, also before its first snapshot.
     *
     * @return completes when the first attempt to take it has succeeded or failed
     */
    CompletableFuture<Void> start() {
        ticket.join();
        requests.ifPresent(RequestHistory::start);
        return ticket.afterFirstAttempt();
    }

    /** Notes that the watcher is about to run another snapshot. */
    void beginChange() {
        requests.ifPresent(RequestHistory::beginChange);
    }

    /**
     * Reports a decision.
     *
     * @param failed why a listener has failed to apply the snapshot
     */
    void report(Optional<? extends ConfigSnapshot<?>> running, Optional<Rejection> refused, Optional<String> failed) {
        current = running;
        rejection = refused;
        failure = failed;
        requests.ifPresent(history -> running.ifPresent(history::follow));
        health.follow(
                running.filter(snapshot -> snapshot.origin() == Origin.CANARY).map(ConfigSnapshot::revision));
        write();
    }

    /** Lets the user's code check the new candidates in a tree. */
    void check(ConfigStore store, ConfigTree tree) {
        seen = new Seen(store, tree);
        Map<Long, Entry> open = new TreeMap<>();
        tree.owned(ConfigTree.CANDIDATE).forEach(entry -> open.put(entry.createRevision(), entry));
        if (!open.equals(openCandidates())) {
            answers.keySet().retainAll(open.keySet());
            candidates.setState(open);
        }
    }

    /** Reports the request counts if the rollout in a tree asks for them. */
    void answerRollout(ConfigTree tree) {
        // A rollout that another one has replaced may still have its entry.
        if (requests.isPresent()
                && requests.get()
                        .answer(tree.owned(ConfigTree.COUNTS)
                                .filter(entry -> entry.optionalValue().isPresent())
                                .max(Comparator.comparingLong(Entry::createRevision)))) {
            write();
        }
    }

    /** Releases the ticket. The future completes when the session is no longer needed, and never fails. */
    CompletableFuture<?> close() {
        CompletableFuture<?> announced = announceStop();
        requests.ifPresent(RequestHistory::close);
        health.follow(Optional.empty());
        if (announced.isDone()) {
            release();
            return announced;
        }
        stopTimeout.set(STOP_TIMEOUT, () -> announced.cancel(false));
        return announced.handleAsync(
                (done, late) -> {
                    stopTimeout.cancel();
                    release();
                    return true;
                },
                executor);
    }

    private void release() {
        ticket.close().thenAccept(removed::complete);
    }

    /** Completes after {@link #close()}, when the status is gone or its session has ended. It never fails. */
    CompletableFuture<Void> whenRemoved() {
        return removed;
    }

    /** Asks each rollout to replace this instance. A canary with a problem must count as failed, so it does not ask. */
    private CompletableFuture<?> announceStop() {
        Seen last = seen;
        boolean hasFailed = failure.or(health::problem).isPresent()
                && current.filter(snapshot -> snapshot.origin() == Origin.CANARY)
                        .isPresent();
        if (last == null || hasFailed || last.store().session().state() != SessionState.CONNECTED) {
            return completedFuture(false);
        }
        return CompletableFuture.allOf(last.tree()
                .owned(ConfigTree.ROLLOUT)
                .map(rollout ->
                        OrderlyStops.add(last.store().session(), rollout).exceptionally(lost -> false))
                .toArray(CompletableFuture<?>[]::new));
    }

    private Map<Long, Entry> openCandidates() {
        return requireNonNullElse(candidates.state(), Map.of());
    }

    private void checkNew(Map<Long, Entry> open) {
        checked.retainAll(open.keySet());
        open.forEach((id, entry) -> {
            if (checked.add(id)) {
                StoredRevision.parse(entry).ifPresent(candidate -> {
                    Consumer<Optional<ConfigEntries>> reply = published -> {
                        String answer = answerTo.apply(candidate.entries(), published);
                        executor.execute(() -> answer(id, answer));
                    };
                    if (entry.key().name().startsWith(ConfigTree.CANARY_CANDIDATE)) {
                        readPublished().thenApply(Optional::of).thenAcceptAsync(reply, callbacks);
                    } else {
                        reply.accept(Optional.empty());
                    }
                });
            }
        });
    }

    /** Reads what the publisher compares its candidate with. The watcher may run another revision, or none yet. */
    private CompletableFuture<ConfigEntries> readPublished() {
        Seen last = requireNonNull(seen);
        return completedFuture(last.tree())
                .thenCompose(tree -> Failures.retryUntilServed(
                        last.store().session(),
                        () -> last.store().content(tree, tree.head().published())))
                .thenApply(Content::entries)
                .exceptionallyCompose(unread -> Failures.cause(unread) instanceof InvalidConfigException
                        ? completedFuture(ConfigEntries.EMPTY)
                        : failedFuture(unread));
    }

    private void answer(long id, String answer) {
        if (openCandidates().containsKey(id)) {
            answers.put(id, answer);
            write();
        }
    }

    private void write() {
        ticket.update(value());
    }

    private Bytes value() {
        return InstanceEntry.format(
                owner,
                current,
                rejection,
                failure.or(health::problem),
                health.state(),
                requests.map(RequestHistory::report),
                answers);
    }
}
