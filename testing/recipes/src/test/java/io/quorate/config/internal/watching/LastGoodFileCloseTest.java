package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.config.ConfigModel;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.spi.EventLoop;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing ends all access to the last good file of a configuration or a service. */
@SuppressWarnings("NullAway.Init")
final class LastGoodFileCloseTest extends ConfigModel {

    private static final Duration MOMENT = Duration.ofMillis(100);

    record Limit(int max) {}

    /** The test runs the callbacks itself, so that it can let time pass in the middle of one. */
    private final Queue<Runnable> callbacks = new ArrayDeque<>();

    private Quorate client;

    @TempDir
    Path directory;

    @BeforeEach
    void publishAndRegister() {
        Quorate other = open("other");
        await(other.configPublisher(NAME).publishAsync(ConfigUpdate.create().set("max", "1")));
        ServiceRegistration.builder(NAME, new Endpoint("10.0.0.7", 17)).start(other);
        client = open("client", options -> options.callbackExecutor(heldCallbacks()));
        model.time().advance(MOMENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"configuration", "service"})
    void clientCloseWaitsForARunningWrite(String kind) {
        CompletableFuture<Boolean> closedDuringWrite = new CompletableFuture<>();
        start(kind, onFirstAccess(() -> closedDuringWrite.complete(closesWithin(Duration.ofSeconds(2)))));

        runCallbacks();

        assertThat(closedDuringWrite).isCompletedWithValue(false);
        assertThat(client.closeAsync()).isDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"configuration", "service"})
    void watcherCloseWaitsForAHangingDiskUntilTheTimeout(String kind) {
        CompletableFuture<Boolean> writing = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Watcher<?> watcher = start(kind, onFirstAccess(() -> {
            writing.complete(true);
            released.join();
        }));
        CompletableFuture<Void> ran = CompletableFuture.runAsync(this::drain);
        try {
            CompletableFuture.anyOf(writing, ran).join();
            long begun = client.context().ticker().nanos();

            watcher.close();

            assertThat(Duration.ofNanos(client.context().ticker().nanos() - begun))
                    .isEqualTo(client.context().operationTimeout());
        } finally {
            released.complete(true);
            ran.join();
        }
        runCallbacks();
    }

    @ParameterizedTest
    @ValueSource(strings = {"configuration", "service"})
    void blockedExecutorWritesNothingAfterTheClose(String kind) {
        start(kind, directory.resolve("last-good"));

        assertThat(closesWithin(Duration.ofSeconds(2))).isTrue();
        runCallbacks();

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void revisionThatIsValidatedDuringTheCloseIsNotWritten() {
        ConfigWatcher.builder(NAME, Limit.class)
                .require(limit -> closesWithin(MOMENT), "the client is open")
                .lastGoodFile(directory.resolve("last-good"))
                .start(client);
        model.time().advance(MOMENT);

        runCallbacks();

        assertThat(client.context().isClosed()).isTrue();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void closeWaitsUntilTheLastInstancesAreWritten() {
        Path file = directory.resolve("last-good");
        start("service", file);

        assertThat(closesWithin(MOMENT)).isFalse();
        runCallbacks();

        assertThat(client.closeAsync()).isDone();
        assertThat(file).binaryContent().asString().contains("port=17");
    }

    private Watcher<?> start(String kind, Path file) {
        Watcher<?> watcher = kind.equals("service")
                ? ServiceBalancer.builder(NAME).lastGoodFile(file).start(client)
                : ConfigWatcher.builder(NAME, Limit.class).lastGoodFile(file).start(client);
        model.time().advance(MOMENT);
        return watcher;
    }

    /** Returns an executor that only collects its tasks, and gives the client virtual time. */
    private EventLoop heldCallbacks() {
        EventLoop time = model.time().newEventLoop("timers");
        return (EventLoop) Proxy.newProxyInstance(
                EventLoop.class.getClassLoader(),
                new Class<?>[] {EventLoop.class},
                (proxy, method, arguments) -> method.getName().equals("execute")
                        ? callbacks.add((Runnable) arguments[0])
                        : method.invoke(time, arguments));
    }

    private boolean closesWithin(Duration time) {
        CompletableFuture<Void> closed = client.closeAsync();
        model.time().advance(time);
        return closed.isDone();
    }

    private void runCallbacks() {
        drain();
        model.time().advance(MOMENT);
    }

    private void drain() {
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
        }
    }

    /** Returns a path that runs an action during the first access. That access then fails. */
    private Path onFirstAccess(Runnable action) {
        Path file = directory.resolve("last-good");
        AtomicBoolean accessed = new AtomicBoolean();
        return (Path) Proxy.newProxyInstance(
                Path.class.getClassLoader(), new Class<?>[] {Path.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getFileSystem") && !accessed.getAndSet(true)) {
                        action.run();
                    }
                    return method.invoke(file, arguments);
                });
    }
}
