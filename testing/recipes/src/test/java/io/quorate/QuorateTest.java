package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QuorateTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "localhost:2181", "127.0.0.1:2181", "a:2181,b:2181/shop"})
    void uriWithoutASchemeIsRefusedWithAnExample(String connectString) {
        assertThatThrownBy(() -> Quorate.open(connectString))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("begins with a scheme, as in zookeeper://")
                .hasMessageContaining("or embedded:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zookeeper://a b", "zookeeper:%"})
    void malformedUriIsRefusedWithAnExample(String uri) {
        assertThatThrownBy(() -> Quorate.open(uri))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("reads like zookeeper://");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd://localhost", "etcd:", "etcd:?members=3"})
    void uriOfAnAbsentBackendNamesTheArtifactsToAdd(String uri) {
        assertThatThrownBy(() -> Quorate.open(uri))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'etcd'")
                .hasMessageContaining("quorate-backend-remote")
                .hasMessageContaining("quorate-backend-embedded");
    }

    @Test
    void malformedUriIsRefusedWithoutRepeatingIt() {
        assertThatThrownBy(() -> Quorate.open("zookeeper://user:p^ssword@localhost:2181/shop"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("zookeeper://host1:2181")
                .hasNoCause()
                .message()
                .doesNotContain("p^ssword");
    }

    @Test
    void asynchronousCallsAnswerOnTheCallbackExecutor() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        Executor callbacks = model.time().newEventLoop("callbacks");
        AtomicBoolean onCallbacks = new AtomicBoolean();
        Quorate client = Quorate.builder()
                .callbackExecutor(task -> callbacks.execute(() -> {
                    onCallbacks.set(true);
                    task.run();
                    onCallbacks.set(false);
                }))
                .openLazily(model.backend());
        Key key = Key.of("/a");
        Commit create = Commit.builder().create(key, Bytes.utf8("1")).build();

        CommitResult created = model.await(client.commitAsync(create)
                .whenComplete((result, failure) -> assertThat(onCallbacks).isTrue()));
        Entry entry = model.await(client.getAsync(key)).orElseThrow();
        assertThat(entry.modRevision()).isEqualTo(created.revision());
        assertThat(model.await(client.admin().describeAsync()).available()).isTrue();

        Commit stale = Commit.builder()
                .guard(Guard.unchanged(key, entry.modRevision() - 1))
                .update(key, Bytes.utf8("2"))
                .build();
        assertThatThrownBy(() -> model.await(client.commitAsync(stale)))
                .matches(CommitFailedException.Reason.GUARD_FAILED::isReasonOf, "GUARD_FAILED");
        model.await(client.closeAsync());
        model.close();
    }

    /** It pauses between its attempts, and no session tells it of the end. */
    @Test
    void latchThatNeverReachedItsBackendEndsWithItsClient() {
        Quorate client = Quorate.builder().openLazily(new AbsentBackend());
        LeaderLatch latch = client.leaderLatch("a");
        latch.start();
        CompletableFuture<Leadership> leadership = latch.awaitAsync();

        client.close();

        assertThat(leadership)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(SessionClosedException.class)
                .withMessageContaining("this client is closed");
    }

    /** A backend that nobody can reach. */
    private static final class AbsentBackend implements Backend {

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            return CompletableFuture.failedFuture(new BackendUnavailableException("nobody is there", null));
        }

        @Override
        public Capabilities capabilities() {
            return new Capabilities(4, 3, Duration.ofSeconds(1), Duration.ofMinutes(9));
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return CompletableFuture.failedFuture(new BackendUnavailableException("nobody is there", null));
        }

        @Override
        public void close() {}
    }

    @Test
    void builderRefusesWhatNoBackendCouldUse() {
        Quorate.Builder builder = Quorate.builder();

        assertThatThrownBy(() -> builder.ownerName(" "))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("blank");
        assertThatThrownBy(() -> builder.ownerName("x".repeat(129)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has 129");
        assertThatThrownBy(() -> builder.sessionTimeout(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("positive");
        assertThatThrownBy(() -> builder.operationTimeout(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.operationTimeout(Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-1 s");
    }

    @Test
    void builderKeepsTheDefaultsThatAreNotSet() {
        try (Quorate client = Quorate.builder()
                .ownerName("orders-1")
                .sessionTimeout(Duration.ofSeconds(4))
                .openLazily(new AbsentBackend())) {
            assertThat(client.context().sessionOptions().ownerName()).isEqualTo("orders-1");
            assertThat(client.context().sessionOptions().timeout()).isEqualTo(Duration.ofSeconds(4));
            assertThat(client.context().operationTimeout()).isEqualTo(Duration.ofSeconds(10));
        }
    }
}
