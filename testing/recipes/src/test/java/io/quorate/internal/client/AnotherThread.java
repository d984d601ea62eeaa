package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Shows that the test's thread has released its locks. A test on one thread would enter them again. */
public final class AnotherThread {

    private AnotherThread() {}

    /** Runs an action on a new thread, and fails if it throws or does not end. */
    public static void runs(Runnable action) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(action, task -> {
            Thread thread = new Thread(task, "another");
            thread.setDaemon(true);
            thread.start();
        });
        assertThat(done).succeedsWithin(Duration.ofMinutes(1));
    }
}
