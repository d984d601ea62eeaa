package io.quorate.embedded.sim.recipes;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Instances of an application that call a service through breakers of one name. Sometimes the service is down, or one
 * instance cannot reach it.
 *
 * <p>Checks that an instance whose own calls succeed stays closed. Once the faults have ended, each breaker closes
 * within {@value #MAX_CALLS_UNTIL_CLOSED} calls, even if the turn of a killed instance is still there. In the end, no
 * instance owns a report or a turn.
 */
final class BreakerWorkload implements Workload {

    /** Six seconds of calls: a failed trial with its timeout, the turns of the others, and a successful trial. */
    private static final int MAX_CALLS_UNTIL_CLOSED = 400;

    private final SimulatedEngine engine;
    private final List<Instance> instances = new ArrayList<>();
    private final CircuitBreakerOptions options;

    /** Whether the service stays up, and only the first instance cannot reach it. */
    private final boolean serviceIsReliable;

    private final Set<String> sightings = new HashSet<>();
    private boolean serviceIsUp = true;

    BreakerWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.serviceIsReliable = engine.random().chance(0.4);
        this.options = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(10)
                .consecutiveFailureThreshold(10)
                .waitDurationInOpenState(Duration.ofMillis(engine.random().between(30, 300)))
                .trialTimeout(Duration.ofMillis(500))
                .permittedNumberOfCallsInHalfOpenState(1 + engine.random().below(3))
                .build();
        changeLater();
    }

    private CircuitBreakerOptions optionsOf(int release) {
        return release % 2 == 0
                ? options
                : options.toBuilder()
                        .minimumNumberOfCalls(5)
                        .trialTimeout(Duration.ofMillis(200))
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

    /** The breaker of one client. */
    private final class Instance {
        private final RecipeClient client;
        private final CircuitBreaker breaker;
        private boolean hasFailed;
        private int callsUntilClosed;

        Instance(RecipeClient client) {
            this.client = client;
            // The simulation must not block.
            CircuitBreaker.connectAsync(client.quorate());
            this.breaker = CircuitBreaker.of(client.quorate(), "payments", optionsOf(client.release()));
        }

        void callLater() {
            client.later(30, () -> {
                if (!client.isClosing()) {
                    breaker.tryAcquirePermission()
                            .ifPresent(call -> client.later(15, () -> client.whenNotHanging(() -> answer(call))));
                    checkState();
                    callLater();
                }
            });
        }

        private void checkState() {
            State state = breaker.state();
            if (state != State.CLOSED && !hasFailed) {
                engine.violated("OwnCallsDecide", client.name() + " opens without a failure: " + breaker.view());
            }
            boolean counts = engine.areFaultsOver() && state != State.CLOSED;
            callsUntilClosed = counts ? callsUntilClosed + 1 : 0;
            if (counts) {
                sightings.add(state + " after the faults");
            }
            if (callsUntilClosed > MAX_CALLS_UNTIL_CLOSED) {
                engine.violated("ClosesInTime", client.name() + " does not close: " + breaker.view());
            }
        }

        private void answer(CircuitBreaker.Permission call) {
            boolean isCutOff = serviceIsReliable
                    && !engine.areFaultsOver()
                    && client.instanceName().equals("c1");
            if (client.random().chance(0.05)) {
                call.release();
            } else if (serviceIsUp && client.userCode() != RecipeClient.UserCode.FAILS && !isCutOff) {
                call.onSuccess();
            } else {
                hasFailed = true;
                call.onError(new IllegalStateException("the call fails"));
            }
        }

        boolean isWell() {
            Session session = client.session();
            if (session == null
                    || breaker.state() != State.CLOSED
                    || !breaker.view().isShared()) {
                return false;
            }
            return engine
                    .committedBelow(RecipeRoots.BREAKERS.parent().orElseThrow(), engine.committedIndex())
                    .values()
                    .stream()
                    .noneMatch(entry -> session.id().equals(entry.owner()));
        }
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        instance.callLater();
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
    }

    @Override
    public void faultsEnded() {
        serviceIsUp = true;
    }

    @Override
    public boolean hasProgressed() {
        return instances.stream().allMatch(Instance::isWell);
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
