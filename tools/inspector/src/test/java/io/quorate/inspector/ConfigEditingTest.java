package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Secret;
import io.quorate.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and edits a configuration as the page does. Each response is searched for secrets. */
final class ConfigEditingTest {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);
    private static final String SECRET = "hunter2";
    private static final String VALUES = "config/values";
    private static final String CHECK = "config/check";
    private static final String ACT = "act";

    record Shop(int limit, Secret gateway) {}

    record CarelessShop(int limit, String gateway) {}

    record Texts(Map<String, String> texts) {}

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
    private final Quorate operator = Quorate.open(ensemble.backend());
    private final ConfigPublisher publisher = operator.configPublisher("shop");
    private final long first = publisher
            .publish(ConfigUpdate.create().set("limit", "5").set("gateway", SECRET))
            .revision();
    private final List<Quorate> clients = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final CompletableFuture<Boolean> endOfHang = new CompletableFuture<>();
    private Inspector inspector = Inspector.start(operator, editing().build());
    private String token = token(inspector);

    ConfigEditingTest() throws IOException, InterruptedException {}

    @AfterEach
    void close() {
        endOfHang.complete(true);
        inspector.close();
        clients.forEach(Quorate::close);
        operator.close();
        ensemble.close();
    }

    @Test
    void valuesAndEditsNeedTheOptionsAndTheToken() throws Exception {
        run("a", ConfigWatcher.builder("shop", Shop.class));
        token = "wrong";
        for (String path : List.of(VALUES, CHECK, ACT)) {
            post(403, path, "set:limit", "6");
        }
        assertThat(item().toString()).doesNotContain("\"value\"", SECRET);

        restart(InspectorOptions.builder().actions(true));
        assertThat(values(first).findValues("value")).isEmpty();
        post(403, CHECK, "set:limit", "6");
        post(403, ACT, "set:limit", "6");

        restart(editing().actions(false));
        assertThat(values(first).findValuesAsString("value")).containsExactly("5");
        post(403, CHECK, "set:limit", "6");
        post(403, ACT, "set:limit", "6");
    }

    @Test
    void secretIsHiddenInEveryRevision() throws Exception {
        run("a", ConfigWatcher.builder("shop", Shop.class));
        run("b", ConfigWatcher.builder("shop", CarelessShop.class));
        post(200, ACT, "set:gateway", SECRET + "b", "set:next", SECRET, "later:next", "");
        long second = publisher.current().revision();
        post(200, ACT, "set:limit", "6", "instance:b", "");
        long canary = item().at("/canary/revision").asLong();

        assertThat(values(first).findValuesAsString("value")).containsExactly("5");
        assertThat(values(canary).findValuesAsString("value")).containsExactly("6");
        JsonNode difference = post(200, VALUES, "base", first, "revision", second);
        assertThat(difference.findValuesAsString("key")).containsExactly("gateway", "next");
        assertThat(difference.at("/rows/0/before/hidden").asString()).contains("secret");
        post(200, ACT, "action", "promote", "revision", canary);
        assertThat(publisher.current().entries().text("gateway")).contains(SECRET + "b");
    }

    @Test
    void valuesStayHiddenUnlessTheInstancesVouchForThem() throws Exception {
        assertThat(values(first).at("/rows/1/after/hidden").asString()).contains("no instance is running");
        assertThat(post(200, CHECK, "set:limit", "6").get("asked").asInt()).isZero();

        run("raw", ConfigWatcher.builder("shop", ConfigCodec.raw()));
        assertThat(values(first).findValues("value")).isEmpty();

        run("careless", ConfigWatcher.builder("shop", CarelessShop.class));
        runHanging();
        restart(editing().configCheckTimeout(Duration.ofMillis(200)));
        assertThat(values(first).at("/rows/0/after/hidden").asString()).contains("did not answer");
    }

    @Test
    void rightAndWrongGuessOfASecretGetTheSameAnswer() throws Exception {
        publisher.publish(ConfigUpdate.create().set("next", SECRET));
        run("a", ConfigWatcher.builder("shop", Shop.class));
        for (String field : List.of("set:gateway", "set:next")) {
            assertThat(post(200, CHECK, field, SECRET)).isEqualTo(post(200, CHECK, field, "a guess"));
        }

        post(200, ACT, "set:gateway", SECRET + "b", "percent", 1);
        assertThat(post(400, ACT, "set:gateway", SECRET + "b")).isEqualTo(post(400, ACT, "set:gateway", "a guess"));
    }

    @Test
    void refusedOrOutdatedChangeIsNotPublished() throws Exception {
        run("a", ConfigWatcher.builder("shop", Shop.class));
        assertThat(post(409, ACT, "remove:limit", "").toString()).contains("limit: missing");
        post(400, ACT, "set:.canary", "1");
        post(200, ACT, "remove:limit", "", "force", true);

        post(409, ACT, "set:limit", "6", "base", first, "force", true);
        post(409, ACT, "action", "rollback", "revision", first, "base", first);
        assertThat(publisher.current().entries().keys()).containsExactly("gateway");
    }

    @Test
    void silenceStopsAnEditButNoRollback() throws Exception {
        runHanging();
        restart(editing().configCheckTimeout(Duration.ofMillis(20)));

        assertThat(post(200, CHECK, "set:limit", "6").at("/silent/0").asString())
                .isEqualTo("hanging");
        post(409, ACT, "set:limit", "6");
        post(200, ACT, "action", "rollback", "revision", first);
    }

    @Test
    void canaryWhoseInstanceIsGoneCanBeWithdrawn() throws Exception {
        run("a", ConfigWatcher.builder("shop", Shop.class));
        post(200, ACT, "set:limit", "6", "instance:a", "");
        clients.get(0).close();
        await().atMost(WAIT_LIMIT).until(() -> item().get("watchers").isEmpty());

        post(400, ACT, "action", "withdraw", "revision", first);
        post(
                200,
                ACT,
                "action",
                "withdraw",
                "revision",
                item().at("/canary/revision").asString());
        assertThat(item().has("canary")).isFalse();
    }

    @Test
    void slowChecksDoNotBlockOtherRequests() throws Exception {
        runHanging();
        List<CompletableFuture<HttpResponse<String>>> checks = new ArrayList<>();
        for (int i = 0; i < RequestThreads.THREADS; i++) {
            checks.add(send(CHECK, order("set:limit", "6")));
        }
        await().atMost(WAIT_LIMIT)
                .until(() -> checks.stream().filter(check -> !check.isDone()).count() == Bulkhead.LIMIT);

        assertThat(post(503, CHECK, "set:limit", "6").toString()).contains("try again");
        assertThat(item().get("name").asString()).isEqualTo("shop");
        post(200, ACT, "set:limit", "7", "force", true);
        endOfHang.complete(true);
        assertThat(checks).filteredOn(check -> check.join().statusCode() == 200).hasSize(Bulkhead.LIMIT);
        post(200, CHECK, "set:limit", "6");
    }

    @Test
    void requestsAndResponsesAreBounded() throws Exception {
        post(413, ACT, "set:limit", "x".repeat(Site.MAX_BODY_BYTES));
        exchange(400, ACT, "{\"set:gateway\": " + SECRET + "}");
        assertThatThrownBy(() -> editing().configCheckTimeout(Duration.ZERO).build())
                .hasMessageContaining("configCheckTimeout");

        Map<String, String> texts = new HashMap<>();
        for (int i = 0; i <= ConfigValues.MAX_KEYS; i++) {
            texts.put("texts/" + i, "x".repeat(2048));
        }
        long large = publisher
                .publish(ConfigUpdate.replaceAll(ConfigEntries.ofText(texts)))
                .revision();
        run("a", ConfigWatcher.builder("shop", Texts.class));
        JsonNode shown = values(large);
        assertThat(shown.get("omitted").asInt()).isOne();
        assertThat(shown.findValues("value")).hasSize(512);
    }

    @Test
    void instanceOnItsLastGoodFileIsShownAsBehind(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("shop");
        run("a", ConfigWatcher.builder("shop", Shop.class).lastGoodFile(file));
        await().atMost(WAIT_LIMIT).until(() -> Files.exists(file));
        clients.remove(0).close();
        for (int i = 0; i < ConfigUpdate.HISTORY_LIMIT; i++) {
            publisher.publish(ConfigUpdate.create().set("limit", "many").force());
        }
        run("b", ConfigWatcher.builder("shop", Shop.class).lastGoodFile(file));

        await().atMost(WAIT_LIMIT)
                .untilAsserted(() ->
                        assertThat(item().at("/watchers/0").toString()).contains("LAST_GOOD_FILE", "\"behind\":true"));
    }

    private static InspectorOptions.Builder editing() {
        return InspectorOptions.builder().actions(true).configValues(true).configCheckTimeout(WAIT_LIMIT);
    }

    private static String token(Inspector inspector) {
        return inspector.operatorUri().getFragment().substring("token=".length());
    }

    private void restart(InspectorOptions.Builder options) throws IOException {
        inspector.close();
        inspector = Inspector.start(operator, options.build());
        token = token(inspector);
    }

    private void run(String owner, ConfigWatcher.Builder<?> watcher) throws InterruptedException {
        Quorate client = Quorate.builder().ownerName(owner).open(ensemble.backend());
        clients.add(client);
        watcher.start(client).await(WAIT_LIMIT);
        await().atMost(WAIT_LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> publisher.status().instances().size() == clients.size());
    }

    private void runHanging() throws InterruptedException {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        run(
                "hanging",
                ConfigWatcher.builder("shop", Shop.class)
                        .require(shop -> !started.isDone() || endOfHang.join(), "never"));
        started.complete(true);
    }

    private JsonNode item() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(inspector.uri().resolve("api/rows?section=CONFIG&item=shop"))
                .build();
        return JsonMapper.shared()
                .readTree(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .get("item");
    }

    private JsonNode values(long revision) {
        return exchange(
                200, VALUES, JsonMapper.shared().writeValueAsString(Map.of("name", "shop", "revision", revision)));
    }

    /** Returns an edit of the published revision, with further fields as pairs of name and value. */
    private String order(Object... fields) throws InterruptedException {
        Map<Object, Object> order =
                new HashMap<>(Map.of("action", "publish", "name", "shop", "confirmed", "shop", "reason", "a test"));
        order.put("base", publisher.current().revision());
        for (int i = 0; i < fields.length; i += 2) {
            order.put(fields[i], fields[i + 1]);
        }
        return JsonMapper.shared().writeValueAsString(order);
    }

    private JsonNode post(int status, String path, Object... fields) throws InterruptedException {
        return exchange(status, path, order(fields));
    }

    private JsonNode exchange(int status, String path, String body) {
        HttpResponse<String> response = send(path, body).join();
        assertThat(response.body()).doesNotContain(SECRET);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }

    private CompletableFuture<HttpResponse<String>> send(String path, String body) {
        return http.sendAsync(
                HttpRequest.newBuilder(inspector.uri().resolve("api/" + path))
                        .header("X-Quorate-Token", token)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
