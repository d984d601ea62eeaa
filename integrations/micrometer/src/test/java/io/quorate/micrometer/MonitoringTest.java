package io.quorate.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberSecurity;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The dashboard and the alert rules use only meters and labels that real recipes export with default settings. */
@Gate
final class MonitoringTest {

    private static final Path FILES = Path.of("../../tools/monitoring");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Prometheus or the application adds these labels to all series. */
    private static final Set<String> TARGET_LABELS = Set.of("job", "instance", "namespace", "cluster", "application");

    private final JsonNode dashboard = new JsonMapper().readTree(FILES.resolve("dashboard.json"));
    private final JsonNode rules = new YAMLMapper().readTree(FILES.resolve("alerts.yaml"));
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    record Pool(int size) {}

    @Test
    void scrapeHasEachMeterAndLabelOfTheQueries(@TempDir Path directory) throws Exception {
        MemberOptions options = MemberOptions.builder(
                        "shop",
                        1,
                        Map.of(1, "127.0.0.1:0"),
                        directory,
                        new MemberSecurity.SharedKey(Bytes.of(new byte[32])))
                .bootstrap(true)
                .build();
        try (EnsembleMember member = EnsembleMember.of(options).start();
                Quorate quorate =
                        Quorate.builder().listener(new QuorateMetrics(registry)).open(member.backend())) {
            new MemberMetrics(member).bindTo(registry);
            loseLock(quorate);
            failJob(quorate);
            refuseConfiguration(quorate);
            openBreaker(quorate);
            quorate.leaderLatch("billing").start();
            awaitSample("quorate_leader", "1.0");
            awaitSample("quorate_member_epoch", "[1-9].*");

            List<String> scrape = registry.scrape().lines().toList();
            assertThat(dashboard.findParents("expr")).isNotEmpty().allSatisfy(query -> check(query, scrape));
            assertThat(rules.findParents("expr")).isNotEmpty().allSatisfy(query -> check(query, scrape));
            assertThat(dashboard.findValuesAsString("definition"))
                    .isNotEmpty()
                    .allSatisfy(query -> check(query, "", scrape));
            // Prometheus would rename such a label.
            assertThat(scrape).noneMatch(line -> TARGET_LABELS.stream().anyMatch(label -> has(line, label, ".*")));
        }
    }

    private void loseLock(Quorate quorate) throws InterruptedException {
        quorate.lock("orders/42").acquire();
        quorate.admin()
                .evictAsync(quorate.lock("orders/42").view().holder().orElseThrow())
                .join();
        awaitSample("quorate_lock_last_loss_seconds", ".*E9");
    }

    private void failJob(Quorate quorate) throws InterruptedException {
        try (ScheduledJob job = quorate.startJob("report", Schedule.every(Duration.ofDays(1)), run -> {
            throw new IllegalStateException("no paper");
        })) {
            awaitSample("quorate_job_next_due_seconds", ".*E9");
            job.runNow();
            awaitSample("quorate_job_last_failure_seconds", ".*E9");
            job.pause("no paper");
            awaitSample("quorate_job_next_due_seconds", "\\+Inf");
        }
        awaitSample("quorate_job_next_due_seconds", "NaN");
    }

    private void refuseConfiguration(Quorate quorate) throws InterruptedException {
        quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "8"));
        quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "many"));
        ConfigWatcher<Pool> watcher = quorate.watchConfig("pool", Pool.class);
        // The refusal lasts although the watcher adopts the earlier revision after it.
        awaitSample("quorate_config_revision", "[1-9].*");
        awaitSample("quorate_config_refused", "1.0");
        watcher.close();
        awaitSample("quorate_config_refused", "0.0");
    }

    private void openBreaker(Quorate quorate) throws InterruptedException {
        String open = "quorate_breaker_state.*state=\"open\"";
        CircuitBreaker breaker = quorate.circuitBreaker("payments");
        breaker.override(CircuitBreaker.ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));
        awaitSample(open, "1.0");
    }

    private void awaitSample(String series, String value) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() ->
                        assertThat(registry.scrape()).containsPattern("(?m)^" + series + "(\\{.*)?} " + value + "$"));
    }

    private void check(JsonNode query, List<String> scrape) {
        String expression = query.get("expr").asString();
        for (JsonNode recorded : rules.findParents("record")) {
            expression = expression.replace(
                    recorded.get("record").asString(), recorded.get("expr").asString());
        }
        check(expression, query.path("legendFormat") + " " + query.path("annotations"), scrape);
    }

    /** Checks each selector, the labels by which the query groups, and the labels that its texts show. */
    private static void check(String query, String texts, List<String> scrape) {
        List<String> labels = new ArrayList<>();
        find("\\{\\{ *(?:\\$labels\\.)?(\\w+) *}}", texts).forEach(shown -> labels.add(shown.group(1)));
        List<String> shown = List.copyOf(labels);
        for (MatchResult grouping : find("\\b(by|on|ignoring) ?\\(([^)]+)\\)", query)) {
            List<String> names = List.of(grouping.group(2).split(", *"));
            if (grouping.group(1).equals("by")) {
                assertThat(shown).as("the labels that %s keeps", query).isSubsetOf(names);
            }
            labels.addAll(names);
        }
        labels.removeAll(TARGET_LABELS);
        assertThat(find("(quorate[\\w:]+)(\\{[^}]*}|)", query))
                .as(query)
                .isNotEmpty()
                .allSatisfy(selector -> {
                    List<String> series = scrape.stream()
                            .filter(line -> line.matches(selector.group(1) + "[{ ].*"))
                            .toList();
                    assertThat(series).as(selector.group()).isNotEmpty();
                    labels.forEach(label -> assertThat(series).as(label).allMatch(line -> has(line, label, ".*")));
                    find("(\\w+)[=!~]+\"([^\"]*)\"", selector.group(2)).stream()
                            .filter(matcher -> !TARGET_LABELS.contains(matcher.group(1)))
                            .forEach(matcher -> Stream.of(matcher.group(2).split("\\|"))
                                    .forEach(value -> assertThat(series)
                                            .as(matcher.group())
                                            .anyMatch(line -> has(line, matcher.group(1), value))));
                });
    }

    private static boolean has(String series, String label, String value) {
        return series.matches(".*[{,]" + label + "=\"" + value + "\".*");
    }

    private static List<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    @Test
    void eachAlertIsTestedFiringAndSilent() {
        List<JsonNode> cases =
                new YAMLMapper().readTree(FILES.resolve("alerts-test.yaml")).findParents("alertname");

        assertThat(rules.findValuesAsString("alert"))
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(cases)
                        .filteredOn(test -> test.get("alertname").asString().equals(alert))
                        .extracting(test -> test.path("exp_alerts").isEmpty())
                        .contains(true, false));
    }

    @Test
    @Full
    void promtoolParsesEachQueryOfTheDashboard(@TempDir Path directory) throws Exception {
        List<Map<String, String>> queries = new ArrayList<>();
        for (String query : dashboard.findValuesAsString("expr")) {
            assertThat(query).contains("job=~\"$application\"");
            String plain = query.replace("$__rate_interval", "1m").replaceAll("\\$(application|instance)\\b", ".+");
            assertThat(plain).doesNotContain("$");
            queries.add(Map.of("record", "query" + queries.size(), "expr", plain));
        }
        Path file = directory.resolve("queries.json");
        new JsonMapper().writeValue(file, Map.of("groups", List.of(Map.of("name", "dashboard", "rules", queries))));

        Process promtool = new ProcessBuilder("promtool", "check", "rules", file.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(promtool.getInputStream().readAllBytes(), UTF_8))
                .contains("SUCCESS: " + queries.size() + " rules");
        assertThat(promtool.waitFor()).isZero();
    }
}
