package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.client.TestContext;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.ServiceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Many instances of a breaker in one world, and an observer with its own session that checks each commit.
 *
 * <p>It always checks that each state follows from the one before it, and that nothing changes under an override. A
 * permit must be owned, and belong to the state and to one of the slots. No two instances may disagree about the state
 * at one revision (N11). The probes of a round never exceed the permitted number.
 */
final class BreakerWorld implements AutoCloseable {

    static final String NAME = "payments";

    private static final Key ROOT = Key.of("/breakers/payments");

    final ModelFixture fixture;
    final Session observer;
    final List<SharedState> history = new ArrayList<>();
    private final CircuitBreakerOptions config;
    private final List<Instance> instances = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Long, String> stateAtRevision = new HashMap<>();
    private final Map<Key, Entry> permits = new HashMap<>();

    /** The probes that are under way. */
    private final List<Call> probes = new ArrayList<>();

    private final List<Call> answered = new ArrayList<>();

    BreakerWorld(long seed, CircuitBreakerOptions config) {
        this.fixture = new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
        this.config = config;
        this.observer = fixture.await(fixture.newBackend().open(fixture.options("observer")));
        history.add(SharedState.INITIAL);
        observer.watch(ROOT, Watch.Scope.SUBTREE, this::check);
    }

    Instance join(String name) {
        return join(name, config);
    }

    Instance join(String name, CircuitBreakerOptions ofItsOwn) {
        Instance instance = new Instance(name, fixture, ofItsOwn);
        instances.add(instance);
        eventually(
                () -> instance.view().authority() != CircuitBreaker.Authority.DETACHED,
                name + " sees the shared state");
        return instance;
    }

    List<Instance> join(int count) {
        List<Instance> joined = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            joined.add(join("i" + i));
        }
        return joined;
    }

    // ---------------------------------------------------------------- time

    void advance(Duration duration) {
        every(Duration.ofMillis(10), duration, () -> {});
    }

    /** Lets time pass, and runs the action at intervals. */
    void every(Duration interval, Duration total, Runnable action) {
        for (long passed = 0; passed < total.toNanos(); passed += interval.toNanos()) {
            action.run();
            fixture.time().advance(interval);
            look();
        }
    }

    void eventually(BooleanSupplier condition, String what) {
        fixture.eventually(
                () -> {
                    look();
                    return condition.getAsBoolean();
                },
                what);
    }

    /** Runs until a condition holds, with an action at intervals; fails if it does not hold within the limit. */
    void until(BooleanSupplier condition, String what, Duration limit, Runnable action) {
        Duration interval = Duration.ofMillis(10);
        for (long passed = 0; !condition.getAsBoolean(); passed += interval.toNanos()) {
            if (passed > limit.toNanos()) {
                throw new AssertionError("not within " + limit + ": " + what + "; the instances are "
                        + instances.stream().map(Instance::view).toList() + ", the state was " + history
                        + ". The trace ends with\n"
                        + String.join("\n", lastOf(fixture.time().trace())));
            }
            every(interval, interval, action);
        }
    }

    private static List<String> lastOf(List<String> trace) {
        return trace.subList(Math.max(0, trace.size() - 40), trace.size());
    }

    // ---------------------------------------------------------------- probes

    /** Makes a call that takes a while, if it is let in, and counts it if it is a probe of the cluster. */
    void slowCall(Instance instance, Duration time, BooleanSupplier succeeds) {
        begin(instance).ifPresent(call -> fixture.time().after(time, () -> call.end(succeeds.getAsBoolean())));
    }

    /** Begins a call, if it is let in. */
    Optional<Call> begin(Instance instance) {
        CircuitBreaker.View before = instance.view();
        return instance.breaker.tryAcquirePermission().map(permission -> {
            boolean isProbe = before.state() == CircuitBreaker.State.HALF_OPEN
                    && before.authority() == CircuitBreaker.Authority.CLUSTER
                    && instance.view().state() == CircuitBreaker.State.HALF_OPEN;
            Call call = new Call(instance, permission, isProbe ? before.epoch() : -1);
            if (isProbe) {
                probeBegins(call);
            }
            return call;
        });
    }

    /** A call that is under way. */
    final class Call {
        private final Instance instance;
        private final CircuitBreaker.Permission permission;
        private final Optional<Session> session;
        final long epoch;

        Call(Instance instance, CircuitBreaker.Permission permission, long epoch) {
            this.instance = instance;
            this.permission = permission;
            this.session = instance.session();
            this.epoch = epoch;
        }

        boolean isProbe() {
            return epoch >= 0;
        }

        /**
         * Returns whether the permit of this probe may exist: it ends with its session, and another instance may then
         * get one.
         */
        private boolean isPermitted() {
            return session.filter(owner -> !owner.state().isTerminal()).isPresent();
        }

        void end(boolean succeeds) {
            if (probes.remove(this) && isPermitted()) {
                answered.add(this);
            }
            instance.end(permission, succeeds);
        }

        /** Stops counting this probe, because it has ended or its instance is dead. */
        void forget() {
            probes.remove(this);
        }
    }

    private void probeBegins(Call probe) {
        probes.add(probe);
        long count = probes.stream()
                        .filter(other -> other.epoch == probe.epoch && other.isPermitted())
                        .count()
                + answered.stream()
                        .filter(other -> other.epoch == probe.epoch && other.isPermitted())
                        .count();
        if (count > config.permittedNumberOfCallsInHalfOpenState()) {
            violations.add(count + " probes in epoch " + probe.epoch);
        }
    }

    // ---------------------------------------------------------------- invariants

    private void check(WatchBatch batch) {
        List<Runnable> later = new ArrayList<>();
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put) {
                Entry entry = put.entry();
                if (entry.key().equals(ROOT.child("state"))) {
                    checkState(SharedState.decode(entry.value()));
                } else if (entry.key().isChildOf(ROOT.child("permits"))) {
                    later.add(() -> checkPermit(entry));
                }
            } else if (change.key().equals(ROOT.child("state"))) {
                history.add(SharedState.INITIAL);
            } else {
                permits.remove(change.key());
            }
        }
        later.forEach(Runnable::run);
    }

    private void checkState(SharedState next) {
        SharedState last = history.get(history.size() - 1);
        history.add(next);
        if (next.equals(last)) {
            violations.add("a commit changed nothing: " + next);
        }
        if (!next.circuitState().equals(last.circuitState()) && last.override() != null && next.override() != null) {
            violations.add("the state changed under an override: " + last + " to " + next);
        }
        if (!next.circuitState().equals(last.circuitState()) && !follows(last.circuitState(), next.circuitState())) {
            violations.add("the state does not follow from the one before: " + last + " to " + next);
        }
    }

    private static boolean follows(CircuitState last, CircuitState next) {
        return next.state() != last.state()
                && !(last.isClosed() && next.isHalfOpen())
                && last.to(next.state()).equals(next);
    }

    private void checkPermit(Entry permit) {
        permits.put(permit.key(), permit);
        CircuitState circuitState = history.get(history.size() - 1).circuitState();

        if (!permit.isSessionOwned()) {
            violations.add("a permit would outlive its owner: " + permit.key());
        }
        if (circuitState.isClosed()) {
            violations.add("a permit of another time: " + permit.key() + " in " + circuitState);
        }
        if (Integer.parseInt(permit.key().name()) >= config.permittedNumberOfCallsInHalfOpenState()) {
            violations.add("a permit too many: " + permit.key());
        }
    }

    private void look() {
        for (Instance instance : instances) {
            CircuitBreaker.View view = instance.view();
            if (view.authority() == CircuitBreaker.Authority.CLUSTER) {
                String seen = view.state() + " " + view.epoch() + " " + view.override();
                @Nullable String other = stateAtRevision.putIfAbsent(view.revision(), seen);
                if (other != null && !other.equals(seen)) {
                    violations.add("at revision " + view.revision() + " " + instance.name + " sees " + seen
                            + ", another sees " + other);
                }
            }
        }
        holds();
    }

    void holds() {
        assertThat(violations).as("violations").isEmpty();
        assertThat(fixture.time().uncaught())
                .as("exceptions of event loop tasks")
                .isEmpty();
    }

    int permits() {
        return permits.size();
    }

    /** Returns the most commits that an instance issued within any second. */
    static int mostCommitsInASecond(Instance instance) {
        int most = 0;
        for (int i = 0; i < instance.commits.size(); i++) {
            long end = instance.commits.get(i) + Duration.ofSeconds(1).toNanos();
            int count = 0;
            for (int j = i; j < instance.commits.size() && instance.commits.get(j) < end; j++) {
                count++;
            }
            most = Math.max(most, count);
        }
        return most;
    }

    /** Closes all instances, and checks that nothing is left. */
    @Override
    public void close() {
        advance(Duration.ofMillis(100));
        instances.forEach(instance -> fixture.await(TestContext.close(instance.context)));
        fixture.await(observer.closeAsync());
        fixture.eventually(() -> fixture.audit().equals(ServiceState.NOTHING), "the service keeps nothing");
        holds();
        fixture.close();
    }

    /** Runs a scenario to its end, or to the first violation. */
    static void run(long seed, CircuitBreakerOptions config, Consumer<BreakerWorld> scenario) {
        BreakerWorld world = new BreakerWorld(seed, config);
        scenario.accept(world);
        world.close();
    }
}
