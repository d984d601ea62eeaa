package io.quorate.config.internal.publishing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.RolloutPlan;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.config.UpdateParts;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.Head;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.OrderlyStops;
import io.quorate.config.internal.storage.PublisherCall;
import io.quorate.internal.Durations;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Projection;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.SessionState;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one rollout on one session. The new revision is a canary: only chosen instances run it. Each stage is an
 * ordinary publish that gives it to further instances. The stage then bakes, which is to wait while they stay healthy.
 *
 * <p>The canary counts only while an entry of this session exists, the marker. So a failed stage, a cancelled call and
 * the death of the publisher all withdraw it in the same way: that entry disappears. A failed stage first writes its
 * reason into the head, the entry that names the published revision and the canary.
 *
 * <p>Confined to its own serial executor.
 */
final class RolloutRun {

    private final ConfigStore store;
    private final ConfigUpdate update;
    private final RolloutPlan plan;
    private final PublisherCall call;
    private final Consumer<String> progress;
    private final Key marker;

    /** The entry through which {@link ErrorWatch} asks the instances for their request counts. */
    private final Key question;

    private final Executor executor = new SerialExecutor("the rollout of a configuration", Runnable::run);
    private final Timer timer;
    private final ErrorWatch errors;
    private final List<Watch> watches = new ArrayList<>();

    /** Fails when a watch ends. */
    private final CompletableFuture<Boolean> watching = new CompletableFuture<>();

    private final SortedMap<Key, InstanceEntry> instances = new TreeMap<>();

    /** All instances that were seen, for the names of those that disappear. */
    private final Set<Instance> known = new TreeSet<>(
            Comparator.comparingLong(instance -> instance.session().value()));

    private Head head = Head.NONE;

    /** How many of the two watches, on the tree and on the instances, still lack their first batch. */
    private int missingWatches = 2;

    /** Tests the condition that the rollout waits for. */
    private Runnable onChange = () -> {};

    /** The number of the new revision; 0 until the first stage has published it. */
    private long revision;

    /** The instances of the stage that is baking, or that baked last. */
    private List<SessionId> baked = List.of();

    /**
     * The instances that use the change, by the check of the latest stage. Those outside the canary are not updated.
     */
    private Witnesses witnesses = Witnesses.NONE;

    /** The instances that have announced their shutdown, by adding their session to the marker's value. */
    private OrderlyStops stops = OrderlyStops.NONE;

    RolloutRun(
            ConfigStore store, ConfigUpdate update, RolloutPlan plan, PublisherCall call, Consumer<String> progress) {
        this.store = store;
        this.update = update;
        this.plan = plan;
        this.call = call;
        this.progress = progress;
        this.marker = store.newKey(ConfigTree.ROLLOUT);
        this.question = store.newKey(ConfigTree.COUNTS);
        this.timer = new Timer(store.session(), executor);
        this.errors = new ErrorWatch(store.session(), question, plan, executor, this::users, () -> onChange.run());
    }

    CompletableFuture<Publication> begin() {
        return store.session()
                .commit(Commit.builder()
                        .createOwned(marker, null)
                        .createOwned(question, null)
                        .build())
                .thenComposeAsync(created -> watch(), executor)
                .thenComposeAsync(
                        ready -> publish(update, Optional.of(plan.stages().get(0)), false), executor)
                .thenComposeAsync(first -> first.isChange() ? continueAfter(first) : completedFuture(first), executor)
                .whenCompleteAsync(
                        (published, failure) -> {
                            errors.close();
                            watches.forEach(Watch::close);
                            store.release(marker);
                            store.release(question);
                        },
                        executor)
                // A cancelled future would skip the clean-up above, so the caller gets a copy.
                .copy();
    }

    private CompletableFuture<Publication> continueAfter(Publication first) {
        revision = first.revision();
        first.check().ifPresent(check -> progress.accept("revision " + revision + ": " + check));
        if (!witnesses.unused().isEmpty()) {
            progress.accept("no instance uses, and so none tries: " + String.join(", ", witnesses.unused()));
        }
        CompletableFuture<?> stages = replacingStopped(plan.stages().get(0), bake(), Set.of());
        for (RolloutPlan.Stage target : plan.stages().subList(1, plan.stages().size())) {
            stages = stages.thenComposeAsync(
                    done -> replacingStopped(
                            target, widen(target).thenComposeAsync(widened -> bake(), executor), Set.of()),
                    executor);
        }
        return stages.handleAsync((done, failure) -> failure == null ? promote() : withdraw(failure), executor)
                .thenCompose(result -> result)
                .thenApplyAsync(
                        last -> new Publication(last.revision(), true, last.check(), Optional.of(errors.evidence())),
                        executor);
    }

    private CompletableFuture<Publication> widen(RolloutPlan.Stage target) {
        return publish(promotion(), Optional.of(target), true);
    }

    /**
     * Repeats a stage if an instance stops in an orderly way.
     *
     * @param stopped the instances that have stopped in this stage so far
     */
    private CompletableFuture<Boolean> replacingStopped(
            RolloutPlan.Stage target, CompletableFuture<?> stage, Set<SessionId> stopped) {
        return unlessStopped(stage.thenApply(done -> true), () -> {
            List<SessionId> gone = baked.stream().filter(stops::contains).toList();
            Set<SessionId> all = new HashSet<>(stopped);
            all.addAll(gone);
            String event = gone.stream().map(session -> nameOf(session, known)).collect(Collectors.joining(", "))
                    + " has stopped";
            if (all.size() > allowedStops(witnesses.all().size() + stopped.size())) {
                throw new StageFailure(
                        event + "; with " + all.size() + " stops in one stage, the change may be the cause");
            }
            progress.accept(event + "; the stage begins again");
            Witnesses before = witnesses;
            CompletableFuture<?> again = widen(target)
                    .thenComposeAsync(
                            replaced -> {
                                List<String> lost = witnesses.lostSince(before);
                                if (!lost.isEmpty()) {
                                    throw new StageFailure("no instance is left that uses " + String.join(", ", lost));
                                }
                                baked = List.of();
                                return bake();
                            },
                            executor);
            return replacingStopped(target, again, all);
        });
    }

    /**
     * Limits the stops in one stage. The new value may make instances shut themselves down, and unlimited replacement
     * would then stop all of them, one after the other.
     */
    private int allowedStops(int users) {
        return Math.max(users < 4 ? 1 : 2, baked.size() / 4);
    }

    /** Continues in another way if the only failure is the absence of an instance that has announced its stop. */
    private <T> CompletableFuture<T> unlessStopped(CompletableFuture<T> work, Supplier<CompletableFuture<T>> instead) {
        return work.exceptionallyComposeAsync(
                failure -> {
                    SessionId absent = Failures.cause(failure) instanceof StageFailure stage ? stage.absent() : null;
                    if (absent == null) {
                        return failedFuture(failure);
                    }
                    // Read the marker again: the instance's absence may be noticed before the watch reports its
                    // announcement.
                    return store.tree()
                            .thenComposeAsync(
                                    tree -> {
                                        stops = tree.stops(marker.name());
                                        return stops.contains(absent) ? instead.get() : failedFuture(failure);
                                    },
                                    executor);
                },
                executor);
    }

    /** An instance that stops now needs no replacement, because it has had its bake time. */
    private CompletableFuture<Publication> publishToAll() {
        return unlessStopped(publish(promotion(), Optional.empty(), true), this::publishToAll);
    }

    private CompletableFuture<Publication> promote() {
        return publishToAll()
                .thenComposeAsync(published -> report(true).thenApply(done -> published), executor)
                .exceptionallyComposeAsync(
                        failure -> Failures.cause(failure) instanceof OutcomeUnknownException
                                ? failedFuture(failure)
                                : withdraw(failure),
                        executor);
    }

    private ConfigUpdate promotion() {
        ConfigUpdate promotion = ConfigUpdate.promote(revision);
        return UpdateParts.of(update).checkTimeout().map(promotion::checkWithin).orElse(promotion);
    }

    private CompletableFuture<Publication> publish(
            ConfigUpdate stage, Optional<RolloutPlan.Stage> size, boolean continues) {
        PublishRequest request =
                new PublishRequest(stage.requireAnswer(), size.map(CanaryTarget.Share::new), marker.name(), continues);
        Publish publish = new Publish(store, request, call);
        return publish.begin()
                .thenApplyAsync(
                        published -> {
                            witnesses = publish.witnesses();
                            return published;
                        },
                        executor);
    }

    /** Waits until the instances of the canary run it, and then for the time that they must stay healthy. */
    private CompletableFuture<?> bake() {
        List<SessionId> chosen = head.canary().map(Canary::instances).orElse(List.of());
        // A stage that adds no instance has nothing to test.
        if (!chosen.isEmpty() && baked.containsAll(chosen)) {
            return completedFuture(true);
        }
        baked = chosen;
        return await(plan.applyTimeout(), () -> {
                    requireSound(false);
                    return late().isEmpty();
                })
                .thenComposeAsync(
                        isApplied -> {
                            if (!isApplied) {
                                throw new StageFailure(names(late()) + " did not apply it within "
                                        + Durations.format(plan.applyTimeout()));
                            }
                            List<InstanceEntry> unchecked = onCanary()
                                    .filter(entry -> entry.has(InstanceEntry.Health.NO_CHECK))
                                    .toList();
                            progress.accept("running on " + names(onCanary().toList())
                                    + (unchecked.isEmpty() ? "" : "; no health check on " + names(unchecked)));
                            errors.beginStage(revision);
                            return await(plan.bakeTime(), () -> {
                                requireSound(true);
                                return false;
                            });
                        },
                        executor)
                .thenComposeAsync(done -> endStage(), executor);
    }

    /** Waits for the last request counts of a stage, and reports its outcome. */
    private CompletableFuture<?> endStage() {
        errors.askLastTime();
        return await(ErrorWatch.INTERVAL, () -> {
                    requireSound(true);
                    return errors.isAnswered();
                })
                .thenRunAsync(
                        () -> {
                            String evidence = errors.endStage().summary();
                            requireSound(true);
                            progress.accept("no problem for " + Durations.format(plan.bakeTime()) + "; " + evidence);
                        },
                        executor);
    }

    /** Returns the instances that use the change. The requests of another application say nothing about it. */
    private List<InstanceEntry> users() {
        Set<SessionId> users = Set.copyOf(witnesses.all());
        return instances.values().stream()
                .filter(entry -> users.contains(entry.instance().session()))
                .toList();
    }

    private Stream<InstanceEntry> onCanary() {
        return instances.values().stream()
                .filter(entry -> baked.contains(entry.instance().session()));
    }

    private List<InstanceEntry> late() {
        return onCanary()
                .filter(entry -> entry.instance().revision() != revision || entry.has(InstanceEntry.Health.PENDING))
                .toList();
    }

    /** Throws if the stage has failed. {@code isApplied} says that all its instances have begun to run the canary. */
    private void requireSound(boolean isApplied) {
        if (!head.rollout().equals(marker.name())) {
            throw new StageFailure(head.withdrawn().getOrDefault(revision, Head.ENDED_BY_OPERATOR));
        }
        List<Instance> present = status().instances().stream()
                .filter(instance -> !stops.contains(instance.session()))
                .toList();
        requireSound(revision, baked, isApplied, present, known);
        errors.problem().ifPresent(reason -> {
            throw new StageFailure(reason);
        });
    }

    /**
     * Throws if a canary must be withdrawn.
     *
     * @param isApplied whether all instances of the canary have begun to run it
     * @param present the instances that are known to be alive
     * @param known further instances, for their names
     */
    static void requireSound(
            long revision,
            List<SessionId> canary,
            boolean isApplied,
            List<Instance> present,
            Collection<Instance> known) {
        for (Instance instance : present) {
            Optional<String> problem = instance.refusal()
                    .filter(refusal -> refusal.revision() == revision)
                    .map(refusal -> "refuses it: " + refusal.reason())
                    .or(() -> instance.problem().filter(any -> instance.revision() == revision));
            if (problem.isPresent()) {
                throw new StageFailure(instance.owner() + " " + problem.get());
            }
            boolean runsAnother = instance.origin().isPresent() && instance.revision() != revision;
            if (isApplied && runsAnother && canary.contains(instance.session())) {
                throw new StageFailure(instance.owner() + " no longer runs it");
            }
        }
        Set<SessionId> missing = new HashSet<>(canary);
        present.forEach(instance -> missing.remove(instance.session()));
        canary.stream().filter(missing::contains).findFirst().ifPresent(session -> {
            throw new StageFailure(nameOf(session, known) + " has disappeared, or does not answer", session);
        });
    }

    private static String nameOf(SessionId session, Collection<Instance> known) {
        return known.stream()
                .filter(instance -> instance.session().equals(session))
                .map(Instance::owner)
                .findFirst()
                .orElse(session.toString());
    }

    private CompletableFuture<Publication> withdraw(Throwable failure) {
        errors.close();
        RolloutWithdrawnException withdrawn = explain(Failures.cause(failure));
        // Only the reason depends on this commit. The removal of the entry withdraws the canary in any case.
        return store.withdrawRollout(call, marker.name(), withdrawn.reason())
                .exceptionally(notRecorded -> false)
                .thenCompose(recorded -> store.release(marker))
                .thenComposeAsync(released -> lastHead(), executor)
                .thenComposeAsync(
                        last -> {
                            // Until the entry was gone, an operator could promote the canary.
                            boolean isPublished = last.history().contains(revision);
                            progress.accept(isPublished ? "an operator has promoted it" : withdrawn.reason());
                            return report(isPublished)
                                    .thenCompose(done -> isPublished
                                            ? completedFuture(
                                                    new Publication(revision, true, Optional.empty(), Optional.empty()))
                                            : failedFuture(withdrawn));
                        },
                        executor);
    }

    /** The watch of an expired session may have missed a promotion, so the next session reads the head. */
    private CompletableFuture<Head> lastHead() {
        if (store.session().state() != SessionState.EXPIRED) {
            return completedFuture(head);
        }
        return store.context()
                .call(next -> next.snapshot(store.keys().root()))
                .thenApply(snapshot -> ConfigTree.of(snapshot).head())
                .exceptionallyCompose(failure -> failedFuture(new OutcomeUnknownException(
                        "the rollout of revision " + revision + " has ended with its session; read the status",
                        Failures.cause(failure))));
    }

    private RolloutWithdrawnException explain(Throwable cause) {
        if (cause instanceof ConfigRefusedException refused) {
            return new RolloutWithdrawnException(revision, refused.check().toString(), cause);
        }
        return new RolloutWithdrawnException(
                revision,
                cause instanceof QuorateException ? String.valueOf(cause.getMessage()) : "its call has ended",
                cause instanceof StageFailure ? null : cause);
    }

    /** Reports the outcome once the instances have followed it. The future never fails. */
    private CompletableFuture<?> report(boolean isPublished) {
        String outcome = isPublished ? "published" : "withdrawn";
        Predicate<Instance> hasFollowed = instance -> isPublished
                ? instance.revision() >= revision || instance.refusal().isPresent()
                : instance.revision() != revision;
        return await(plan.applyTimeout(), () -> status().instances().stream().allMatch(hasFollowed))
                .handleAsync(
                        (done, failure) -> {
                            progress.accept(failure == null ? outcome + "; " + status() : outcome);
                            return true;
                        },
                        executor);
    }

    private Status status() {
        return new Status(
                head.published(),
                instances.values().stream().map(InstanceEntry::instance).toList(),
                head.canary());
    }

    private static String names(List<InstanceEntry> entries) {
        return entries.stream().map(entry -> entry.instance().owner()).sorted().collect(Collectors.joining(", "));
    }

    /** Completes with true once a condition holds, or with false after a time. Fails if the condition throws. */
    private CompletableFuture<Boolean> await(Duration time, BooleanSupplier condition) {
        CompletableFuture<Boolean> result = call.untilEnd(new CompletableFuture<>());
        watching.whenComplete((never, failure) -> result.completeExceptionally(failure));
        timer.set(time, () -> result.complete(false));
        onChange = () -> {
            try {
                if (!result.isDone() && condition.getAsBoolean()) {
                    result.complete(true);
                }
            } catch (QuorateException e) {
                result.completeExceptionally(e);
            }
        };
        onChange.run();
        return result.whenCompleteAsync((done, failure) -> timer.cancel(), executor);
    }

    private CompletableFuture<Boolean> watch() {
        Projection<SortedMap<Key, Entry>> tree = Projection.entries();
        follow(store.keys().root(), batch -> {
            ConfigTree next = new ConfigTree(store.keys().root(), tree.apply(batch));
            head = next.head();
            stops = next.stops(marker.name());
        });
        follow(
                store.keys().instances(),
                batch -> batch.changes().forEach(change -> {
                    instances.remove(change.key());
                    if (change instanceof WatchBatch.Change.Put put) {
                        InstanceEntry.parse(put.entry()).ifPresent(entry -> {
                            instances.put(entry.key(), entry);
                            known.add(entry.instance());
                        });
                    }
                }));
        return await(ChronoUnit.FOREVER.getDuration(), () -> missingWatches == 0);
    }

    private void follow(Key key, Consumer<WatchBatch> view) {
        watches.add(store.session().watch(key, Watch.Scope.SUBTREE, new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {
                executor.execute(() -> {
                    try {
                        view.accept(batch);
                    } catch (InvalidConfigException e) {
                        onEnd(e);
                    }
                    missingWatches -= batch.initial() ? 1 : 0;
                    onChange.run();
                });
            }

            @Override
            public void onEnd(QuorateException cause) {
                watching.completeExceptionally(cause);
            }
        }));
    }
}
