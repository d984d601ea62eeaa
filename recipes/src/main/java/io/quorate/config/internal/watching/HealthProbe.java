package io.quorate.config.internal.watching;

import io.quorate.config.ConfigWatcher;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Calls the user's health check while the watcher runs a canary, which is a revision on trial. The first failure holds
 * until that canary ends, so that a publisher cannot miss it.
 *
 * <p>Confined to the serial executor of the watcher. Only the check itself runs on the callback executor, separately
 * from the watcher's other callbacks: if the canary makes it hang, the watcher must still return to the published
 * revision.
 */
final class HealthProbe {

    private static final Logger log = EscapingLogger.of(HealthProbe.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ConfigSettings<?> settings;
    private final Executor executor;
    private final Executor checks;
    private final Timer timer;
    private final Runnable onChange;

    /** Announces this instance's shutdown to the rollout, which then replaces it instead of failing. */
    private final Runnable onStopping;

    private Optional<Long> canary = Optional.empty();
    private Optional<String> problem = Optional.empty();
    private boolean hasPassed;

    /** Counts the calls, so that a late result is ignored. */
    private long calls;

    HealthProbe(
            RecipeContext context,
            ConfigSettings<?> settings,
            Executor executor,
            Runnable onChange,
            Runnable onStopping) {
        this.settings = settings;
        this.executor = executor;
        this.checks = new SerialExecutor("the health check of '" + settings.name() + "'", context.callbackExecutor());
        this.timer = new Timer(context, executor);
        this.onChange = onChange;
        this.onStopping = onStopping;
    }

    /** Follows the revision of the canary that the watcher runs; empty for none. */
    void follow(Optional<Long> revision) {
        if (!revision.equals(canary)) {
            canary = revision;
            problem = Optional.empty();
            hasPassed = false;
            calls++;
            timer.cancel();
            if (revision.isPresent()) {
                probe();
            }
        }
    }

    InstanceEntry.Health state() {
        if (settings.healthCheck().isEmpty()) {
            return InstanceEntry.Health.NO_CHECK;
        }
        return hasPassed ? InstanceEntry.Health.PASSED : InstanceEntry.Health.PENDING;
    }

    Optional<String> problem() {
        return problem;
    }

    private void probe() {
        settings.healthCheck().ifPresent(check -> {
            long call = ++calls;
            timer.set(
                    TIMEOUT,
                    () -> onResult(
                            call, List.of("its health check has not returned for " + Durations.format(TIMEOUT))));
            checks.execute(() -> {
                List<String> problems = call(check);
                executor.execute(() -> onResult(call, problems));
            });
        });
    }

    private List<String> call(Supplier<List<String>> check) {
        try {
            return List.copyOf(check.get());
        } catch (Throwable e) {
            log.error("The health check of configuration '{}' threw", settings.name(), e);
            // The message may contain a value.
            return List.of("its health check threw " + e.getClass().getName());
        }
    }

    private void onResult(long call, List<String> problems) {
        if (call != calls) {
            return;
        }
        calls++;
        if (problems.isEmpty()) {
            hasPassed = true;
            timer.set(INTERVAL, this::probe);
        } else if (problems.contains(ConfigWatcher.STARTING) && !hasPassed) {
            timer.set(INTERVAL, this::probe);
        } else if (problems.contains(ConfigWatcher.STOPPING)) {
            // The next call repeats the announcement, in case it has failed.
            onStopping.run();
            timer.set(INTERVAL, this::probe);
        } else {
            timer.cancel();
            problem = Optional.of("is unhealthy: " + String.join("; ", problems));
            log.warn("Configuration '{}' runs canary {}, and {}", settings.name(), canary.orElse(0L), problem.get());
        }
        onChange.run();
    }
}
