package io.quorate.samples.shop;

import static io.quorate.samples.shop.KubernetesApi.CORE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Starts the container of a pod with its network, mounts, user and variables. */
record ContainerCommand(Shell shell, KubernetesApi api, JsonNode pod, Image image) {

    Process start() throws IOException, InterruptedException {
        String name = pod.at("/metadata/name").asString();
        List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + name));
        command.addAll(root(name));
        command.addAll(user());
        command.addAll(List.of("env", "-i", "HOSTNAME=" + name));
        environment().forEach((key, value) -> command.add(key + "=" + value));
        // The stand-in for kubectl exec reads this file.
        Files.writeString(shell.directory().resolve("pods/" + name), String.join("\0", command));

        if (container().has("command")) {
            command.addAll(KubernetesApi.strings(container().path("command")));
        } else {
            command.addAll(image.entryPoint);
            command.addAll(image.arguments);
        }
        return shell.start(Path.of("logs", name + ".log"), "exec \"$@\"", command.toArray());
    }

    private JsonNode container() {
        return pod.at("/spec/containers/0");
    }

    private List<String> root(String name) throws IOException, InterruptedException {
        String access = access(container().at("/securityContext/readOnlyRootFilesystem"));
        List<String> words =
                new ArrayList<>(List.of("run-in-root", image.root.toString(), access, name, "dns:/dns:ro"));
        for (JsonNode mount : container().path("volumeMounts")) {
            String source =
                    new Volumes(shell, api).prepare(pod, mount.path("name").asString());
            words.add(source + ":" + mount.path("mountPath").asString() + ":" + access(mount.path("readOnly")));
        }
        words.add("--");
        return words;
    }

    private static String access(JsonNode readOnly) {
        return readOnly.asBoolean(false) ? "ro" : "rw";
    }

    private List<String> user() {
        JsonNode context = pod.at("/spec/securityContext");
        String user = context.path("runAsUser").asString(image.userAndGroup.get(0));
        String group = context.path("runAsGroup").asString(image.userAndGroup.get(1));
        assertThat(Integer.parseInt(user)).as("runAsNonRoot").isPositive();
        String groups = context.path("fsGroup").asString(group);
        return List.of("setpriv", "--reuid=" + user, "--regid=" + group, "--groups=" + groups, "--no-new-privs");
    }

    private Map<String, String> environment() throws IOException, InterruptedException {
        Map<String, String> all = new HashMap<>(image.environment);
        all.put("KUBERNETES_SERVICE_HOST", KubernetesApi.GATEWAY);
        all.put("KUBERNETES_SERVICE_PORT", "6443");
        for (JsonNode source : container().path("envFrom")) {
            configMap(source.path("configMapRef")).forEachEntry((key, value) -> all.put(key, value.asString()));
        }
        for (JsonNode variable : container().path("env")) {
            String name = variable.path("name").asString();
            JsonNode source = variable.at("/valueFrom/configMapKeyRef");
            if (source.isMissingNode()) {
                all.put(name, variable.path("value").asString(""));
                continue;
            }
            JsonNode value = configMap(source).path(source.path("key").asString());
            if (value.isMissingNode()) {
                assertThat(source.path("optional").asBoolean(false))
                        .as("%s is optional", name)
                        .isTrue();
            } else {
                all.put(name, value.asString());
            }
        }
        return all;
    }

    private JsonNode configMap(JsonNode reference) throws IOException, InterruptedException {
        return api.send("GET", CORE + "configmaps/" + reference.path("name").asString(), "")
                .path("data");
    }
}
