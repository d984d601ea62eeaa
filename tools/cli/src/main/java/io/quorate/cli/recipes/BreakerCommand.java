package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.ManualOverride.Mode;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows circuit breakers, and overrides them. */
@Command(name = "breaker", description = "Shows circuit breakers, and overrides them for all instances.")
public final class BreakerCommand extends Subcommand.Group {

    private static final String NAME = "The name of the breaker, such as payments.";

    @Command(
            description =
                    "Lists the breakers with recent calls or an override. The exit status is 1 unless all are closed.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            List<Map<String, Object>> rows = new ArrayList<>();
            Queues.read(quorate.admin().watchCircuitBreakers()).forEach((name, breaker) -> {
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("name", name);
                row.put("state", state(breaker));
                row.put("instances", breaker.instances().size());
                row.put("open", breaker.openInstances().size());
                CallCounts all = breaker.instances().stream()
                        .map(BreakerSnapshot.Instance::calls)
                        .reduce(CallCounts.NONE, CallCounts::plus);
                row.putAll(counts(all));
                rows.add(row);
            });
            parent.output().rows(rows);
            return rows.stream().allMatch(row -> "closed".equals(row.get("state"))) ? 0 : 1;
        }
    }

    private static String state(BreakerSnapshot breaker) {
        int open = breaker.openInstances().size();
        String ofInstances = open < breaker.instances().size() ? "partly-open" : "open";
        return breaker.overrideAt(Instant.now())
                .map(override -> name(override.mode()))
                .orElse(open == 0 ? "closed" : ofInstances);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Map<String, Object> counts(CallCounts counts) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("calls", counts.calls());
        row.put("failed", counts.failures());
        row.put("slow", counts.slow());
        return row;
    }

    @Command(description = "Shows why a breaker rejects calls: the override, or the state of each instance.")
    int show(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            BreakerSnapshot breaker = all.get(name);
            if (breaker == null) {
                throw new IllegalArgumentException(
                        "'" + name + "' has no recent calls and no override; see quorate breaker list"
                                + Names.hint(name, all.keySet()));
            }
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("state", state(breaker));
            if (!breaker.openInstances().isEmpty()) {
                item.put(
                        "open on",
                        breaker.openInstances().size() + " of "
                                + breaker.instances().size() + " instances");
            }
            breaker.overrideAt(Instant.now()).ifPresent(override -> {
                item.put("because", override.reason());
                item.put("at most for", override.timeToLive());
                item.put("until", breaker.overrideEndsAt().orElseThrow());
            });
            item.put(
                    "instances",
                    breaker.instances().stream()
                            .map(instance -> {
                                Map<String, Object> row = new LinkedHashMap<>();
                                row.put("instance", instance.name());
                                row.put("state", name(instance.state()));
                                row.putAll(counts(instance.calls()));
                                return row;
                            })
                            .toList());
            parent.output().item(item);
            return 0;
        }
    }

    @Command(description = "Overrides a breaker for all instances. Needs --reason.")
    int override(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(
                            paramLabel = "MODE",
                            description =
                                    "forced-open rejects all calls, disabled lets them pass, metrics-only also counts them.")
                    Mode mode,
            @Option(
                            names = "--for",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            description = "How long at most. The default is ${DEFAULT-VALUE}.")
                    Duration time,
            @Option(names = "--new", description = "Accepts a name that no instance has used lately.") boolean isNew)
            throws InterruptedException {
        String reason = parent.operator().requiredReason();
        try (Quorate quorate = parent.openForChange()) {
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            if (!all.containsKey(name) && !isNew) {
                throw new IllegalArgumentException("no instance has made calls through '" + name + "' lately"
                        + Names.hint(name, all.keySet()) + ". If the name is right, add --new");
            }
            parent.notices().changing("breaker", "show", name);
            CircuitBreaker.overrideByName(quorate, name, new ManualOverride(mode, reason, time));
            parent.output().line("overridden for " + Times.text(time), "overridden");
            replaced(name, all.get(name));
            return 0;
        }
    }

    @Command(
            description =
                    "Ends an override. The breaker decides by itself again. The exit status is 1 if there is no override.")
    int clear(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            BreakerSnapshot before = all.get(name);
            parent.notices().changing("breaker", "show", name);
            // This also removes an override that has expired only by the clock of this machine.
            CircuitBreaker.clearOverrideByName(quorate, name);
            if (before == null || before.overrideAt(Instant.now()).isEmpty()) {
                parent.output()
                        .line(
                                "'" + name + "' has no override"
                                        + (before == null ? Names.hint(name, all.keySet()) : ""),
                                "unchanged");
                return 1;
            }
            parent.output().line("the override has ended", "cleared");
            replaced(name, before);
            return 0;
        }
    }

    /** Prints the former override, and the command that restores it for its remaining seconds, rounded up. */
    private void replaced(String name, @Nullable BreakerSnapshot before) {
        Instant now = Instant.now();
        if (before == null || before.overrideAt(now).isEmpty()) {
            parent.notices().changed("until now, it had no override", "breaker", "clear", name);
            return;
        }
        ManualOverride former = before.override().orElseThrow();
        String mode = name(former.mode());
        long seconds =
                Duration.between(now, before.overrideEndsAt().orElseThrow()).toSeconds() + 1;
        parent.notices()
                .changed(
                        "until now, it was " + mode + ": " + former.reason(),
                        "breaker",
                        "override",
                        name,
                        mode,
                        "--new",
                        "--for=" + seconds + "s",
                        "--reason=" + former.reason());
    }
}
