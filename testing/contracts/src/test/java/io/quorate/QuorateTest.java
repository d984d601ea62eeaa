package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderElectionOptions;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
    @SuppressWarnings("NullAway") // The test is about callers whose build does not check that.
    void nullIsRefusedByTheCallThatPassesIt() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        Quorate client = Quorate.openLazily(
                model.backend(),
                QuorateOptions.builder()
                        .callbackExecutor(model.time().newEventLoop("callbacks"))
                        .build());
        LockLease lease = model.await(client.lock("a").acquireAsync());
        WriteLease writer = model.await(client.readWriteLock("a").writeLock().acquireAsync());
        LockLease several = model.await(client.multiLock(List.of("b", "c")).acquireAsync());
        LeaderLatch latch = client.leaderLatch("a");

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> client.leaderElection("a", null),
                () -> client.leaderElectionAsync(
                        "a", null, LeaderElectionOptions.builder().build()),
                () -> latch.onElected(null),
                () -> latch.onFailed(null),
                () -> client.circuitBreaker("a").onChange(null),
                () -> lease.onLost(null),
                () -> lease.onRevokeRequested(null),
                () -> writer.onLost(null),
                () -> writer.onRevokeRequested(null),
                () -> several.onLost(null),
                () -> several.onRevokeRequested(null))) {
            assertThatThrownBy(call).isInstanceOf(NullPointerException.class);
        }
        model.await(client.closeAsync());
        model.close();
    }

    @Test
    void asynchronousCallsAnswerOnTheCallbackExecutor() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        Executor callbacks = model.time().newEventLoop("callbacks");
        AtomicBoolean onCallbacks = new AtomicBoolean();
        Quorate client = Quorate.openLazily(
                model.backend(),
                QuorateOptions.builder()
                        .callbackExecutor(task -> callbacks.execute(() -> {
                            onCallbacks.set(true);
                            task.run();
                            onCallbacks.set(false);
                        }))
                        .build());
        Key key = Key.of("/a");
        Commit create = Commit.builder().create(key, Bytes.utf8("1")).build();

        CommitResult created = model.await(client.commitAsync(create)
                .whenComplete((result, failure) -> assertThat(onCallbacks).isTrue()));
        Entry entry = model.await(client.getAsync(key)).orElseThrow();
        assertThat(entry.modRevision()).isEqualTo(created.revision());
        assertThat(model.await(client.describeAsync()).available()).isTrue();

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
        Quorate client =
                Quorate.openLazily(new AbsentBackend(), QuorateOptions.builder().build());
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

    @Test
    void electionThatItsClientHasClosedSaysSo() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        Quorate client = Quorate.openLazily(
                model.backend(),
                QuorateOptions.builder()
                        .callbackExecutor(model.time().newEventLoop("callbacks"))
                        .build());
        LeaderElection election = client.leaderElection("a", leadership -> {});
        election.start();

        model.await(client.closeAsync());

        assertThatThrownBy(election::start)
                .isInstanceOf(SessionClosedException.class)
                .hasMessageContaining("this client is closed");
        model.close();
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
    void optionsRefuseWhatNoBackendCouldUse() {
        QuorateOptions options = QuorateOptions.builder().build();

        assertThatThrownBy(() -> options.toBuilder().ownerName(" ").build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("blank");
        assertThatThrownBy(() -> options.toBuilder().ownerName("x".repeat(129)).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has 129");
        assertThatThrownBy(
                        () -> options.toBuilder().sessionTimeout(Duration.ZERO).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("positive");
        assertThatThrownBy(() -> options.toBuilder()
                        .operationTimeout(Duration.ofSeconds(-1))
                        .build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("PT-1S");
    }

    @Test
    void optionsKeepWhatTheyAreNotAskedToChange() {
        QuorateOptions options = QuorateOptions.builder()
                .ownerName("orders-1")
                .namespace(Key.of("/shop"))
                .sessionTimeout(Duration.ofSeconds(4))
                .build();

        assertThat(options.ownerName()).isEqualTo("orders-1");
        assertThat(options.namespace()).isEqualTo(Key.of("/shop"));
        assertThat(options.operationTimeout()).isEqualTo(QuorateOptions.DEFAULT_OPERATION_TIMEOUT);
        assertThat(options.sessionOptions().timeout()).isEqualTo(Duration.ofSeconds(4));
    }
}
