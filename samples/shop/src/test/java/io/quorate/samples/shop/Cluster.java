package io.quorate.samples.shop;

import static io.quorate.samples.shop.KubernetesApi.CORE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/**
 * A real control plane of Kubernetes that enforces Pod Security {@code restricted}. This class stands in for the
 * kubelets and for DNS, and runs each pod as a process. The folder {@code logs} has the output of all programs.
 */
final class Cluster implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(10);

    final KubernetesApi api = new KubernetesApi();
    final Map<String, Image> images = new ConcurrentHashMap<>();

    private final Shell shell;
    private final Process controlPlane;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
    private final Map<String, PodWorker> workers = new ConcurrentHashMap<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    Cluster(Shell shell) throws IOException {
        this.shell = shell;
        shell.run(
                "mkdir pods dns; cp \"$1\"/{samples/kubernetes/*.yaml,tools/monitoring/alerts.yaml} .",
                Path.of("../..").toAbsolutePath());
        images.put("alpine/kubectl:1.34.1", new Image(shell).withKubectl());
        images.put("eclipse-temurin:25-jre", new Image(shell));
        this.controlPlane = shell.start(Path.of("logs/start.log"), "start-control-plane");
        eventually(() -> api.list(KubernetesApi.CERTIFICATES));
        repeat(this::updatePods);
        repeat(this::updateNames);
    }

    /** Runs a step every second. A failure other than that of a request fails the test. */
    void repeat(ThrowingRunnable step) {
        threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.run();
                    } catch (IOException e) {
                        System.out.println("will try again: " + e);
                    } catch (Throwable e) {
                        e.printStackTrace();
                        failures.add(e);
                    }
                },
                0,
                1,
                TimeUnit.SECONDS);
    }

    private void updatePods() throws IOException, InterruptedException {
        Set<String> deleted = new HashSet<>(workers.keySet());
        Collection<JsonNode> scheduled = api.list(CORE + "pods?fieldSelector=spec.nodeName!=");
        new Volumes(shell, api).provision();
        for (JsonNode pod : scheduled) {
            String uid = pod.at("/metadata/uid").asString();
            workers.computeIfAbsent(uid, any -> startWorker(pod)).pod = pod;
            deleted.remove(uid);
        }
        deleted.forEach(uid -> requireNonNull(workers.get(uid)).remove());
    }

    private PodWorker startWorker(JsonNode pod) {
        Image image = images.get(pod.at("/spec/containers/0/image").asString());
        PodWorker worker = new PodWorker(shell, api, pod, image, workers.size() + 1);
        repeat(worker::step);
        return worker;
    }

    /** Publishes the names of the endpoints. As in a real cluster, they resolve only after their pods have started. */
    private void updateNames() throws IOException, InterruptedException {
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (JsonNode slice : api.list(KubernetesApi.SLICES)) {
            String service =
                    slice.at("/metadata/labels/kubernetes.io~1service-name").asString();
            readyEndpoints(slice)
                    .filter(endpoint -> endpoint.has("hostname"))
                    .forEach(endpoint -> hosts.add("%1$s %2$s.%3$s.default.svc %2$s.%3$s %2$s"
                            .formatted(
                                    endpoint.at("/addresses/0").asString(),
                                    endpoint.path("hostname").asString(),
                                    service)));
        }
        Path next = Files.write(shell.directory().resolve("dns/next"), hosts);
        Files.move(next, next.resolveSibling("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Stream<JsonNode> readyEndpoints(JsonNode slice) {
        return slice.path("endpoints")
                .valueStream()
                .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean(false));
    }

    /** Returns the addresses to which a service sends requests. */
    List<String> endpoints(String service) throws IOException, InterruptedException {
        return api.list(KubernetesApi.SLICES + "?labelSelector=kubernetes.io/service-name=" + service).stream()
                .flatMap(Cluster::readyEndpoints)
                .map(endpoint -> endpoint.at("/addresses/0").asString())
                .toList();
    }

    JsonNode pod(String name) throws IOException, InterruptedException {
        return api.send("GET", CORE + "pods/" + name, "");
    }

    HttpResponse<String> ask(String pod, String port, String path) throws IOException, InterruptedException {
        return api.ask(pod(pod), port, path, Duration.ofSeconds(30));
    }

    /** Returns the output of all pods whose names match a pattern of the shell, also of former ones. */
    String log(String pods) {
        return shell.run("cat logs/$1.log", pods);
    }

    void awaitOutput(String script, String text) {
        eventually(() -> assertThat(shell.run(script)).contains(text));
    }

    /** Waits until a StatefulSet has exactly this many pods, all of them updated and ready. */
    void awaitRollout(String name, int replicas) {
        eventually(() -> {
            JsonNode set = api.send("GET", "/apis/apps/v1/namespaces/default/statefulsets/" + name, "");
            assertThat(set.at("/status/observedGeneration").asInt(0))
                    .isEqualTo(set.at("/metadata/generation").asInt());
            assertThat(List.of("replicas", "updatedReplicas", "readyReplicas"))
                    .as("%s", set.path("status"))
                    .allMatch(count -> set.path("status").path(count).asInt(0) == replicas);
        });
    }

    void eventually(ThrowingRunnable check) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() -> assertThat(failures).isEmpty())
                .untilAsserted(check);
    }

    /** Returns the first block of commands below a heading of the guide, with the paths of the test. */
    static String guide(String heading) throws IOException {
        Matcher block = Pattern.compile("# " + heading + "\n.*?```sh\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/guide/kubernetes.md")));
        assertThat(block.find()).as(heading).isTrue();
        return block.group(1).replaceAll("~/quorate-[0-9.]+", "archive");
    }

    @Override
    public void close() {
        threads.shutdown();
        await().atMost(LIMIT).until(threads::isTerminated);
        workers.values().forEach(PodWorker::remove);
        Shell.kill(controlPlane);
        shell.run("ip neighbour flush dev pods");
        assertThat(failures).isEmpty();
    }
}
