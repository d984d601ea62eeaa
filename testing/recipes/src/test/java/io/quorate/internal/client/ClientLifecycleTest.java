package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests a client with its own threads on a session that answers at once. */
final class ClientLifecycleTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private Runnable onOpen = () -> {};
    private boolean isInEventLoop;

    @Test
    void clientClosesOnlyItsOwnBackend() throws InterruptedException {
        assertThat(open(false).closeAsync()).isCompleted();
        assertThat(steps).isEmpty();

        assertThat(open(true).closeAsync()).isCompleted();
        assertThat(steps).containsExactly("backend closed");
    }

    @Test
    void failedOpeningClosesTheBackend() {
        onOpen = () -> {
            throw new AccessDeniedException("wrong password", null);
        };

        assertThatThrownBy(() -> open(true)).isInstanceOf(AccessDeniedException.class);
        assertThat(steps).contains("backend closed");
    }

    @Test
    void sessionTimeoutBeyondTheBackendsLimitIsRefused() {
        assertThatThrownBy(() -> create(false, Duration.ofMinutes(2))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void closeWaitsForTheSessionTheTasksAndTheBackend() throws InterruptedException {
        ClientLifecycle client = open(true);
        Thread closer = Thread.currentThread();
        client.context().taskExecutor().execute(() -> {
            while (!steps.contains("returned") && closer.getState() != Thread.State.TIMED_WAITING) {
                RealTime.sleep(Duration.ofNanos(100_000), "polls the closing thread");
            }
            steps.add("task ended");
        });

        client.close();
        steps.add("returned");

        assertThat(steps).contains("session joined").containsSubsequence("task ended", "backend closed", "returned");
        assertThatThrownBy(() -> client.context().taskExecutor().execute(() -> {}))
                .isInstanceOf(SessionClosedException.class);
    }

    @Test
    void taskWaitsForTheCloseOfOtherClientsOnly() throws InterruptedException {
        ClientLifecycle own = open(false);
        ClientLifecycle other = open(false);

        CompletableFuture<Void> task = CompletableFuture.runAsync(
                () -> {
                    own.close();
                    steps.add("own returned");
                    other.close();
                },
                own.context().taskExecutor());

        assertThat(task).succeedsWithin(TIMEOUT);
        assertThat(steps).containsExactly("own returned", "session joined");
    }

    @Test
    void eventLoopNeitherBlocksNorWaitsForTheClose() throws InterruptedException {
        ClientLifecycle client = open(false);
        Supplier<CompletableFuture<String>> read = () -> CompletableFuture.completedFuture("value");
        assertThat(client.context().await("reading", read)).isEqualTo("value");

        isInEventLoop = true;

        assertThatThrownBy(() -> client.context().await("reading", read)).hasMessageContaining("would deadlock");
        client.close();
        assertThat(steps).isEmpty();
    }

    @Test
    void threadsShareTheObjectsAndActionsOfAClient() throws InterruptedException {
        ClientLifecycle client = open(false);
        RecipeContext context = client.context();
        context.shared(String.class, host -> "first");
        context.onClose(() -> CompletableFuture.completedFuture(steps.add("action")));

        AnotherThread.runs(() -> {
            context.shared(Integer.class, host -> 2);
            steps.add(context.shared(String.class, host -> "second"));
            client.closeAsync();
        });

        assertThat(steps).containsExactly("first", "action");
    }

    @Test
    void addressNamesTheNamespaceAndTheBackend() {
        assertThat(create(false, TIMEOUT).context().backendAddress()).isEqualTo("namespace / of 'script'");
    }

    @Test
    void blockingOpenAndCloseLetVirtualTimePass() {
        AnotherThread.runs(() -> assertThatCode(() -> {
                    try (ModelFixture model = new ModelFixture(1, Duration.ZERO)) {
                        Quorate.builder()
                                .callbackExecutor(model.time().newEventLoop("callbacks"))
                                .open(model.backend())
                                .close();
                    }
                })
                .doesNotThrowAnyException());
    }

    private ClientLifecycle open(boolean ownsBackend) throws InterruptedException {
        ClientLifecycle client = create(ownsBackend, TIMEOUT);
        return client.open(client);
    }

    private ClientLifecycle create(boolean ownsBackend, Duration sessionTimeout) {
        SessionOptions options =
                SessionOptions.builder("a").timeout(sessionTimeout).build();
        return new ClientLifecycle(
                new ScriptedBackend(),
                ownsBackend,
                new ClientLifecycle.Settings(options, TIMEOUT, Optional.empty(), List.of(), new AuditLog("a")));
    }

    private final class ScriptedBackend implements Backend {

        private final Session session = new ScriptedSession() {
            @Override
            protected boolean isOnEventLoop() {
                return isInEventLoop;
            }

            @Override
            public void close() {
                steps.add("session joined");
            }
        };

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            onOpen.run();
            return CompletableFuture.completedFuture(session);
        }

        @Override
        public String address() {
            return "script";
        }

        @Override
        public Capabilities capabilities() {
            return session.capabilities();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            throw new UnsupportedOperationException("not in the script");
        }

        @Override
        public void close() {
            steps.add("backend closed");
        }
    }
}
