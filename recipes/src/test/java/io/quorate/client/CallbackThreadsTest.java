package io.quorate.client;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CallbackThreadsTest {

    @Test
    void threadsAreWaitedForHoweverLongTheLimit() throws InterruptedException {
        CallbackThreads threads = new CallbackThreads("test", (task, delay) -> () -> {});
        threads.callbacks().execute(() -> {});
        threads.shutdown();

        threads.awaitEnd(Duration.ofSeconds(Long.MAX_VALUE));
    }
}
