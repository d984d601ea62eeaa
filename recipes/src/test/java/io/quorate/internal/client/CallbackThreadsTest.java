package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CallbackThreadsTest {

    @Test
    void threadsAreWaitedForHoweverLongTheLimit() throws InterruptedException {
        CallbackThreads threads = new CallbackThreads("test", (task, delay) -> () -> {});
        threads.callbacks().execute(() -> {});
        threads.shutdown();

        threads.awaitEnd(Duration.ofSeconds(Long.MAX_VALUE));
    }

    @Test
    void threadsDoNotKeepTheProcessAlive() throws InterruptedException {
        CallbackThreads threads = new CallbackThreads("test", (task, delay) -> () -> {});
        CompletableFuture<Thread> timer = new CompletableFuture<>();
        // A new thread would inherit the status of this one.
        Thread user = new Thread(() -> threads.schedule(() -> timer.complete(Thread.currentThread()), Duration.ZERO));
        user.setDaemon(false);
        user.start();
        user.join();

        assertThat(timer.join().isDaemon()).isTrue();
        threads.shutdown();
    }

    @Test
    void interruptEndsTheWaitAndStaysSet() {
        CallbackThreads threads = new CallbackThreads("test", (task, delay) -> () -> {});
        Thread.currentThread().interrupt();

        threads.awaitEnd(Duration.ofMinutes(1));

        assertThat(Thread.interrupted()).isTrue();
    }
}
