package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows circuit breakers, and overrides them. */
@Command(name = "breaker", description = "Shows circuit breakers, and overrides them for all instances.")
public final class BreakerCommand extends Subcommand.Group {

    private static final String NAME = "The name of the breaker, such as payments.";
    private static final String NO_PATTERN = "* is no pattern, but a part of one breaker's name";

    @Command(
            description =
                    "Lists the breakers that are open or have an override. The exit status is 1 unless all are closed.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            List<Map<String, Object>> rows = new ArrayList<>();
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            all.forEach((name, breaker) -> {
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("name", name);
                row.put("state", state(breaker));
                row.put("open", breaker.openInstances().size());
                rows.add(row);
            });
            parent.output().rows(rows);
            noteIfIncomplete(all);
            return rows.stream().allMatch(row -> "closed".equals(row.get("state"))) ? 0 : 1;
        }
    }

    private static String state(BreakerSnapshot breaker) {
        return breaker.overrideAt(Instant.now())
                .map(override -> name(override.mode()))
                .orElse(breaker.openInstances().isEmpty() ? "closed" : "open");
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Command(description = "Shows why a breaker rejects calls: the override, or the instances on which it is open.")
    int show(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            boolean isIncomplete = noteIfIncomplete(all);
            if (!isIncomplete && Names.looksMistyped(name, all.keySet())) {
                throw new IllegalArgumentException(
                        "'" + name + "' has no open instance and no override; see quorate breaker list"
                                + Names.hint(name, all.keySet()));
            }
            BreakerSnapshot breaker =
                    all.getOrDefault(name, new BreakerSnapshot(Optional.empty(), Optional.empty(), List.of()));
            noteIfUnknown(name, all);
            Map<String, Object> item = new LinkedHashMap<>();
            String state = state(breaker);
            item.put("state", isIncomplete && state.equals("closed") ? "unknown" : state);
            breaker.overrideAt(Instant.now()).ifPresent(override -> {
                item.put("because", override.reason());
                item.put("at most for", override.timeToLive());
                item.put("until", breaker.overrideEndsAt().orElseThrow());
            });
            item.put(
                    "open on",
                    breaker.openInstances().stream()
                            .map(instance -> Map.of("instance", instance))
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
            @Option(names = "--new", description = "Accepts a name that resembles a listed one, or that contains *.")
                    boolean isNew)
            throws InterruptedException {
        String reason = parent.operator().requiredReason();
        try (Quorate quorate = parent.openForChange()) {
            Map<String, BreakerSnapshot> all = Queues.read(quorate.admin().watchCircuitBreakers());
            if (name.contains("*") && !isNew) {
                throw new IllegalArgumentException("'" + name + "' would override only a breaker of exactly that name: "
                        + NO_PATTERN + ". Override each breaker by its name. If the name is right, add --new");
            }
            if (Names.looksMistyped(name, all.keySet()) && !isNew) {
                throw new IllegalArgumentException("'" + name + "' looks mistyped" + Names.hint(name, all.keySet())
                        + ". If the name is right, add --new");
            }
            noteIfUnknown(name, all);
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

    /** Returns whether open breakers may be missing, and says so. */
    private boolean noteIfIncomplete(Map<String, BreakerSnapshot> all) {
        List<String> atLimit = BreakerSnapshot.instancesAtLimit(all.values());
        if (!atLimit.isEmpty()) {
            parent.notices()
                    .say("this answer may be incomplete: an instance reports at most " + BreakerSnapshot.MAX_REPORTED
                            + " open breakers, and " + atLimit.get(0)
                            + (atLimit.size() == 1 ? " has" : " and " + (atLimit.size() - 1) + " more have")
                            + " reached that limit. The log and the metrics of an instance cover all its breakers");
        }
        return !atLimit.isEmpty();
    }

    private void noteIfUnknown(String name, Map<String, BreakerSnapshot> all) {
        if (!all.containsKey(name)) {
            parent.notices()
                    .say("closed breakers report nothing, so check that your application uses the name '" + name + "'"
                            + (name.contains("*") ? "; " + NO_PATTERN : "")
                            + Names.hint(name, all.keySet()));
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
