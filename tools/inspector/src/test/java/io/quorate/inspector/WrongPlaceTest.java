package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Uses the inspector in a mistyped namespace. */
final class WrongPlaceTest {

    @Test
    void pageNamesThePlaceAndActionsCreateNothing() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate shop = Quorate.builder().namespace(Key.of("/orders")).open(ensemble.backend());
                Quorate tool = Quorate.builder().namespace(Key.of("/order")).open(ensemble.backend());
                StateCache cache = new StateCache(tool);
                Inspector inspector = Inspector.start(
                        tool, InspectorOptions.builder().actions(true).build())) {
            shop.atomicLong("sold").addAndGet(1);

            assertThat(act(inspector, "pause")).contains("no instance has ever started a job");
            assertThat(act(inspector, "clear")).contains("has no override");

            cache.place.await();
            assertThat(new PageQueries(tool, cache, InspectorOptions.builder().build())
                            .answer(Map.of("section", "LOCK")))
                    .containsEntry("place", "embedded:, namespace /order")
                    .containsEntry("doubt", "nothing is in /order; this backend has /orders");
        }
    }

    private static String act(Inspector inspector, String action) throws IOException, InterruptedException {
        Map<String, String> order =
                Map.of("action", action, "name", "a", "confirmed", "a", "reason", "test", "operator", "ana");
        HttpRequest request = HttpRequest.newBuilder(inspector.uri().resolve("api/act"))
                .header("X-Quorate-Token", inspector.operatorUri().getFragment().substring("token=".length()))
                .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(order)))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
