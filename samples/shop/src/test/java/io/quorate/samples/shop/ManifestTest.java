package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.certmanager.api.model.v1.CertificateSpec;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Gate
final class ManifestTest {

    private static final Path TEMPLATES = Path.of("../../tools/chart/templates");

    @Test
    void partsOfTheManifestFitTogether() throws IOException {
        Manifest manifest = Manifest.parse(Files.readString(Manifest.FILE));
        StatefulSetSpec set = manifest.set().getSpec();
        Map<String, String> labels = set.getTemplate().getMetadata().getLabels();
        ServiceSpec headless =
                manifest.named(Service.class, set.getServiceName()).getSpec();

        assertThat(set.getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(headless.getClusterIP()).isEqualTo("None");
        assertThat(headless.getPublishNotReadyAddresses()).isTrue();
        assertThat(set.getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(manifest.all(Service.class))
                .allMatch(service -> service.getSpec().getSelector().equals(labels));
        assertThat(manifest.all(PodDisruptionBudget.class))
                .singleElement()
                .matches(budget -> budget.getSpec().getSelector().equals(set.getSelector()));

        CertificateSpec members = manifest.certificateIn(manifest.secret().getSecretName());
        Issuer issuer = manifest.named(Issuer.class, members.getIssuerRef().getName());
        assertThat(members.getUsages()).contains("server auth", "client auth");
        assertThat(manifest.certificateIn(issuer.getSpec().getCa().getSecretName())
                        .getIsCA())
                .isTrue();
    }

    @Test
    void supervisorRunsTheScriptOfTheChart() throws IOException {
        PodSpec pod = Manifest.parse(Files.readString(Manifest.FILE))
                .named(Deployment.class, "shop-supervisor")
                .getSpec()
                .getTemplate()
                .getSpec();

        assertThat(pod.getContainers().get(0).getCommand())
                .endsWith(Files.readString(Path.of("../../tools/chart/files/supervisor.sh")));
    }

    /** The supervisor may patch a ConfigMap. A variable or a file of its choice could run code in a member. */
    @Test
    void podsReadOnlyTheBootstrapFlagFromAConfigMap() throws IOException {
        String flag = "- name: (QUORATE_MEMBER_BOOTSTRAP|BOOTSTRAP_MAP_EXISTS)\\s+valueFrom:\\s+configMapKeyRef:";

        assertThat(publishedFiles())
                .allSatisfy(file -> assertThat(
                                Files.readString(file).replaceAll(flag, "").lines())
                        .as("%s", file)
                        .filteredOn(line -> line.matches(".*(envFrom|configMap|\\$\\(QUORATE_MEMBER_BOOTSTRAP).*"))
                        .isEmpty());
    }

    /** A missing optional key permits the start of a new cluster, so a required key must prove that its map exists. */
    @Test
    void noPodStartsWithoutTheBootstrapMap() throws IOException {
        for (Path file : List.of(Manifest.FILE, TEMPLATES.resolve("members.yaml"))) {
            assertThat(Files.readString(file)).contains("-bootstrap, key: exists}");
        }
    }

    private static List<Path> publishedFiles() throws IOException {
        try (Stream<Path> samples = Files.list(Manifest.FILE.getParent());
                Stream<Path> templates = Files.list(TEMPLATES)) {
            return Stream.concat(samples, templates).toList();
        }
    }

    /** ChartTest may pass without the pause, because a busy machine takes long to replace the pods. */
    @Test
    void chartPausesAsLongAsAJvmCachesAnAddress() throws IOException {
        assertThat(Files.readString(TEMPLATES.resolve("members.yaml")))
                .containsPattern("preStop:\\s+sleep: \\{seconds: 30}");
    }

    @Test
    void misspelledFieldIsRefused() throws IOException {
        String text = Files.readString(Manifest.FILE).replace("fsGroup", "fsGruop");

        assertThatThrownBy(() -> Manifest.parse(text)).hasMessageContaining("fsGruop");
    }

    @Test
    void maintenancePodHasTheUserAndTheSettingsOfTheShop() throws IOException {
        Manifest shop = Manifest.parse(Files.readString(Manifest.FILE));
        PodSpec pod = Manifest.parse(Files.readString(Manifest.FILE.resolveSibling("maintenance.yaml")))
                .named(Pod.class, "shop-maintenance")
                .getSpec();

        assertThat(pod.getSecurityContext()).isEqualTo(shop.pod().getSecurityContext());
        assertThat(pod.getContainers().get(0).getEnv())
                .containsAll(shop.container().getEnv().subList(0, 3));
    }
}
