package io.quorate.samples.shop;

import static io.quorate.samples.shop.KubernetesApi.CORE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Runs one pod as the kubelet does: it starts, probes, restarts and stops its container, and reports its status. */
final class PodWorker {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);

    /** The latest version in the API server. */
    volatile JsonNode pod;

    private final Shell shell;
    private final KubernetesApi api;
    private final @Nullable Image image;
    private final String name;
    private final int number;
    private final Map<String, Probe> probes = new HashMap<>();
    private @Nullable Process process;
    private Instant nextStart = Instant.MIN;
    private @Nullable Instant deletedAt;
    private boolean terminated;
    private boolean gone;
    private String reported = "";

    /** The state of one probe of the running container. */
    private static final class Probe {
        Instant due = Instant.MIN;
        int failures;
        boolean passes;
    }

    /** Creates the network of a pod. A pod without an image stays pending. */
    PodWorker(Shell shell, KubernetesApi api, JsonNode pod, @Nullable Image image, int number) {
        this.shell = shell;
        this.api = api;
        this.pod = pod;
        this.image = image;
        this.name = pod.at("/metadata/name").asString();
        this.number = number;
        shell.run("""
                [[ ! -e /run/netns/$1 ]] || ip netns delete $1
                ip netns add $1
                ip link add $2 up master pods type veth peer name eth0 netns $1
                ip -n $1 address add 10.77.1.$3/16 dev eth0
                ip -n $1 link set eth0 up
                ip -n $1 link set lo up""", name, device(), number);
    }

    private String device() {
        return "pod" + pod.at("/metadata/uid").asString().substring(0, 8);
    }

    synchronized void step() throws IOException, InterruptedException {
        if (gone) {
            return;
        }
        if (!pod.at("/metadata/deletionTimestamp").isMissingNode()) {
            terminate();
        } else if (image == null) {
            report("Pending", false);
        } else if (process == null) {
            report("Running", false);
            if (Instant.now().isAfter(nextStart)) {
                probes.clear();
                process = new ContainerCommand(shell, api, pod, image).start();
            }
        } else if (process.isAlive()) {
            report("Running", passes("startupProbe") && passes("livenessProbe") && passes("readinessProbe"));
        } else {
            process = null;
            nextStart = Instant.now().plus(RESTART_DELAY);
        }
    }

    private boolean passes(String kind) throws InterruptedException {
        JsonNode spec = pod.at("/spec/containers/0/" + kind);
        Probe probe = probes.computeIfAbsent(kind, any -> new Probe());
        if (spec.isMissingNode() || (probe.passes && kind.equals("startupProbe"))) {
            return true;
        }
        if (Instant.now().isAfter(probe.due)) {
            probe.due = Instant.now().plusSeconds(spec.path("periodSeconds").asInt());
            probe.failures = answers(spec) ? 0 : probe.failures + 1;
            boolean failed = probe.failures >= spec.path("failureThreshold").asInt();
            probe.passes = probe.failures == 0 || (probe.passes && !failed);
            assertThat(failed && !kind.equals("readinessProbe"))
                    .as("%s failed its %s", name, kind)
                    .isFalse();
        }
        return probe.passes;
    }

    private boolean answers(JsonNode probe) throws InterruptedException {
        Duration timeout = Duration.ofSeconds(probe.path("timeoutSeconds").asInt());
        String port = probe.at("/httpGet/port").asString();
        try {
            return api.ask(pod, port, probe.at("/httpGet/path").asString(), timeout)
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private void terminate() throws IOException, InterruptedException {
        if (deletedAt == null) {
            deletedAt = Instant.now();
        }
        if (process == null || !process.isAlive()) {
            api.send("DELETE", CORE + "pods/" + name, """
                    {"gracePeriodSeconds": 0, "preconditions": {"uid": %s}}""".formatted(pod.at("/metadata/uid")));
            remove();
            return;
        }
        long seconds = Duration.between(deletedAt, Instant.now()).toSeconds();
        if (!terminated
                && seconds
                        >= pod.at("/spec/containers/0/lifecycle/preStop/sleep/seconds")
                                .asInt(0)) {
            terminated = true;
            process.destroy();
        }
        if (!terminated) {
            // The kubelet keeps probing readiness during the hook, and the supervisor sees the result.
            report("Running", passes("readinessProbe"));
        }
        assertThat(seconds)
                .as("grace period of %s", name)
                .isLessThan(pod.at("/spec/terminationGracePeriodSeconds").asInt());
    }

    private void report(String phase, boolean ready) throws IOException, InterruptedException {
        String state = phase + (ready ? ", ready" : "");
        if (!state.equals(reported)) {
            api.send("PATCH", CORE + "pods/" + name + "/status", """
                    {"metadata": {"uid": %s}, "status": {"phase": "%s", "podIP": "10.77.1.%d",
                     "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}""".formatted(
                            pod.at("/metadata/uid"), phase, number, ready ? "True" : "False", Instant.now()));
            reported = state;
            System.out.println(Instant.now() + " " + name + " is " + state);
        }
    }

    /** Kills the container, and removes the pod from the network. */
    synchronized void remove() {
        if (!gone) {
            gone = true;
            if (process != null) {
                Shell.kill(process);
            }
            shell.run("ip link delete $1 || ! ip link show $1", device());
        }
    }
}
