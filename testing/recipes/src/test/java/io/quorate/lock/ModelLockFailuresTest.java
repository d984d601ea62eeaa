package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TooLargeException;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Locks under executors and callbacks that fail, and requests that the session refuses: what is broken stays the user's
 * own.
 */
final class ModelLockFailuresTest {

    private static final String NAME = "orders";

    private final ModelFixture fixture = new ModelFixture(1, Duration.ZERO);
    private final List<LossCause> losses = new ArrayList<>();

    /** The exception that the callback executor throws, if any. */
    private @Nullable Supplier<RuntimeException> failure;

    @AfterEach
    void closeWorld() {
        assertThat(fixture.time().uncaught()).isEmpty();
        fixture.close();
    }

    @Test
    void lostLeaseFreesTheLockThoughTheCallbackExecutorThrows() {
        Quorate a = open("a", this::callbacks);
        Quorate b = open("b", this::callbacks);
        LockLease lease = acquire(a, SuspensionPolicy.FAIL_FAST);
        lease.onLost(losses::add);
        Session session = fixture.await(a.context().session());

        failure = () -> new IllegalStateException("a user's executor fails");
        fixture.cut(session);
        fixture.eventually(() -> session.state() == SessionState.SUSPENDED, "the connection is lost");
        fixture.restore(session);
        fixture.eventually(() -> session.state() == SessionState.CONNECTED, "the connection is back");
        lease.closeAsync();
        failure = null;

        assertThat(acquire(b, SuspensionPolicy.FAIL_FAST).token()).isGreaterThan(lease.token());
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void grantThatTheExecutorRejectsIsReleased() {
        Quorate a = open("a", this::callbacks);
        failure = () -> new RejectedExecutionException("the user's executor is full");

        CompletableFuture<LockLease> refused = a.lock(NAME).acquireAsync();

        assertThatThrownBy(() -> fixture.await(refused))
                .matches(BackendUnavailableException.Reason.OVERLOADED::isReasonOf, "OVERLOADED");
        failure = null;
        assertThat(acquire(open("b", this::callbacks), SuspensionPolicy.FAIL_FAST)
                        .isHeld())
                .isTrue();
    }

    @Test
    void nameThatIsTooLongBelowTheNamespaceIsAbbreviated() {
        Quorate a = open("a", this::callbacks, Key.of("n".repeat(200) + "/" + "n".repeat(200)));
        String name = "x".repeat(250) + "/" + "x".repeat(250) + "/" + "x".repeat(40);

        assertThat(fixture.await(a.lock(name).acquireAsync()).isHeld()).isTrue();
        assertThat(fixture.await(a.lock(name + "x".repeat(50)).acquireAsync()).isHeld())
                .isTrue();
    }

    @Test
    void moreLocksThanFitIntoACommitAreRefusedWithoutAWatch() {
        Quorate a = open("a", this::callbacks);
        List<String> names =
                IntStream.range(0, 1_000).mapToObj(Integer::toString).toList();

        int watches = fixture.audit().watches();
        CompletableFuture<?> acquired = a.multiLock(names).acquireAsync();

        assertThatThrownBy(() -> fixture.await(acquired)).isInstanceOf(TooLargeException.class);
        fixture.time().advance(Duration.ofSeconds(1));
        assertThat(fixture.audit().watches()).isEqualTo(watches);
    }

    @Test
    void contendersAreListedThoughTheSessionHasJustExpired() {
        Quorate a = open("a", this::callbacks);
        fixture.expire(fixture.await(a.context().session()));

        assertThat(fixture.await(a.lock(NAME).viewAsync()).all()).isEmpty();
    }

    private void callbacks(Runnable task) {
        Supplier<RuntimeException> thrown = failure;
        if (thrown != null) {
            throw thrown.get();
        }
        task.run();
    }

    private Quorate open(String owner, Executor callbacks) {
        return open(owner, callbacks, Key.ROOT);
    }

    private Quorate open(String owner, Executor callbacks, Key namespace) {
        Quorate.Builder options = Quorate.builder()
                .ownerName(owner)
                .sessionTimeout(fixture.sessionTimeout())
                .namespace(namespace)
                .callbackExecutor(callbacks);
        return fixture.await(options.openAsync(fixture.backend()));
    }

    private LockLease acquire(Quorate client, SuspensionPolicy policy) {
        return fixture.await(DistributedLock.builder(NAME)
                .suspensionPolicy(policy)
                .build(client)
                .acquireAsync());
    }
}
