package io.quorate.embedded.sim.recipes;

import io.quorate.QuorateException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.embedded.sim.SimRandom;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.embedded.sim.recipes.ConfigCall.Kind;
import io.quorate.embedded.sim.recipes.ConfigCall.Result;
import io.quorate.recipe.Failures;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishers that race with plain and forced updates, rollbacks, canaries and rollouts. Their links stall, and their
 * callers cancel. Each client also has a watcher. {@link ConfigTruth} checks the publishers.
 *
 * <p>Checks that a watcher sees each revision exactly as committed, and a canary only if that names one of its
 * sessions. Its revisions increase, unless it leaves a canary. Finally all calls end, no rollout is left, and all
 * watchers run the published revision, even those whose codec failed when it was published.
 */
final class ConfigWorkload implements Workload {

    private static final List<Kind> WITHOUT_CANARY =
            List.of(Kind.PUBLISH, Kind.PUBLISH, Kind.FORCE, Kind.ROLLBACK, Kind.CANARY, Kind.ROLLOUT, Kind.ROLLOUT);
    private static final List<Kind> WITH_CANARY = Stream.concat(
                    Stream.of(Kind.values()), Stream.of(Kind.PROMOTE, Kind.PROMOTE, Kind.WITHDRAW))
            .toList();
    private static final List<String> STAGES = List.of("1", "1,2", "1,100%");

    /** The values of {@link ConfigCall#HARMFUL}. */
    private static final String TO_HEALTH = "to the health";

    private static final String TO_LISTENER = "to a listener";

    private final SimulatedEngine engine;
    private final SimRandom random;
    private final ConfigTruth truth;
    private final List<Instance> all = new ArrayList<>();
    private final Set<String> results = new TreeSet<>();
    private int calls;

    ConfigWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.random = engine.random();
        this.truth = new ConfigTruth(engine);
    }

    /** The watcher and the publisher of one client. */
    private final class Instance {
        private final RecipeClient client;
        private final ConfigWatcher<ConfigEntries> watcher;
        private final ConfigPublisher publisher;
        private final Set<Long> sessions = new TreeSet<>();
        private @Nullable ConfigSnapshot<ConfigEntries> last;
        private @Nullable ConfigCall open;

        Instance(RecipeClient client) {
            this.client = client;
            ConfigCodec<ConfigEntries> codec = entries -> {
                if (client.userCode() == RecipeClient.UserCode.FAILS) {
                    throw new IllegalStateException("the codec fails");
                }
                return entries;
            };
            this.watcher = ConfigWatcher.builder(ConfigTruth.NAME, codec)
                    .publishStatus(client.release() % 2 == 0)
                    .healthCheck(this::problems)
                    .start(client.quorate());
            this.publisher = client.quorate().configPublisher(ConfigTruth.NAME);
            watcher.onChange(change -> seen(change.after()));
        }

        // ---- the watcher

        private List<String> problems() {
            return harms(watcher.current(), TO_HEALTH) ? List.of("the value is harmful") : List.of();
        }

        private void noteSession() {
            Session session = client.session();
            if (session != null) {
                sessions.add(session.id().value());
            }
        }

        private void seen(ConfigSnapshot<ConfigEntries> snapshot) {
            long revision = snapshot.revision();
            String what = client.name() + " sees " + summary(snapshot);
            client.trace(() -> "sees " + summary(snapshot));
            noteSession();
            if (!snapshot.value().equals(truth.contentOf(revision))) {
                engine.violated("SeenIsCommitted", what + " with other content than was committed");
            }
            if (snapshot.origin() == Origin.CANARY
                    ? !truth.wasCanaryFor(revision, sessions)
                    : !truth.wasPublished(revision)) {
                engine.violated("CanaryReachesOnlyItsSessions", what + " with the sessions " + sessions);
            }
            if (last != null
                    && (revision == last.revision()
                            || (revision < last.revision() && last.origin() != Origin.CANARY))) {
                engine.violated("RevisionsRise", what + " after " + summary(last));
            }
            last = snapshot;
            if (harms(snapshot, TO_LISTENER)) {
                throw new IllegalStateException("the value is harmful");
            }
        }

        boolean runs(long revision) {
            return watcher.latest()
                    .filter(snapshot -> snapshot.revision() == revision && snapshot.origin() == Origin.BACKEND)
                    .isPresent();
        }

        // ---- the publisher

        void callLater() {
            client.later(250, this::call);
        }

        private void call() {
            if (client.isClosing()) {
                return;
            }
            boolean hasCanary = truth.canary() != 0;
            boolean hasRollout = hasCanary && !truth.catchUp().rollout().isEmpty();
            if (engine.areFaultsOver()) {
                // Only an operator ends a canary, but a rollout must end by itself.
                if (hasCanary && !hasRollout) {
                    begin(newCall(Kind.WITHDRAW));
                } else {
                    callLater();
                }
            } else if (hasRollout && random.chance(0.7)) {
                // Otherwise hardly any rollout would reach its last stage.
                callLater();
            } else {
                disturb(begin(newCall(any(hasCanary ? WITH_CANARY : WITHOUT_CANARY))));
            }
        }

        private ConfigCall newCall(Kind kind) {
            long canary = truth.canary();
            long earlier = random.between(0, truth.catchUp().published());
            ConfigUpdate update = switch (kind) {
                case PUBLISH -> random.chance(0.3) ? change().ifRevision(last == null ? 0 : last.revision()) : change();
                case FORCE -> change().force().keepHistory(random.chance(0.3) ? 2 : 20);
                case ROLLBACK -> ConfigUpdate.rollbackTo(earlier);
                case CANARY -> forSome(change());
                case ROLLOUT ->
                    random.chance(0.4)
                            ? change().set(ConfigCall.HARMFUL, any(List.of(TO_HEALTH, TO_LISTENER)))
                            : change();
                case PROMOTE -> ConfigUpdate.promote(canary);
                case WIDEN -> forSome(ConfigUpdate.promote(canary));
                case WITHDRAW -> ConfigUpdate.create();
            };
            long target = kind == Kind.ROLLBACK ? earlier : kind == Kind.PROMOTE || kind == Kind.WIDEN ? canary : 0;
            return new ConfigCall("call " + ++calls, kind, update.checkWithin(millis(20, 400)), target);
        }

        /** Each client has a key of its own, so that a lost update shows in the content. */
        private ConfigUpdate change() {
            String value = Integer.toString(calls);
            return ConfigUpdate.create()
                    .set("shared", value)
                    .set(client.name(), value)
                    .removeIfPresent(ConfigCall.HARMFUL);
        }

        private ConfigUpdate forSome(ConfigUpdate update) {
            return random.chance(0.5)
                    ? update.asCanaryFor(List.of(any(all).client.instanceName()))
                    : update.asCanaryForPercent(1 + random.below(100));
        }

        private CompletableFuture<?> begin(ConfigCall call) {
            client.trace(() -> "begins " + call);
            truth.began(call);
            open = call;
            CompletableFuture<?> future = switch (call.kind) {
                case WITHDRAW -> publisher.withdrawCanaryAsync();
                case ROLLOUT ->
                    publisher.rollOutAsync(
                            call.update,
                            Rollout.inStages(any(STAGES)).bake(millis(0, 150)).applyWithin(millis(50, 900)));
                default -> publisher.publishAsync(call.update);
            };
            future.whenComplete((value, failure) -> {
                end(call, value, failure == null ? null : Failures.cause(failure));
                callLater();
            });
            return future;
        }

        /** Stalls the link during some calls, and cancels some, as an interrupt or a timeout does. */
        private void disturb(CompletableFuture<?> call) {
            boolean stalls = random.chance(0.15);
            if (stalls) {
                engine.after(random.between(1, random.chance(0.5) ? 30_000 : 200_000), this::stall);
            }
            if (random.chance(stalls ? 0.5 : 0.15)) {
                client.later(random.chance(0.5) ? 20 : 200, () -> call.cancel(true));
            }
        }

        private void stall() {
            if (client.isAlive() && !engine.areFaultsOver()) {
                client.trace(() -> "stalls");
                client.process().cut();
                engine.after(random.between(20_000, 1_000_000), client.process()::restore);
            }
        }

        private void end(ConfigCall call, @Nullable Object value, @Nullable Throwable failure) {
            long revision = 0;
            Result result;
            if (value instanceof ConfigPublisher.Publication publication) {
                revision = publication.revision();
                result = Result.CONFIRMED;
            } else if (value instanceof Boolean wasRunning) {
                result = wasRunning ? Result.CONFIRMED : Result.FAILED;
            } else if (failure instanceof RolloutWithdrawnException withdrawn) {
                revision = withdrawn.revision();
                // The canary of a closing client lasts until the backend has ended its session.
                result = client.isClosing() ? Result.UNKNOWN : Result.WITHDRAWN;
            } else if (failure instanceof QuorateException known) {
                result = known.outcome() == QuorateException.Outcome.UNKNOWN ? Result.UNKNOWN : Result.FAILED;
            } else {
                if (!(failure instanceof CancellationException)) {
                    engine.violated("FailureIsTyped", call + " ends with " + failure);
                }
                result = Result.CANCELLED;
            }
            client.trace(() -> "ends " + call.name + " as " + result + ": " + (failure == null ? value : failure));
            open = null;
            results.add((call.isHarmful() ? "harmful " : "") + call.kind + " " + result);
            truth.ended(call, result, revision);
        }
    }

    private static boolean harms(ConfigSnapshot<ConfigEntries> snapshot, String how) {
        return snapshot.value().text(ConfigCall.HARMFUL).filter(how::equals).isPresent();
    }

    private static String summary(ConfigSnapshot<?> snapshot) {
        return "revision " + snapshot.revision() + " from " + snapshot.origin();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }

    private Duration millis(long least, long most) {
        return Duration.ofMillis(random.between(least, most));
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        all.add(instance);
        instance.callLater();
    }

    @Override
    public void check() {
        truth.catchUp();
        for (Instance instance : List.copyOf(all)) {
            instance.noteSession();
            if (!instance.client.isAlive()) {
                all.remove(instance);
                if (instance.open != null) {
                    truth.ended(instance.open, Result.UNKNOWN, 0);
                }
            }
        }
    }

    @Override
    public boolean hasProgressed() {
        long published = truth.catchUp().published();
        return truth.canary() == 0
                && all.stream().allMatch(instance -> instance.open == null && instance.runs(published))
                && truth.ownedEntries().isEmpty();
    }

    @Override
    public void checkEnd() {
        truth.catchUp();
    }

    @Override
    public int lengthFactor() {
        return 3;
    }

    @Override
    public Set<String> sightings() {
        return results;
    }

    @Override
    public String describe() {
        return "configuration: " + truth.catchUp() + ", entries " + truth.ownedEntries() + ", instances "
                + all.stream()
                        .map(instance -> instance.client.name() + " runs "
                                + instance.watcher
                                        .latest()
                                        .map(ConfigWorkload::summary)
                                        .orElse("nothing")
                                + (instance.open == null ? "" : " and waits for " + instance.open))
                        .toList();
    }
}
