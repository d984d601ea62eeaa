package io.quorate.config.internal.publishing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.RolloutPlan;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.config.UpdateParts;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.Head;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.PublisherCall;
import io.quorate.internal.Durations;
import io.quorate.recipe.Failures;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one rollout on one session. The new revision is a canary: only chosen instances run it. The canary counts only
 * while an entry of this session exists, the <i>marker</i>. The methods are in the order of the steps:
 *
 * <ol>
 *   <li>Start: create the marker, watch the instances, and publish the canary to those of the first stage.
 *   <li>Run the stages. Each gives the canary to more instances and then <i>bakes</i>: it waits while they stay
 *       healthy. If one of them shuts down in an orderly way, the stage begins again with a replacement.
 *   <li>Promote the canary to all instances if each stage has passed. Otherwise withdraw it.
 *   <li>Clean up, whatever has happened. A failure in step 1 leads directly here.
 * </ol>
 *
 * <p>A rollout ends early in three ways, and each removes the marker:
 *
 * <ul>
 *   <li>A stage fails, for example because {@link #requireStageHealthy} finds a failed health check. The remaining
 *       stages are skipped, {@link #withdraw} records the reason, and the caller normally gets a
 *       {@link RolloutWithdrawnException}.
 *   <li>The caller cancels. That fails the current wait or publish. After step 1, this leads to {@link #withdraw} too,
 *       which then records no reason and does not wait for the instances. A promotion that was already sent may still
 *       succeed.
 *   <li>The publisher dies. The marker disappears with its session.
 * </ul>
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
    private final RolloutView view;

    /** Fails when a watch ends. */
    private final CompletableFuture<Boolean> watching = new CompletableFuture<>();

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
        this.view = new RolloutView(store, marker, executor, () -> onChange.run(), watching::completeExceptionally);
        this.errors = new ErrorWatch(store.session(), question, plan, executor, this::users, () -> onChange.run());
    }

    CompletableFuture<Publication> begin() {
        return createMarker()
                .thenComposeAsync(created -> startWatching(), executor)
                .thenComposeAsync(ready -> publishToFirstStage(), executor)
                .thenComposeAsync(first -> first.isChange() ? continueAfter(first) : completedFuture(first), executor)
                .whenCompleteAsync((published, failure) -> cleanUp(), executor)
                // A cancelled future would skip the clean-up above, so the caller gets a copy.
                .copy();
    }

    private CompletableFuture<Publication> continueAfter(Publication first) {
        revision = first.revision();
        reportFirstCheck(first);
        return runStages()
                .handleAsync((done, failure) -> failure == null ? promote() : withdraw(failure), executor)
                .thenCompose(result -> result)
                .thenApplyAsync(
                        last -> new Publication(last.revision(), true, last.check(), Optional.of(errors.evidence())),
                        executor);
    }

    // ---- 1. Start

    private CompletableFuture<?> createMarker() {
        return store.session()
                .commit(Commit.builder()
                        .createOwned(marker, null)
                        .createOwned(question, null)
                        .build());
    }

    private CompletableFuture<Boolean> startWatching() {
        view.start();
        return await(ChronoUnit.FOREVER.getDuration(), view::isLoaded);
    }

    private CompletableFuture<Publication> publishToFirstStage() {
        return publish(update, Optional.of(plan.stages().get(0)), false);
    }

    private void reportFirstCheck(Publication first) {
        first.check().ifPresent(check -> progress.accept("revision " + revision + ": " + check));
        if (!witnesses.unused().isEmpty()) {
            progress.accept("no instance uses, and so none tries: " + String.join(", ", witnesses.unused()));
        }
    }

    // ---- 2. Run the stages

    private CompletableFuture<?> runStages() {
        // The instances of the first stage have the canary already.
        CompletableFuture<?> stages = repeatAfterStop(plan.stages().get(0), bake(), Set.of());
        for (RolloutPlan.Stage target : plan.stages().subList(1, plan.stages().size())) {
            stages = stages.thenComposeAsync(done -> runStage(target), executor);
        }
        return stages;
    }

    private CompletableFuture<Boolean> runStage(RolloutPlan.Stage target) {
        CompletableFuture<?> stage = widen(target).thenComposeAsync(widened -> bake(), executor);
        return repeatAfterStop(target, stage, Set.of());
    }

    private CompletableFuture<Publication> widen(RolloutPlan.Stage target) {
        return publish(promotion(), Optional.of(target), true);
    }

    /** Waits until the instances of the canary run it, and then for the time that they must stay healthy. */
    private CompletableFuture<?> bake() {
        List<SessionId> chosen = view.head().canary().map(Canary::instances).orElse(List.of());
        // A stage that adds no instance has nothing to test.
        if (!chosen.isEmpty() && baked.containsAll(chosen)) {
            return completedFuture(true);
        }
        baked = chosen;
        return awaitApplied()
                .thenComposeAsync(
                        isApplied -> {
                            requireAppliedInTime(isApplied);
                            reportRunning();
                            return observeForBakeTime();
                        },
                        executor)
                .thenComposeAsync(done -> awaitLastRequestCounts().thenRunAsync(this::judgeStage, executor), executor);
    }

    private CompletableFuture<Boolean> awaitApplied() {
        return await(plan.applyTimeout(), () -> {
            requireStageHealthy(/* isApplied= */ false);
            return late().isEmpty();
        });
    }

    private void requireAppliedInTime(boolean isApplied) {
        if (!isApplied) {
            throw new StageFailure(names(late()) + " did not apply it within " + Durations.format(plan.applyTimeout()));
        }
    }

    private void reportRunning() {
        List<InstanceEntry> unchecked = onCanary()
                .filter(entry -> entry.has(InstanceEntry.Health.NO_CHECK))
                .toList();
        progress.accept("running on " + names(onCanary().toList())
                + (unchecked.isEmpty() ? "" : "; no health check on " + names(unchecked)));
    }

    /** Only a failure ends this wait early. */
    private CompletableFuture<Boolean> observeForBakeTime() {
        errors.beginStage(revision);
        return await(plan.bakeTime(), () -> {
            requireStageHealthy(/* isApplied= */ true);
            return false;
        });
    }

    private CompletableFuture<Boolean> awaitLastRequestCounts() {
        errors.askLastTime();
        return await(ErrorWatch.INTERVAL, () -> {
            requireStageHealthy(/* isApplied= */ true);
            return errors.isAnswered();
        });
    }

    private void judgeStage() {
        String evidence = errors.endStage().summary();
        requireStageHealthy(/* isApplied= */ true);
        progress.accept("no problem for " + Durations.format(plan.bakeTime()) + "; " + evidence);
    }

    /** Throws if the stage has failed. {@code isApplied} says that all its instances have begun to run the canary. */
    private void requireStageHealthy(boolean isApplied) {
        if (!view.head().rollout().equals(marker.name())) {
            throw new StageFailure(view.head().withdrawn().getOrDefault(revision, Head.ENDED_BY_OPERATOR));
        }
        List<Instance> present = view.status().instances().stream()
                .filter(instance -> !view.hasAnnouncedStop(instance.session()))
                .toList();
        requireSound(revision, baked, isApplied, present, view.known());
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
            // An instance reports a failed health check as its problem.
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

    // ---- 3. Promote or withdraw

    /** Publishes the revision to all instances. Withdraws it if that fails, unless it may have been published. */
    private CompletableFuture<Publication> promote() {
        return publishToAll()
                .thenComposeAsync(published -> report(true).thenApply(done -> published), executor)
                .exceptionallyComposeAsync(
                        failure -> Failures.cause(failure) instanceof OutcomeUnknownException
                                ? failedFuture(failure)
                                : withdraw(failure),
                        executor);
    }

    /** An instance that stops now needs no replacement, because it has had its bake time. */
    private CompletableFuture<Publication> publishToAll() {
        return unlessStopped(publish(promotion(), Optional.empty(), true), this::publishToAll);
    }

    /** Records the reason, removes the marker, and waits until the instances have left the canary. */
    private CompletableFuture<Publication> withdraw(Throwable failure) {
        errors.close();
        RolloutWithdrawnException withdrawn = explain(Failures.cause(failure));
        // Only the reason depends on this commit. The removal of the entry withdraws the canary in any case.
        return store.withdrawRollout(call, marker.name(), withdrawn.reason())
                .exceptionally(notRecorded -> false)
                .thenCompose(recorded -> store.release(marker))
                .thenComposeAsync(released -> lastHead(), executor)
                .thenComposeAsync(last -> finishWithdrawal(last, withdrawn), executor);
    }

    private CompletableFuture<Publication> finishWithdrawal(Head last, RolloutWithdrawnException withdrawn) {
        // Until the marker was gone, an operator could promote the canary.
        if (last.history().contains(revision)) {
            progress.accept("an operator has promoted it");
            return report(true).thenApply(done -> new Publication(revision, true, Optional.empty(), Optional.empty()));
        }
        progress.accept(withdrawn.reason());
        return report(false).thenCompose(done -> failedFuture(withdrawn));
    }

    /** The watch of an expired session may have missed a promotion, so the next session reads the head. */
    private CompletableFuture<Head> lastHead() {
        if (store.session().state() != SessionState.EXPIRED) {
            return completedFuture(view.head());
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
        return await(
                        plan.applyTimeout(),
                        () -> view.status().instances().stream().allMatch(hasFollowed))
                .handleAsync(
                        (done, failure) -> {
                            progress.accept(failure == null ? outcome + "; " + view.status() : outcome);
                            return true;
                        },
                        executor);
    }

    // ---- 4. Clean up

    private void cleanUp() {
        errors.close();
        view.close();
        store.release(marker);
        store.release(question);
    }

    // ---- If an instance of the canary shuts down in an orderly way

    /**
     * Repeats a stage if an instance stops in an orderly way.
     *
     * @param stopped the instances that have stopped in this stage so far
     */
    private CompletableFuture<Boolean> repeatAfterStop(
            RolloutPlan.Stage target, CompletableFuture<?> stage, Set<SessionId> stopped) {
        return unlessStopped(stage.thenApply(done -> true), () -> repeatStage(target, stopped));
    }

    private CompletableFuture<Boolean> repeatStage(RolloutPlan.Stage target, Set<SessionId> stopped) {
        List<SessionId> gone = baked.stream().filter(view::hasAnnouncedStop).toList();
        Set<SessionId> all = new HashSet<>(stopped);
        all.addAll(gone);
        String event =
                gone.stream().map(session -> nameOf(session, view.known())).collect(Collectors.joining(", "))
                        + " has stopped";
        if (all.size() > allowedStops(witnesses.all().size() + stopped.size())) {
            throw new StageFailure(event + "; with " + all.size() + " stops in one stage, the change may be the cause");
        }
        progress.accept(event + "; the stage begins again");
        Witnesses before = witnesses;
        CompletableFuture<?> again = widen(target).thenComposeAsync(replaced -> bakeAgain(before), executor);
        return repeatAfterStop(target, again, all);
    }

    private CompletableFuture<?> bakeAgain(Witnesses before) {
        List<String> lost = witnesses.lostSince(before);
        if (!lost.isEmpty()) {
            throw new StageFailure("no instance is left that uses " + String.join(", ", lost));
        }
        baked = List.of();
        return bake();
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
                    return view.<T>afterReadingStops(
                            () -> view.hasAnnouncedStop(absent) ? instead.get() : failedFuture(failure));
                },
                executor);
    }

    // ---- Shared by the steps

    /**
     * Tests a condition now and after each change. Completes with true once it holds, or with false after a time. Fails
     * if the condition throws, if the call is cancelled, or if a watch ends.
     */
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

    private ConfigUpdate promotion() {
        ConfigUpdate promotion = ConfigUpdate.promote(revision);
        return UpdateParts.of(update).checkTimeout().map(promotion::checkWithin).orElse(promotion);
    }

    /** Returns the instances that use the change. The requests of another application say nothing about it. */
    private List<InstanceEntry> users() {
        Set<SessionId> users = Set.copyOf(witnesses.all());
        return view.instances()
                .filter(entry -> users.contains(entry.instance().session()))
                .toList();
    }

    private Stream<InstanceEntry> onCanary() {
        return view.instances().filter(entry -> baked.contains(entry.instance().session()));
    }

    private List<InstanceEntry> late() {
        return onCanary()
                .filter(entry -> entry.instance().revision() != revision || entry.has(InstanceEntry.Health.PENDING))
                .toList();
    }

    private static String nameOf(SessionId session, Collection<Instance> known) {
        return known.stream()
                .filter(instance -> instance.session().equals(session))
                .map(Instance::owner)
                .findFirst()
                .orElse(session.toString());
    }

    private static String names(List<InstanceEntry> entries) {
        return entries.stream().map(entry -> entry.instance().owner()).sorted().collect(Collectors.joining(", "));
    }
}
