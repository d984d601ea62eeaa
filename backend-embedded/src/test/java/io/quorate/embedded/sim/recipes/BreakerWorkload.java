package io.quorate.embedded.sim.recipes;

import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Instances of an application that call a service through one shared breaker. Sometimes the service is down.
 *
 * <p>N11: no two instances see different states at one revision, and epochs never decrease while the instance is
 * connected. A local decision ends with the next shared state, and probes have permits. The {@linkplain BreakerTruth
 * committed entries} are consistent. Once the faults have ended and all instances are connected, each breaker closes
 * within {@value #MAX_CALLS_UNTIL_CLOSED} calls. An instance has one vote, however often it restarts.
 */
final class BreakerWorkload implements Workload {

    private static final String NAME = "payments";

    /** Three seconds of calls: a failed round with its timeout and wait, a tick, and a successful round. */
    private static final int MAX_CALLS_UNTIL_CLOSED = 200;

    private final SimulatedEngine engine;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<Long, String> stateAtRevision = new HashMap<>();
    private final CircuitBreakerOptions config;
    private final BreakerTruth truth;
    /** Whether only the calls of instances with failing code fail. Two instances must then vote for opening. */
    private final boolean serviceIsReliable;

    private final Set<String> failedInstances = new HashSet<>();
    private final Set<String> sightings = new HashSet<>();
    private @Nullable String firstInstance;
    private boolean serviceIsUp = true;

    BreakerWorkload(SimulatedEngine engine) {
        this.engine = engine;
        int probes = 1 + engine.random().below(3);
        this.serviceIsReliable = engine.random().chance(0.4);
        this.config = CircuitBreakerOptions.builder()
                .minimumVotingInstances(serviceIsReliable ? 2 : 0)
                .failureRateThreshold(serviceIsReliable ? 1 : 50)
                .minimumNumberOfCalls(10)
                .waitDurationInOpenState(Duration.ofMillis(engine.random().between(30, 300)))
                .probeTimeout(Duration.ofMillis(500))
                .permittedNumberOfCallsInHalfOpenState(probes)
                .build();
        this.truth = new BreakerTruth(engine, NAME, probes);
        changeLater();
    }

    private CircuitBreakerOptions optionsOf(int release) {
        return release % 2 == 0
                ? config
                : config.toBuilder()
                        .minimumNumberOfCalls(5)
                        .probeTimeout(Duration.ofMillis(200))
                        .build();
    }

    private void changeLater() {
        engine.after(engine.random().between(100_000, 1_500_000), () -> {
            serviceIsUp = serviceIsReliable
                    || engine.areFaultsOver()
                    || engine.random().chance(0.4);
            changeLater();
        });
    }

    /** A probe that runs. */
    private record Probe(long epoch, long beganNanos) {}

    /** The breaker of one client. */
    private final class Instance {
        private final RecipeClient client;
        private final CircuitBreaker breaker;
        private long epoch;
        private boolean isAhead;
        private boolean hasSeenAState;
        private int callsUntilClosed;

        /** The last epoch that it saw. */
        private long lookedAt;

        private final List<Probe> probes = new ArrayList<>();

        Instance(RecipeClient client) {
            this.client = client;
            // The simulation must not block.
            CircuitBreaker.connect(client.quorate());
            this.breaker = CircuitBreaker.of(client.quorate(), NAME, optionsOf(client.release()));
        }

        void callLater() {
            client.later(30, () -> {
                if (!client.isClosing()) {
                    breaker.tryAcquirePermission().ifPresent(this::call);
                    checkProgress();
                    callLater();
                }
            });
        }

        private void checkProgress() {
            boolean counts =
                    engine.areFaultsOver() && breaker.state() != CircuitBreaker.State.CLOSED && areAllConnected();
            callsUntilClosed = counts ? callsUntilClosed + 1 : 0;
            if (counts) {
                sightings.add(breaker.state() + " after the faults");
            }
            if (callsUntilClosed > MAX_CALLS_UNTIL_CLOSED) {
                engine.violated("ClosesInTime", client.name() + " does not close: " + breaker.view());
            }
        }

        private void call(CircuitBreaker.Permission permission) {
            CircuitBreaker.View view = breaker.view();
            boolean isProbe = view.state() == CircuitBreaker.State.HALF_OPEN
                    && view.authority() == CircuitBreaker.Authority.CLUSTER;
            long now = client.quorate().context().ticker().nanos();
            Probe probe = new Probe(view.epoch(), now);
            if (isProbe) {
                // A probe that is overdue has failed, although its code may still run. Others may remove its permit.
                long timeout = optionsOf(client.release()).probeTimeout().toNanos();
                probes.removeIf(earlier -> earlier.epoch() != probe.epoch() || now - earlier.beganNanos() >= timeout);
                probes.add(probe);
                truth.checkProbes(client, probe.epoch(), probes.size());
            }
            client.later(
                    15,
                    () -> client.whenNotHanging(() -> {
                        if (isProbe) {
                            probes.remove(probe);
                        }
                        answer(permission);
                    }));
        }

        private void answer(CircuitBreaker.Permission permission) {
            if (client.random().chance(0.05)) {
                permission.release();
            } else if (serviceIsUp && client.userCode() != RecipeClient.UserCode.FAILS && !isBroken()) {
                permission.onSuccess();
            } else {
                failedInstances.add(client.instanceName());
                permission.onError(new IllegalStateException("the call fails"));
            }
        }

        /** Returns whether this is the instance that cannot reach a reliable service, whatever its process. */
        private boolean isBroken() {
            return serviceIsReliable
                    && !engine.areFaultsOver()
                    && client.instanceName().equals(firstInstance);
        }

        void look() {
            CircuitBreaker.View view = breaker.view();
            // An instance whose probes have succeeded closes before the others, and may then open again by itself.
            boolean isAlone = view.authority() == CircuitBreaker.Authority.INSTANCE;
            isAhead = isAlone && (isAhead || view.state() == CircuitBreaker.State.CLOSED);
            // A new instance probes by itself if the first state that it sees is abandoned.
            boolean testsFirstState = !hasSeenAState && view.state() == CircuitBreaker.State.HALF_OPEN;
            hasSeenAState |= view.authority() != CircuitBreaker.Authority.DETACHED;
            if (isAlone && !isAhead && !testsFirstState && view.epoch() != lookedAt) {
                engine.violated("SharedStateCounts", client.name() + " decides alone as a new epoch begins: " + view);
            }
            lookedAt = view.epoch();
            if (view.authority() != CircuitBreaker.Authority.CLUSTER) {
                return;
            }
            String seen = view.state() + " in epoch " + view.epoch();
            if (view.epoch() > 0 && failedInstances.size() < config.minimumVotingInstances()) {
                engine.violated("OneVoteForEachInstance", "the calls of " + failedInstances + " alone made it " + seen);
            }
            String other = stateAtRevision.putIfAbsent(view.revision(), seen);
            if (other != null && !other.equals(seen)) {
                engine.violated(
                        "OneState",
                        "at revision " + view.revision() + " " + client.name() + " sees " + seen + ", another "
                                + other);
            }
            if (view.epoch() < epoch) {
                engine.violated("EpochsRise", client.name() + " sees " + seen + " after epoch " + epoch);
            }
            epoch = view.epoch();
        }
    }

    /** The permit of a killed instance blocks its slot until the session has expired. */
    private boolean areAllConnected() {
        List<SessionId> connected = instances.stream()
                .map(instance -> instance.client.session())
                .filter(Objects::nonNull)
                .filter(session -> session.state() == SessionState.CONNECTED)
                .map(Session::id)
                .toList();
        return connected.size() == instances.size() && !truth.hasOtherOwners(connected);
    }

    @Override
    public void join(RecipeClient client) {
        if (firstInstance == null) {
            firstInstance = client.instanceName();
        }
        Instance instance = new Instance(client);
        instances.add(instance);
        instance.callLater();
        if (instance.isBroken()) {
            // A failing health check restarts the process, some time after it has published its calls.
            engine.after(engine.random().between(1_000_000, 2_000_000), () -> {
                if (instance.isBroken()) {
                    client.kill();
                }
            });
        }
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
        truth.check();
        instances.stream().filter(instance -> !instance.client.isClosing()).forEach(Instance::look);
    }

    @Override
    public void faultsEnded() {
        serviceIsUp = true;
    }

    @Override
    public boolean hasProgressed() {
        return instances.stream().map(instance -> instance.breaker.view()).allMatch(BreakerWorkload::isWell);
    }

    private static boolean isWell(CircuitBreaker.View view) {
        return view.state() == CircuitBreaker.State.CLOSED && view.authority() == CircuitBreaker.Authority.CLUSTER;
    }

    @Override
    public Set<String> sightings() {
        return sightings;
    }

    @Override
    public String describe() {
        return "breakers: "
                + instances.stream().map(instance -> instance.breaker.view()).toList();
    }
}
