package io.quorate.samples.shop;

import static io.quorate.samples.shop.KubernetesApi.CORE;
import static io.quorate.samples.shop.KubernetesApi.strings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Stands in for the provisioner of volumes and for cert-manager, and prepares the volumes of pods. */
record Volumes(Shell shell, KubernetesApi api) {

    /** Creates the volumes and certificates that are missing. */
    void provision() throws IOException, InterruptedException {
        for (JsonNode claim : api.list(CORE + "persistentvolumeclaims")) {
            String uid = claim.at("/metadata/uid").asString();
            Path volume = shell.directory().resolve("volumes/" + uid);
            if (!Files.exists(volume)) {
                api.send("POST", "/api/v1/persistentvolumes", """
                        {"metadata": {"name": "%s"}, "spec": {"capacity": %s, "accessModes": %s,
                         "hostPath": {"path": "%s"}, "claimRef": %s}}""".formatted(
                                uid,
                                claim.at("/spec/resources/requests"),
                                claim.at("/spec/accessModes"),
                                volume,
                                claim.path("metadata")));
                Files.createDirectories(volume.resolve("lost+found"));
            }
        }
        for (JsonNode certificate : api.list(KubernetesApi.CERTIFICATES)) {
            JsonNode spec = certificate.path("spec");
            if (!spec.has("isCA")
                    && !Files.exists(shell.directory()
                            .resolve("secrets/" + spec.path("secretName").asString()))) {
                issue(spec);
            }
        }
    }

    /** Issues or renews the certificate with this specification. */
    void issue(JsonNode spec) {
        String usages = strings(spec.path("usages")).stream()
                .filter(usage -> usage.endsWith(" auth"))
                .map(usage -> usage.replace(" auth", "Auth"))
                .collect(Collectors.joining(","));
        shell.run(
                "ENCODING=$5 FORMAT=$6 issue-certificate $1 $2 extendedKeyUsage=$3 ${4:+\"subjectAltName=DNS:$4\"}",
                spec.path("secretName").asString(),
                spec.path("commonName").asString(),
                usages,
                String.join(",DNS:", strings(spec.path("dnsNames"))),
                spec.at("/privateKey/encoding").asString("PKCS1"),
                spec.at("/additionalOutputFormats/0/type").asString(""));
    }

    /** Returns the directory of a pod's volume, with the group and the modes that the kubelet sets. */
    String prepare(JsonNode pod, String name) throws IOException, InterruptedException {
        JsonNode volume = KubernetesApi.named(pod.at("/spec/volumes"), name);
        int group = pod.at("/spec/securityContext/fsGroup").asInt(0);
        if (volume.has("secret")) {
            String secret = "secrets/" + volume.at("/secret/secretName").asString();
            if (!Files.exists(shell.directory().resolve(secret + "/..data"))) {
                // A manifest may create a pod before its certificate. The kubelet then tries again.
                throw new IOException(secret + " does not exist yet");
            }
            String mode = Integer.toOctalString(volume.at("/secret/defaultMode").asInt());
            shell.run("chgrp $2 $1/*; chmod $3 $1/*", secret, group, mode);
            return secret;
        }
        if (volume.has("persistentVolumeClaim")) {
            String claim = CORE + "persistentvolumeclaims/"
                    + volume.at("/persistentVolumeClaim/claimName").asString();
            String data = "volumes/"
                    + api.send("GET", claim, "").at("/spec/volumeName").asString();
            shell.run("chgrp -R $2 $1; chmod -R ug+rwX $1; find $1 -type d -exec chmod g+s {} +", data, group);
            return data;
        }
        String empty = "volumes/" + pod.at("/metadata/uid").asString() + "-" + name;
        shell.run("mkdir -p -m 777 $1", empty);
        if (volume.has("projected")) {
            shell.run(
                    "kubectl create token $2 >$1/token; cp api.crt $1/ca.crt; printf default >$1/namespace",
                    empty,
                    pod.at("/spec/serviceAccountName").asString());
        }
        return empty;
    }
}
