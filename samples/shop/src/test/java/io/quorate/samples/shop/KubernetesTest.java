package io.quorate.samples.shop;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.samples.shop.Kubelet.Pod;
import io.quorate.spi.BackendView;
import io.quorate.spring.ClusterScheduled;
import io.quorate.support.FreePorts;
import io.quorate.support.Full;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Plays the published manifest with processes, under load. A failed test keeps the logs of its pods. */
@Full
@Timeout(1200)
@EnabledOnOs(OS.LINUX)
final class KubernetesTest {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String DUE = "ran the due time ";

    /** A job that runs much more often than that of the shop. */
    @Component
    @ConditionalOnProperty("shop.ticks")
    static class Ticks {
        @ClusterScheduled(name = "tick", every = "1s")
        void tick(JobRun run) {
            System.out.println(DUE + run.dueAt());
        }
    }

    private final Manifest manifest = Manifest.parse(Files.readString(Manifest.FILE));
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Customers customers = new Customers();
    private final Map<Integer, Pod> pods = new TreeMap<>();
    private final List<Integer> loopbackPorts = FreePorts.find(6);
    private final Kubelet kubelet;

    KubernetesTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        this.kubelet = new Kubelet(manifest, directory);
    }

    @AfterEach
    void stopAll() {
        customers.close();
        kubelet.killAll();
    }

    @Test
    void shopServesThroughoutTheLifeOfItsStatefulSet() throws Exception {
        start(2, 0, 1);
        awaitHealthy();
        assertThat(get(pod(1), "/actuator/prometheus").body()).contains(metersOfTheRules());

        start(5, 3, 4);
        awaitHealthy();
        List.of(5, 4, 3).forEach(this::stop);
        awaitHealthy();

        kubelet.renewCertificate();
        for (Pod pod : pods.values()) {
            assertThat(kubelet.shell("openssl s_client -connect $1:7400 </dev/null; true", pod.address()))
                    .contains(kubelet.certificate());
        }

        // A rolling update waits for nothing but readiness, even if a pod has lost its volume.
        for (int ordinal = 2; ordinal >= 0; ordinal--) {
            stop(ordinal);
            awaitOneVoterMissing(ordinal);
            if (ordinal == 1) {
                kubelet.loseVolume(ordinal);
            }
            start(ordinal);
        }
        awaitHealthy();

        Pod leader =
                pod(Integer.parseInt(describe(0).leader().orElseThrow().name().replace("member-", "")) - 1);
        customers.expectKill(shopOf(leader));
        leader.process().destroyForcibly().waitFor();
        start(leader.ordinal());
        awaitHealthy();

        stop(2);
        customers.leave(shopOf(pod(0)));
        stop(1);
        awaitNoQuorum(pod(0));
        assertThat(customers.violations).isEmpty();
        assertThat(dueTimes()).hasSizeGreaterThan(10).doesNotHaveDuplicates();
        System.out.println(customers.requests + " requests, " + dueTimes().size() + " due times");
    }

    @Test
    void wrongSettingEndsTheStartWithOneMessage() throws Exception {
        Pod pod = kubelet.start(0, Map.of("QUORATE_MEMBER_VOTERS", "three"));

        assertThat(pod.process().waitFor()).isOne();
        assertThat(pod.output())
                .contains("QUORATE_MEMBER_VOTERS must be a number from 1 to 7")
                .doesNotContain("\tat ");
    }

    // ---- the controller of the StatefulSet

    private Pod pod(int ordinal) {
        return requireNonNull(pods.get(ordinal));
    }

    private URI shopOf(Pod pod) {
        return URI.create("http://" + pod.address() + ":" + manifest.port(new IntOrString("http")));
    }

    /** Starts pods, lets their names resolve late and in this order, and sends them requests when they are ready. */
    private void start(int... ordinals) throws Exception {
        for (int ordinal : ordinals) {
            // These pods share one loopback interface, and the test does not wait five minutes for observers.
            pods.put(
                    ordinal,
                    kubelet.start(
                            ordinal,
                            Map.of(
                                    "QUORATE_MEMBER_ZOOKEEPER_PORT",
                                    loopbackPorts.get(ordinal).toString(),
                                    "QUORATE_MEMBER_OBSERVER_TIMEOUT",
                                    "2s",
                                    "SHOP_BANK",
                                    customers.bank(),
                                    "SHOP_TICKS",
                                    "true")));
        }
        for (int ordinal : ordinals) {
            eventually(() -> assertThat(pod(ordinal).output()).contains("waits until the name"));
            kubelet.publish(pod(ordinal));
        }
        for (int ordinal : ordinals) {
            eventually(() -> assertThat(probe(pod(ordinal), manifest.container().getStartupProbe()))
                    .isEqualTo(200));
            eventually(() -> assertThat(probe(pod(ordinal), manifest.container().getReadinessProbe()))
                    .isEqualTo(200));
            customers.use(shopOf(pod(ordinal)));
        }
    }

    private void stop(int ordinal) {
        Pod pod = requireNonNull(pods.remove(ordinal));
        customers.leave(shopOf(pod));
        pod.process().destroy();
        assertThat(pod.process().onExit())
                .succeedsWithin(Duration.ofSeconds(manifest.pod().getTerminationGracePeriodSeconds()));
    }

    private int probe(Pod pod, Probe probe) throws Exception {
        return get(pod, probe.getHttpGet().getPort(), probe.getHttpGet().getPath())
                .statusCode();
    }

    // ---- the checks

    private void awaitHealthy() {
        customers.resetPayments();
        for (Pod pod : pods.values()) {
            eventually(() -> {
                JsonNode health = health(pod, "UP", 1);
                assertThat(health.at("/members").values())
                        .as("%s", health)
                        .hasSize(pods.size())
                        .allMatch(member -> member.has("address") && member.has("behind") && !member.has("alert"));
            });
        }
        eventually(() -> assertThat(customers.havePaidEverywhere()).isTrue());
        assertThat(customers.violations).isEmpty();
    }

    private void awaitOneVoterMissing(int ordinal) {
        for (Pod pod : pods.values()) {
            eventually(() -> {
                assertThat(health(pod, "UP", 0)
                                .at("/members/member-" + (ordinal + 1))
                                .toString())
                        .contains("unreachable", "alert");
                assertThat(describe(pod.ordinal()).members().get(ordinal).alert())
                        .isPresent();
                assertThat(get(pod, "/actuator/prometheus").body()).containsPattern("kind=\"voter_unreachable\".* 1.0");
            });
        }
    }

    private void awaitNoQuorum(Pod pod) throws Exception {
        eventually(() -> {
            assertThat(health(pod, "DOWN", 0).at("/members").values()).hasSize(3);
            assertThat(probe(pod, manifest.container().getReadinessProbe())).isEqualTo(503);
            assertThat(describe(pod.ordinal()).members()).hasSize(3);
        });
        assertThat(probe(pod, manifest.container().getLivenessProbe())).isEqualTo(200);
    }

    private JsonNode health(Pod pod, String status, int failuresTolerated) throws Exception {
        JsonNode health = JsonMapper.shared()
                .readTree(get(pod, "/actuator/health").body())
                .at("/components/quorate");
        assertThat(health.toString()).contains("\"status\":\"" + status, "\"failuresTolerated\":" + failuresTolerated);
        return health.at("/details");
    }

    /** Asks as the command line does through a forwarded port. */
    private BackendView describe(int ordinal) {
        try (Quorate operator = Quorate.builder().openLazily("zookeeper://127.0.0.1:" + loopbackPorts.get(ordinal))) {
            return operator.admin().describe().join();
        }
    }

    private static List<String> metersOfTheRules() throws IOException {
        return Pattern.compile("quorate_member_\\w+")
                .matcher(Files.readString(Manifest.FILE.resolveSibling("../../tools/monitoring/alerts.yaml")))
                .results()
                .map(MatchResult::group)
                .map(name -> "# TYPE " + name + " ")
                .toList();
    }

    private List<String> dueTimes() throws IOException {
        List<String> all = new ArrayList<>();
        for (Pod pod : kubelet.started) {
            pod.output().lines().filter(line -> line.startsWith(DUE)).forEach(all::add);
        }
        return all;
    }

    private HttpResponse<String> get(Pod pod, String path) throws Exception {
        return get(pod, new IntOrString("management"), path);
    }

    private HttpResponse<String> get(Pod pod, IntOrString port, String path) throws Exception {
        URI uri = URI.create("http://" + pod.address() + ":" + manifest.port(port) + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void eventually(ThrowingRunnable check) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() ->
                        assertThat(pods.values()).allMatch(pod -> pod.process().isAlive()))
                .untilAsserted(check);
    }
}
