package io.quorate.samples.shop;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends HTTP requests to the API server and to pods. */
final class KubernetesApi {

    static final String GATEWAY = "10.77.0.1";
    static final String CORE = "/api/v1/namespaces/default/";
    static final String CERTIFICATES = "/apis/cert-manager.io/v1/certificates";
    static final String SLICES = "/apis/discovery.k8s.io/v1/endpointslices";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Collection<JsonNode> list(String path) throws IOException, InterruptedException {
        return send("GET", path, "").path("items").values();
    }

    JsonNode send(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:8001" + path))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .timeout(TIMEOUT)
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(method + " " + path + ": " + response.body());
        }
        return JsonMapper.shared().readTree(response.body());
    }

    /** Asks the named port of a pod. */
    HttpResponse<String> ask(JsonNode pod, String port, String path, Duration timeout)
            throws IOException, InterruptedException {
        int number = named(pod.at("/spec/containers/0/ports"), port)
                .path("containerPort")
                .asInt();
        String address = pod.at("/status/podIP").asString("");
        if (address.isEmpty()) {
            throw new IOException("the pod has no address yet");
        }
        URI uri = URI.create("http://" + address + ":" + number + path);
        return client.send(HttpRequest.newBuilder(uri).timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
    }

    static JsonNode named(JsonNode list, String name) {
        return list.valueStream()
                .filter(item -> item.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static List<String> strings(JsonNode list) {
        return list.valueStream().map(JsonNode::asString).toList();
    }
}
