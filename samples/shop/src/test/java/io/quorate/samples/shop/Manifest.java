package io.quorate.samples.shop;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.CertificateSpec;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecretVolumeSource;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** A manifest in the model classes of Kubernetes and cert-manager. An unknown kind, version or field is refused. */
record Manifest(List<HasMetadata> resources) {

    static final Path FILE = Path.of("../kubernetes/shop.yaml");

    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            StatefulSet.class,
            Pod.class,
            Service.class,
            PodDisruptionBudget.class,
            Certificate.class,
            Issuer.class,
            ConfigMap.class,
            Deployment.class,
            ServiceAccount.class,
            Role.class,
            RoleBinding.class);

    /** The model would collect unknown fields in a map. */
    private static final class WithoutUnknownFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
            return false;
        }
    }

    static Manifest parse(String text) {
        JsonMapper mapper = JsonMapper.builder()
                .annotationIntrospector(new WithoutUnknownFields())
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
        List<HasMetadata> resources = new ArrayList<>();
        for (Object document : new Yaml().loadAll(text)) {
            Map<?, ?> fields = (Map<?, ?>) document;
            Class<? extends HasMetadata> kind = KINDS.stream()
                    .filter(type -> HasMetadata.getKind(type).equals(fields.get("kind"))
                            && HasMetadata.getApiVersion(type).equals(fields.get("apiVersion")))
                    .findFirst()
                    .orElseThrow();
            resources.add(mapper.convertValue(fields, kind));
        }
        return new Manifest(resources);
    }

    <T> Stream<T> all(Class<T> kind) {
        return resources.stream().filter(kind::isInstance).map(kind::cast);
    }

    <T extends HasMetadata> T named(Class<T> kind, String name) {
        return all(kind)
                .filter(resource -> resource.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    StatefulSet set() {
        return all(StatefulSet.class).findFirst().orElseThrow();
    }

    PodSpec pod() {
        return set().getSpec().getTemplate().getSpec();
    }

    Container container() {
        return pod().getContainers().get(0);
    }

    SecretVolumeSource secret() {
        return pod().getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getSecret()))
                .findFirst()
                .orElseThrow();
    }

    CertificateSpec certificateIn(String secret) {
        return all(Certificate.class)
                .map(Certificate::getSpec)
                .filter(spec -> spec.getSecretName().equals(secret))
                .findFirst()
                .orElseThrow();
    }
}
