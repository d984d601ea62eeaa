package io.quorate.internal;

import io.quorate.Bytes;
import java.time.Duration;

/** Makes clients that run callbacks in the call and never wait. */
final class TestClient {

    private TestClient() {}

    static Client on(SessionSource sessions) {
        return new Client(
                sessions,
                Bytes.utf8("a"),
                Duration.ofSeconds(1),
                new CallbackExecutor(Runnable::run, (task, delay) -> () -> {}),
                Runnable::run,
                Events.NONE,
                (task, delay) -> () -> {},
                new OpenRecipes());
    }
}
