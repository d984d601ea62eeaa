package io.quorate.benchmarks;

import io.quorate.benchmarks.OutageRun.Result;
import io.quorate.benchmarks.OutageRun.Traffic;
import io.quorate.benchmarks.SimulatedBreaker.Resilience4j;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the decisions of one shared breaker with those of one Resilience4j breaker for each instance. */
public final class BreakerDecisions {

    private static final Resilience4j USUAL = new Resilience4j(20, 5, 3);

    /** One case, with the results of Quorate and of both settings of Resilience4j. */
    record Case(Outage outage, int instances, Traffic traffic, Result ours, Result usual, Result tuned) {

        /** Sharing cannot help if the service fails for one instance, so only the other outages have this goal. */
        boolean shouldNeedAThird() {
            return instances >= 20 && outage != Outage.ONE_INSTANCE && outage != Outage.NOISE;
        }

        boolean misses(Result theirs) {
            return ours.reached() * (shouldNeedAThird() ? 3 : 1) > theirs.reached();
        }
    }

    private BreakerDecisions() {}

    /** Runs all cases, and writes the page and its chart. */
    public static void main(String[] args) throws IOException {
        List<Case> cases = new ArrayList<>();
        List<List<String>> settings = new ArrayList<>();
        for (int millis : List.of(10, 200, 2_000, 8_000, 30_000, 60_000)) {
            for (boolean isRandom : List.of(false, true)) {
                Traffic traffic = new Traffic(Duration.ofMillis(millis), isRandom);
                Resilience4j tuned = tune(traffic);
                settings.add(List.of(traffic.toString(), tuned.toString()));
                for (Outage outage : Outage.values()) {
                    Stream.of(1, 3, 20, 100).forEach(count -> cases.add(run(outage, count, traffic, tuned)));
                }
            }
        }
        cases.sort(Comparator.comparing(Case::instances));
        Page page = new Page(Path.of("docs/maintainers/breaker-benchmark.md"));
        page.replace("summary", summary(cases));
        page.replace("settings", Table.of(List.of("a call each", "window, wait, probes"), settings));
        page.replace(
                "cases",
                Stream.of(Outage.values())
                        .flatMap(outage -> table(outage, cases))
                        .toList());
        Files.write(Path.of("docs/maintainers/breaker-benchmark.svg"), BreakerChart.of(cases));
    }

    /**
     * Returns the settings with the fewest wrong decisions over all outages: an operator knows the traffic, but not the
     * next outage. A longer wait could not close the breaker within 10 seconds.
     */
    private static Resilience4j tune(Traffic traffic) {
        int runs = traffic.pause().toSeconds() == 0 ? 3 : 30;
        Map<Resilience4j, Long> errors = new LinkedHashMap<>();
        for (int window : List.of(5, 10, 20, 50, 100)) {
            for (int wait : List.of(2, 5, 8)) {
                for (int probes : List.of(1, 3)) {
                    Resilience4j settings = new Resilience4j(window, wait, probes);
                    for (Outage outage : Outage.values()) {
                        Result result = OutageRun.of(settings, 1, traffic, outage, runs);
                        errors.merge(settings, result.reached() + result.rejected(), Long::sum);
                    }
                }
            }
        }
        return errors.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    private static Case run(Outage outage, int instances, Traffic traffic, Resilience4j tuned) {
        int runs = instances == 100 || (instances == 20 && traffic.pause().toMillis() == 10) ? 1 : 3;
        Case result = new Case(
                outage,
                instances,
                traffic,
                OutageRun.of(SimulatedBreaker::quorate, instances, traffic, outage, runs),
                OutageRun.of(USUAL, instances, traffic, outage, runs),
                OutageRun.of(tuned, instances, traffic, outage, runs));
        System.out.println(outage + " " + String.join(" | ", line(result)));
        return result;
    }

    private static List<String> summary(List<Case> all) {
        List<Case> dead =
                all.stream().filter(each -> each.outage() != Outage.NOISE).toList();
        List<Case> large = all.stream().filter(Case::shouldNeedAThird).toList();
        return Table.of(
                List.of("rows in which Quorate …", "usual settings", "tuned settings"),
                List.of(
                        List.of(
                                "lets no more calls reach a dead service",
                                count(
                                        dead,
                                        each -> each.ours().reached()
                                                <= each.usual().reached()),
                                count(
                                        dead,
                                        each -> each.ours().reached()
                                                <= each.tuned().reached())),
                        List.of(
                                "lets a third or fewer reach it, with 20 or 100 instances",
                                count(large, each -> !each.misses(each.usual())),
                                count(large, each -> !each.misses(each.tuned()))),
                        List.of(
                                "rejects no more calls while the service is well",
                                count(
                                        all,
                                        each -> each.ours().rejected()
                                                <= each.usual().rejected()),
                                count(
                                        all,
                                        each -> each.ours().rejected()
                                                <= each.tuned().rejected())),
                        List.of(
                                "closes in time: "
                                        + count(dead, each -> each.ours().closesInTime()) + ". Resilience4j:",
                                count(dead, each -> each.usual().closesInTime()),
                                count(dead, each -> each.tuned().closesInTime()))));
    }

    private static String count(List<Case> cases, Predicate<Case> condition) {
        return cases.stream().filter(condition).count() + " of " + cases.size();
    }

    private static Stream<String> table(Outage outage, List<Case> cases) {
        List<String> table = Table.of(
                List.of("instances", "a call each", "reach it", "rejected while well", "opens, s", "closes, s"),
                cases.stream()
                        .filter(each -> each.outage() == outage)
                        .map(BreakerDecisions::line)
                        .toList());
        return Stream.concat(Stream.of("", "### The service " + outage.description, ""), table.stream());
    }

    private static List<String> line(Case each) {
        Result ours = each.ours();
        Result usual = each.usual();
        Result tuned = each.tuned();
        return List.of(
                Integer.toString(each.instances()),
                each.traffic().toString(),
                cell(
                        number(ours.reached()),
                        bold(number(usual.reached()), each.misses(usual)),
                        bold(number(tuned.reached()), each.misses(tuned))),
                cell(number(ours.rejected()), number(usual.rejected()), number(tuned.rejected())),
                cell(seconds(ours.openSeconds()), seconds(usual.openSeconds()), seconds(tuned.openSeconds())),
                cell(
                        bold(seconds(ours.closeSeconds()), !ours.closesInTime()),
                        seconds(usual.closeSeconds()),
                        seconds(tuned.closeSeconds())));
    }

    private static String cell(String... figures) {
        return String.join(" / ", figures);
    }

    private static String bold(String text, boolean isBold) {
        return isBold ? "**" + text + "**" : text;
    }

    private static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static String seconds(double value) {
        return Double.isInfinite(value) ? "never" : String.format(Locale.ROOT, value < 20 ? "%.1f" : "%.0f", value);
    }
}
