package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobRun;
import io.quorate.spring.ClusterScheduled;
import io.quorate.support.Full;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the published manifest on a real control plane. A failed test keeps its directory, with all logs. */
@Full
@Isolated
final class KubernetesTest {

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

    private final Customers customers = new Customers();
    private final Shell shell;
    private final Cluster cluster;
    private volatile boolean underLoad;

    KubernetesTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        this.shell = Shell.in(directory);
        this.cluster = new Cluster(shell);
        Image shop = new Image(shell).withApplication(ShopApplication.class);
        shop.environment.putAll(
                Map.of("QUORATE_MEMBER_OBSERVER_TIMEOUT", "10s", "SHOP_BANK", customers.bank(), "SHOP_TICKS", "true"));
        cluster.images.putAll(Map.of("registry.example/shop:1", shop, "registry.example/shop:2", shop));
        cluster.repeat(this::route);
    }

    @AfterEach
    void stopAll() {
        try {
            cluster.close();
        } finally {
            customers.close();
        }
    }

    @Test
    void shopServesThroughoutTheLifeOfItsStatefulSet() throws Exception {
        shell.run("kubectl apply -f shop.yaml");
        awaitHealthy(3);
        assertThat(actuator(1, "prometheus").body()).contains(metersOfTheRules());

        shell.run(Cluster.guide("Scale"));
        awaitHealthy(6);
        shell.run("kubectl scale statefulset shop --replicas=3");
        awaitHealthy(3);

        renewCertificate();

        // The volume disappears when the rolling update stops its pod.
        shell.run("kubectl delete pvc data-shop-1 --wait=false");
        shell.run("kubectl set image statefulset shop shop=registry.example/shop:2");
        awaitHealthy(3);
        assertThat(cluster.log("shop-1")).contains("has lost its data");

        killLeader();
        awaitHealthy(3);

        shell.run("kubectl scale statefulset shop --replicas=2");
        awaitThirdVoterMissing();
        stopLoad();
        shell.run("kubectl scale statefulset shop --replicas=1");
        awaitNoQuorum();

        List<String> dueTimes = cluster.log("shop-?")
                .lines()
                .filter(line -> line.startsWith(DUE))
                .toList();
        assertThat(customers.violations).isEmpty();
        assertThat(dueTimes).hasSizeGreaterThan(10).doesNotHaveDuplicates();
        System.out.println(customers.requests + " requests, " + dueTimes.size() + " due times");
    }

    @Test
    void correctionsAndDrainsProceedWithoutAQuorum() throws Exception {
        shell.run("sed s/shop:1/shop:missing/ shop.yaml | kubectl apply -f -");
        cluster.eventually(() -> assertThat(cluster.endpoints("shop-members")).hasSize(3));

        // The first correction has another mistake.
        shell.run("kubectl set env statefulset shop QUORATE_MEMBER_VOTERS=three; kubectl apply -f shop.yaml");
        cluster.eventually(
                () -> assertThat(cluster.log("shop-0")).contains("QUORATE_MEMBER_VOTERS must be a number from 1 to 7"));
        assertThat(cluster.log("shop-0")).doesNotContain("\tat ");
        shell.run(
                "kubectl drain $1 --delete-emptydir-data --timeout=3m",
                cluster.pod("shop-0").at("/spec/nodeName").asString());

        shell.run("kubectl set env statefulset shop QUORATE_MEMBER_VOTERS-");
        awaitHealthy(3);
    }

    @Test
    void lostClusterBeginsAgainOnlyWhenItIsAllowed() throws Exception {
        shell.run("kubectl apply -f shop.yaml");
        awaitHealthy(3);
        cluster.awaitOutput("kubectl get configmap shop-bootstrap -o jsonpath={.data}", "false");
        stopLoad();
        quorate(0, "backup shop.backup");

        shell.run("kubectl apply -f shop.yaml; kubectl delete pvc,pod -l app=shop");
        cluster.eventually(() -> assertThat(List.of("shop-0", "shop-1", "shop-2"))
                .allMatch(pod -> cluster.log(pod).contains("restart all members with bootstrap=true")));
        assertThat(cluster.endpoints("shop")).isEmpty();

        shell.run(Cluster.guide("After a total loss"));
        quorate(0, "restore shop.backup --replace --yes --allow live-target");

        // The bank still knows the last token of the lost cluster.
        awaitHealthy(3);
    }

    private synchronized void route() throws IOException, InterruptedException {
        customers.useOnly(
                underLoad
                        ? cluster.endpoints("shop").stream()
                                .map(KubernetesTest::shopAt)
                                .toList()
                        : List.of());
    }

    private void stopLoad() throws IOException, InterruptedException {
        underLoad = false;
        route();
    }

    private static URI shopAt(String address) {
        return URI.create("http://" + address + ":8080");
    }

    private void renewCertificate() throws Exception {
        String spec = shell.run("kubectl get certificate shop-members -o jsonpath={.spec}");
        new Volumes(shell, cluster.api).issue(JsonMapper.shared().readTree(spec));
        String renewed = shell.run("cat secrets/shop-members/tls.crt");
        for (String address : cluster.endpoints("shop-members")) {
            cluster.awaitOutput("openssl s_client -connect " + address + ":7400 || true", renewed);
        }
    }

    private void killLeader() throws Exception {
        Matcher leader = Pattern.compile("(shop-\\d)\\S+ +leader").matcher(quorate(0, "members"));
        assertThat(leader.find()).isTrue();
        customers.expectKill(
                shopAt(cluster.pod(leader.group(1)).at("/status/podIP").asString()));
        shell.run("kill -KILL $(ip netns pids $1)", leader.group(1));
    }

    /** Waits until all pods see each other, and each of them has taken a payment. */
    private void awaitHealthy(int pods) {
        cluster.awaitRollout("shop", pods);
        IntStream.range(0, pods)
                .forEach(ordinal -> cluster.eventually(() -> assertThat(
                                health(ordinal, "UP", 1).at("/members").values())
                        .hasSize(pods)
                        .allMatch(member -> member.has("address") && member.has("behind") && !member.has("alert"))));
        underLoad = true;
        customers.resetPayments();
        cluster.eventually(() -> assertThat(customers.shopsWithPayments()).isEqualTo(pods));
        assertThat(customers.violations).isEmpty();
    }

    private void awaitThirdVoterMissing() {
        IntStream.range(0, 2)
                .forEach(ordinal -> cluster.eventually(() -> {
                    assertThat(health(ordinal, "UP", 0).at("/members/member-3").toString())
                            .contains("unreachable", "alert");
                    assertThat(actuator(ordinal, "prometheus").body())
                            .containsPattern("kind=\"voter_unreachable\".* 1.0");
                    assertThat(quorate(ordinal, "members")).contains("does not reach the voter 3");
                }));
    }

    private void awaitNoQuorum() throws Exception {
        cluster.eventually(() -> {
            assertThat(health(0, "DOWN", 0).at("/members").values()).hasSize(3);
            assertThat(actuator(0, "health/readiness").statusCode()).isEqualTo(503);
            assertThat(quorate(0, "members || true")).contains("member-1", "member-2", "member-3");
        });
        assertThat(actuator(0, "health/liveness").statusCode()).isEqualTo(200);
    }

    private JsonNode health(int ordinal, String status, int failuresTolerated) throws Exception {
        JsonNode health =
                JsonMapper.shared().readTree(actuator(ordinal, "health").body()).at("/components/quorate");
        assertThat(health.toString()).contains("\"status\":\"" + status, "\"failuresTolerated\":" + failuresTolerated);
        return health.at("/details");
    }

    private HttpResponse<String> actuator(int ordinal, String path) throws Exception {
        return cluster.ask("shop-" + ordinal, "management", "/actuator/" + path);
    }

    /** Runs the command line on the loopback interface of a pod, as a forwarded port does. */
    private String quorate(int ordinal, String arguments) {
        return shell.run(
                "ip netns exec shop-$1 quorate --uri zookeeper://127.0.0.1:2181?connectionTimeout=60s " + arguments,
                ordinal);
    }

    private List<String> metersOfTheRules() {
        return shell.run("grep -Eo 'quorate_(member_\\w+|session_connected)' alerts.yaml")
                .lines()
                .map(name -> "# TYPE " + name + " ")
                .toList();
    }
}
