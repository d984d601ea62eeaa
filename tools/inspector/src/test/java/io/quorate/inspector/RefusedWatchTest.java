package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RefusedWatchTest {

    @Test
    void refusedWatchIsAProblemOfItsSectionOnly() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate quorate = Quorate.builder().open(refusingTaskQueues(ensemble.backend()));
                StateCache cache = new StateCache(quorate)) {
            PageQueries queries =
                    new PageQueries(quorate, cache, InspectorOptions.builder().build());

            Map<String, Object> tasks = queries.answer(Map.of("section", "TASK_QUEUE"));

            assertThat(tasks.get("problem")).asString().contains("the data is too large");
            await().untilAsserted(() -> assertThat(queries.answer(Map.of("section", "LOCK")))
                    .containsEntry("ageMillis", 0L)
                    .doesNotContainKey("problem")
                    .extractingByKey("matches", MAP)
                    .containsEntry("TASK_QUEUE", Map.of("found", 0, "problems", 1)));
        }
    }

    private static Backend refusingTaskQueues(Backend backend) {
        return AlteredBackend.intercepting(backend, (target, method, arguments, call) -> {
            if (method.equals("watch") && String.valueOf(arguments.get(0)).contains("task")) {
                throw new BackendUnavailableException(Reason.OVERLOADED, "the data is too large", null);
            }
            return call.get();
        });
    }
}
