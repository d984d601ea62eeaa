package io.quorate.samples.shop;

import static io.quorate.samples.shop.KubernetesApi.CORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.samples.guide.ChartClient;
import io.quorate.support.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the Helm chart and the Dockerfile of the archive on a real control plane. */
@Full
@Isolated
final class ChartTest {

    private static final String UPGRADE = "helm upgrade quorate archive/chart --reuse-values ";
    private static final String POLICY = "kubectl get pdb quorate -o jsonpath={.spec.unhealthyPodEvictionPolicy}";
    private static final String PRINTED_URI = "$(helm get notes quorate | grep zookeeper:)";
    private static final String CLIENT_MOUNTS = "dns:/dns:ro secrets/quorate-client:/tls:ro";

    private final Shell shell;
    private final Cluster cluster;
    private final Image image;
    private long lastToken;

    ChartTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        this.shell = Shell.in(directory);
        this.image = new Image(shell).withDockerfile();
        this.cluster = new Cluster(shell);
        cluster.images.put("registry.example/quorate:1", image);
    }

    @AfterEach
    void stopAll() {
        cluster.close();
    }

    @Test
    void dataSurvivesAnUpgradeARecoveryAndARestore() throws Exception {
        shell.run("docker() { :; }\n" + Cluster.guide("A server from the Helm chart"));
        assertThat(shell.run("kubectl exec quorate-0 -- id -u")).isEqualTo("10001");
        assertThat(cluster.ask("quorate-0", "monitor", "/metrics").body())
                .contains(shell.run("grep -Eo 'quorate_member_\\w+' alerts.yaml")
                        .lines()
                        .toList());
        publish();
        assertDataAndRisingToken();

        shell.run(UPGRADE + "--set backups.interval=10s");
        cluster.awaitRollout("quorate", 3);
        cluster.eventually(
                () -> shell.run("kubectl exec quorate-0 -- sh -c 'test $(ls /backups/*.backup | wc -l) -gt 1'"));
        assertDataAndRisingToken();

        loseVolumes("{0,1}");
        shell.run("sed -i s/shop/quorate/g maintenance.yaml");
        shell.run(forChart("Recover a lost quorum").replace("recover /", "recover --yes --clients-stopped /"));
        assertDataAndRisingToken();

        loseVolumes("{0,1,2}");
        shell.run(forChart("After a total loss"));
        cluster.awaitOutput("kubectl exec quorate-0 -- ls /backups", "before-loss-");
        String newest = shell.run("kubectl exec quorate-0 -- ls /backups | grep before-loss- | tail -n 1");
        shell.run(Cluster.guide("Restore a backup of the chart").replace("FILE", newest + " --yes --clients-stopped"));
        assertDataAndRisingToken();
        cluster.awaitOutput("kubectl get configmap quorate-bootstrap -o jsonpath={.data}", "false");
    }

    /** Each pod returns at a new address, while the client's JVM still has the former one in its cache. */
    @Test
    void clientWithTheDefaultsKeepsItsLockDuringAnUpgrade() throws Exception {
        install();
        List<String> formerAddresses = cluster.endpoints("quorate-members");
        Image application = new Image(shell).withApplication(ChartClient.class);
        Process holder = shell.start(
                Path.of("logs/holder.log"),
                "exec run-in-root \"$1\" rw localhost " + CLIENT_MOUNTS
                        + " -- env -i PATH=\"$JAVA_HOME/bin\" \"${@:2}\" " + PRINTED_URI,
                Stream.concat(Stream.of(application.root), application.entryPoint.stream())
                        .toArray());
        try {
            cluster.eventually(
                    () -> assertThat(!holder.isAlive() || cluster.log("holder").contains("is held"))
                            .isTrue());
            assertThat(cluster.log("holder")).contains("The lock is held.");

            shell.run(UPGRADE + "--set backups.keep=12");
            cluster.awaitRollout("quorate", 3);
            assertThat(cluster.endpoints("quorate-members")).doesNotContainAnyElementsOf(formerAddresses);

            holder.getOutputStream().close();
            holder.waitFor();
            assertThat(cluster.log("holder")).contains("The lock is still held.");
        } finally {
            Shell.kill(holder);
        }
    }

    /** A variable such as JDK_JAVA_OPTIONS would run a command beside the member's key. */
    @Test
    void supervisorCannotSetOtherVariablesOfAMember() {
        install();
        cluster.awaitOutput("kubectl get configmap quorate-bootstrap -o jsonpath={.data}", "false");

        shell.run(
                "kubectl patch configmap quorate-bootstrap --as $1 --patch \"$2\"",
                "system:serviceaccount:default:quorate-supervisor",
                "data: {JDK_JAVA_OPTIONS: -Dinjected}");
        shell.run("kubectl delete pod quorate-0");
        cluster.awaitRollout("quorate", 3);

        assertThat(shell.run("kubectl exec quorate-0 -- printenv"))
                .contains("QUORATE_MEMBER_BOOTSTRAP=false")
                .doesNotContain("injected");
    }

    @Test
    void neitherABadUpdateNorADrainTakesTheQuorum() throws Exception {
        shell.run("helm install quorate archive/chart --set image=missing");
        cluster.eventually(
                () -> assertThat(cluster.endpoints("quorate-members")).hasSize(3));
        shell.run(UPGRADE + "--set image=registry.example/quorate:1");
        cluster.awaitRollout("quorate", 3);
        publish();
        String survivor = cluster.pod("quorate-0").at("/metadata/uid").asString();

        shell.run(UPGRADE + "--set image=broken");
        cluster.awaitOutput("kubectl get pod quorate-2 -o jsonpath={..image}", "broken");
        String revision = shell.run("kubectl get statefulset quorate -o jsonpath={.status.updateRevision}");
        cluster.awaitOutput("cat logs/*-supervisor-*", revision + "/2");
        assertThat(shell.run(POLICY)).isEqualTo("IfHealthyBudget");
        assertThatThrownBy(() -> evict("quorate-1")).hasMessageContaining("disruption budget");
        assertDataAndRisingToken();

        // An outage must not spread the bad update.
        shell.run("kubectl delete pod quorate-1");
        cluster.eventually(() -> assertThat(cluster.log("*-supervisor-*")).endsWith(revision + "/"));
        JsonNode metadata = cluster.pod("quorate-0").path("metadata");
        assertThat(metadata.toString()).contains(survivor).doesNotContain("deletionTimestamp");
        evict("quorate-0");

        shell.run("helm rollback quorate");
        cluster.awaitRollout("quorate", 3);
        assertDataAndRisingToken();
        cluster.awaitOutput(POLICY, "IfHealthyBudget");
    }

    @Test
    void wrongValuesAreRefusedAndOptionalOnesAreValid() {
        String render = "helm template quorate archive/chart --set image=any --set-string ";
        for (String wrong :
                List.of("image=", "replicas=5", "backups.interval=daily", "env.QUORATE_MEMBER_BOOTSTRAP=true")) {
            assertThat(shell.run("! " + render + wrong)).contains(wrong.replaceAll(".*\\.|=.*", ""));
        }
        String optional =
                "'tls.existingSecret=own,storage.className=fast,clients.openPaths={/kafka},nodeSelector.disk=ssd,"
                        + "tolerations[0].operator=Exists,imagePullSecrets[0].name=pull,env.TZ=UTC'";
        assertThat(shell.run(render + optional + " | kubectl apply --dry-run=server -o yaml -f -"))
                .contains("secretName: own", "storageClassName: fast", "value: /kafka", "disk: ssd", "value: UTC")
                .doesNotContain("cert-manager");
        shell.run("helm lint --strict archive/chart --set image=any,metrics.podMonitor.enabled=true");
        assertThat(shell.run("helm show chart archive/chart"))
                .contains("appVersion: " + shell.run("quorate --version | cut -d ' ' -f 2"));
    }

    private void install() {
        shell.run("helm install quorate archive/chart --set image=registry.example/quorate:1");
        cluster.awaitRollout("quorate", 3);
    }

    private static String forChart(String heading) throws IOException {
        return Cluster.guide(heading).replace("shop", "quorate");
    }

    private void loseVolumes(String ordinals) {
        shell.run("kubectl delete pvc/data-quorate-" + ordinals + " pod/quorate-" + ordinals);
        shell.run("truncate -s 0 logs/quorate-0.log");
        cluster.awaitOutput("cat logs/quorate-0.log", "there is no leader to get any from");
        cluster.awaitOutput(POLICY, "AlwaysAllow");
    }

    private void evict(String pod) throws IOException, InterruptedException {
        cluster.api.send("POST", CORE + "pods/" + pod + "/eviction", """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}""".formatted(pod));
    }

    private void publish() throws IOException {
        Files.writeString(image.root.resolve("tmp/shop.yaml"), "color: blue");
        client("config apply shop /tmp/shop.yaml --flatten");
    }

    private void assertDataAndRisingToken() {
        assertThat(client("config get shop color")).endsWith("blue");
        long token =
                Long.parseLong(client("lock order -- printenv QUORATE_TOKEN").replaceFirst("(?s).*\n", ""));
        assertThat(token).isGreaterThan(lastToken);
        lastToken = token;
    }

    /** Runs the command line outside the pods, with the URI and the certificate that the chart's notes name. */
    private String client(String arguments) {
        return shell.run(
                "run-in-root \"$1\" rw localhost " + CLIENT_MOUNTS + " -- /opt/quorate/bin/quorate"
                        + " --tls-dir /tls --uri " + PRINTED_URI + "?connectionTimeout=60s "
                        + arguments,
                image.root);
    }
}
