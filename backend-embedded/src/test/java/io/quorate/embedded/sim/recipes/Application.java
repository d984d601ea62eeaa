package io.quorate.embedded.sim.recipes;

import io.quorate.embedded.sim.SimRandom;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.embedded.sim.recipes.RecipeClient.UserCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The instances of a simulated application. Starts them, replaces the dead ones, and injects the
 * {@linkplain ApplicationFault faults} that a seed has chosen.
 */
final class Application {

    /** The share of schedules that have application faults. */
    private static final double FAULTY_RUNS = 0.6;

    /** Longer than the longest session timeout. */
    private static final long SHORTEST_OUTAGE_MICROS = 1_000_000;

    /** A deployment kills an instance that has not closed within this time. */
    private static final long TERMINATION_MICROS = 1_500_000;

    private final SimulatedEngine engine;
    private final List<Workload> workloads;

    /** Separate from the engine's, so that a schedule without application faults does not depend on this class. */
    private final SimRandom random;

    private final List<ApplicationFault> chosen = new ArrayList<>();
    private final List<ApplicationFault> injected = new ArrayList<>();
    private final List<RecipeClient> clients = new ArrayList<>();

    /** The closing instances whose successors have started already. */
    private final List<RecipeClient> replaced = new ArrayList<>();

    private int started;
    private int release;
    private boolean deploying;
    private boolean failsEverywhere;
    private boolean unreachable;
    private boolean closing;

    Application(SimulatedEngine engine, List<Workload> workloads, long seed) {
        this.engine = engine;
        this.workloads = workloads;
        this.random = new SimRandom(SimRandom.mix(~seed));
        if (random.chance(FAULTY_RUNS)) {
            for (ApplicationFault fault : ApplicationFault.values()) {
                if (random.chance(0.4)) {
                    chosen.add(fault);
                }
            }
        }
    }

    /** Returns whether this schedule has application faults. */
    boolean isFaulty() {
        return !chosen.isEmpty();
    }

    /** Returns the faults so far, in order. */
    List<ApplicationFault> injected() {
        return List.copyOf(injected);
    }

    List<RecipeClient> clients() {
        return clients;
    }

    /** Starts the instances and the faults. */
    void begin() {
        int count = 2 + engine.random().below(2);
        for (int i = 0; i < count; i++) {
            startUnderNewName();
        }
        if (isFaulty()) {
            injectLater(random.between(100_000, 600_000));
        }
    }

    private void startUnderNewName() {
        start("c" + (started + 1), release);
    }

    private void start(String instanceName, int itsRelease) {
        RecipeClient client =
                new RecipeClient(engine, ++started, instanceName, itsRelease, options -> options, () -> unreachable);
        client.trace(() -> "starts as " + instanceName + " with release " + itsRelease);
        client.setUserCode(failsEverywhere ? UserCode.FAILS : UserCode.WORKS);
        clients.add(client);
        workloads.forEach(workload -> workload.join(client));
    }

    /** Replaces each dead process by a new one with its own session. */
    void replaceTheDead() {
        for (RecipeClient client : List.copyOf(clients)) {
            if (client.isAlive()) {
                continue;
            }
            clients.remove(client);
            engine.remove(client.process());
            if (replaced.remove(client) || closing) {
                continue;
            }
            if (chosen.contains(ApplicationFault.QUICK_RESTART) || client.isClosing()) {
                start(client.instanceName(), client.isClosing() ? release : client.release());
            } else {
                startUnderNewName();
            }
        }
    }

    /** Ends the faults. A deployment stops halfway, so that two releases may stay side by side. */
    void heal() {
        failsEverywhere = false;
        unreachable = false;
        for (RecipeClient client : clients) {
            client.setUserCode(UserCode.WORKS);
            client.skipStates(false);
            if (client.isClosing()) {
                client.kill();
            }
        }
        replaceTheDead();
    }

    /** Closes all instances, and starts no more. */
    void close() {
        closing = true;
        clients.forEach(RecipeClient::close);
    }

    // ---- faults

    private void injectLater(long meanMicros) {
        after(random.between(1, 2 * meanMicros), () -> {
            inject(chosen.get(random.below(chosen.size())), clients.get(random.below(clients.size())));
            injectLater(meanMicros);
        });
    }

    /** Runs an action after some microseconds, unless the faults are over by then. */
    private void after(long micros, Runnable action) {
        engine.after(micros, () -> {
            if (!engine.areFaultsOver()) {
                action.run();
            }
        });
    }

    private void inject(ApplicationFault fault, RecipeClient client) {
        boolean isOutage = fault == ApplicationFault.BACKEND_FROZEN || fault == ApplicationFault.BACKEND_UNREACHABLE;
        // More outages would leave no time for work.
        if ((isOutage && injected.contains(fault)) || (fault == ApplicationFault.DEPLOYMENT && deploying)) {
            return;
        }
        injected.add(fault);
        engine.trace("*", fault + " at " + client.name());
        long micros =
                isOutage ? SHORTEST_OUTAGE_MICROS + random.between(0, 1_000_000) : random.between(20_000, 900_000);
        switch (fault) {
            case QUICK_RESTART -> client.kill();
            case DEPLOYMENT -> deploy();
            case USER_CODE_FAILS -> during(micros, this::failEverywhere);
            case USER_CODE_FAILS_ON_ONE -> breakUserCode(client, UserCode.FAILS, micros);
            case USER_CODE_HANGS -> breakUserCode(client, UserCode.HANGS, micros);
            case SKIPPED_STATES -> during(micros, client::skipStates);
            case BACKEND_FROZEN -> engine.freezeMembers(micros);
            case BACKEND_UNREACHABLE -> during(micros, this::disconnectAll);
        }
    }

    /** Switches a fault on, and off again after some microseconds. */
    private void during(long micros, Consumer<Boolean> fault) {
        fault.accept(true);
        after(micros, () -> fault.accept(false));
    }

    private void failEverywhere(boolean fails) {
        failsEverywhere = fails;
        clients.forEach(client -> client.setUserCode(fails ? UserCode.FAILS : UserCode.WORKS));
    }

    private void breakUserCode(RecipeClient client, UserCode broken, long micros) {
        // Some instances stay broken until the faults end.
        long duration = random.chance(0.3) ? 100 * micros : micros;
        during(duration, on -> client.setUserCode(on ? broken : UserCode.WORKS));
    }

    private void disconnectAll(boolean disconnected) {
        unreachable = disconnected;
        for (RecipeClient client : clients) {
            if (disconnected) {
                client.process().cut();
            } else {
                client.process().restore();
            }
        }
    }

    // ---- deployments

    private void deploy() {
        release++;
        deploying = true;
        replaceNext(random.chance(0.5));
    }

    /**
     * Replaces one instance of an earlier release, and then the next.
     *
     * @param keepsNames whether the successor starts afterwards under the same name, as in a StatefulSet, or before
     *     under a new name, as in a Deployment
     */
    private void replaceNext(boolean keepsNames) {
        RecipeClient old = clients.stream()
                .filter(client -> client.release() < release)
                .findFirst()
                .orElse(null);
        if (old == null) {
            deploying = false;
            return;
        }
        if (!keepsNames) {
            replaced.add(old);
            startUnderNewName();
        }
        old.trace(() -> "is closed by the deployment");
        old.close();
        awaitExit(old, engine.now() + TERMINATION_MICROS, keepsNames);
    }

    private void awaitExit(RecipeClient old, long deadline, boolean keepsNames) {
        after(random.between(1_000, 40_000), () -> {
            if (old.isAlive() && !old.isClosed() && engine.now() < deadline) {
                awaitExit(old, deadline, keepsNames);
                return;
            }
            old.kill();
            after(random.between(1_000, 200_000), () -> replaceNext(keepsNames));
        });
    }
}
