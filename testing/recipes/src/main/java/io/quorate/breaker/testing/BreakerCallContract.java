package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Contract of the calls, options and listeners of one instance. They do not depend on the backend, so only the model
 * runs it.
 */
public abstract class BreakerCallContract extends OneBreakerWorld {

    @Test
    void rejectedCallIsNotMadeAndGivesTheReason() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        trip(breaker);
        AtomicInteger made = new AtomicInteger();

        assertThatThrownBy(() -> breaker.call(made::incrementAndGet))
                .isInstanceOfSatisfying(CircuitBreakerOpenException.class, rejection -> {
                    assertThat(rejection.breakerName()).isEqualTo(NAME);
                    assertThat(rejection.state()).isEqualTo(CircuitBreaker.State.OPEN);
                    assertThat(rejection.retryAfter())
                            .isPositive()
                            .isLessThanOrEqualTo(LASTING.waitDurationInOpenState());
                });
        assertThat(made).hasValue(0);
        assertThat(breaker.view().rejected()).isEqualTo(1);
        assertThat(breaker.tryAcquirePermission()).isEmpty();
        assertThat(breaker.callAsync(() -> CompletableFuture.completedFuture(made.incrementAndGet())))
                .isCompletedExceptionally();
        assertThat(made).hasValue(0);
    }

    @Test
    void breakerOfAClosedClientOpensProbesAndCloses() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);
        await(client.closeAsync());
        eventually(() -> !breaker.view().isShared(), "it knows that it is alone");

        trip(breaker);
        assertThat(breaker.tryAcquirePermission()).isEmpty();

        breaker.reconfigure(QUICK);
        recover(breaker);
    }

    @Test
    void everyWayToCallCountsTheSame() {
        CircuitBreaker breaker =
                breaker(open("a"), QUICK.toBuilder().minimumNumberOfCalls(1_000).build());
        IOException failure = new IOException("down");
        IllegalStateException unchecked = new IllegalStateException("down");

        assertThat(breaker.<Integer, RuntimeException>call(() -> 1)).isEqualTo(1);
        breaker.run(() -> {});
        assertThat(await(breaker.callAsync(() -> CompletableFuture.completedFuture(4))))
                .isEqualTo(4);
        breaker.acquirePermission().onSuccess();
        assertThatThrownBy(() -> breaker.call(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThatThrownBy(() -> breaker.run(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(breaker.callAsync(() -> CompletableFuture.failedFuture(failure)))
                .isCompletedExceptionally();
        assertThat(breaker.callAsync(() -> {
                    throw unchecked;
                }))
                .isCompletedExceptionally();
        CircuitBreaker.Permission permission = breaker.acquirePermission();
        permission.onError(failure);
        permission.onSuccess();
        breaker.acquirePermission().release();

        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(9, 5, 0));
    }

    @Test
    void configurationSaysWhatCounts() {
        CircuitBreaker breaker = breaker(
                open("a"),
                QUICK.toBuilder()
                        .minimumNumberOfCalls(1_000)
                        .recordException(failure -> failure instanceof IOException)
                        .ignoreException(IllegalStateException.class::isInstance)
                        .recordResult("503"::equals)
                        .build());
        call(breaker, new IOException("counts as a failure"));
        call(breaker, new IllegalArgumentException("counts as a success"));
        call(breaker, new IllegalStateException("counts as nothing"));
        assertThat(breaker.<String, RuntimeException>call(() -> "503")).isEqualTo("503");
        assertThat(breaker.<String, RuntimeException>call(() -> "200")).isEqualTo("200");

        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(4, 2, 0));
    }

    @Test
    void configurationOfAnInstanceChangesWhileItRuns() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        fail(breaker, 5);
        breaker.reconfigure(LASTING.toBuilder().minimumNumberOfCalls(5).build());
        eventually(() -> isOpen(breaker), "five are enough now");

        breaker.reconfigure(LASTING.toBuilder().enabled(false).build());

        trip(breaker);
        assertThat(breaker.tryAcquirePermission()).isPresent();
        assertThat(breaker.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
    }

    @Test
    void clientHasOneBreakerOfEachName() {
        Quorate client = open("a");
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, QUICK);

        assertThat(CircuitBreaker.of(client, "/" + NAME, QUICK)).isSameAs(breaker);
        assertThat(CircuitBreaker.of(client, "other", QUICK)).isNotSameAs(breaker);
        assertThatThrownBy(() -> CircuitBreaker.of(client, NAME, LASTING))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("reconfigure");
        assertThatThrownBy(() -> client.circuitBreaker("")).isInstanceOf(InvalidKeyException.class);
    }

    @Test
    void breakerIsFoundByItsNameWhateverItsOptions() {
        Quorate client = open("a");
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, QUICK);
        assertThat(client.circuitBreaker(NAME)).isSameAs(breaker);

        breaker.reconfigure(LASTING);

        assertThat(client.circuitBreaker(NAME)).isSameAs(breaker);
        assertThat(CircuitBreaker.of(client, NAME, QUICK))
                .as("what it was made with counts, and not what it was changed to while it ran")
                .isSameAs(breaker);
        assertThat(breaker.options()).isEqualTo(LASTING);
    }

    /** A lambda that captures something is another object each time. */
    @Test
    void newPredicatesFindTheSameBreaker() {
        Quorate client = open("a");

        assertThat(CircuitBreaker.of(client, NAME, failingWith("503")))
                .isSameAs(CircuitBreaker.of(client, NAME, failingWith("503")));
    }

    private static CircuitBreakerOptions failingWith(String status) {
        return QUICK.toBuilder()
                .recordException(failure -> status.equals(failure.getMessage()))
                .ignoreException(failure -> !status.equals(failure.getMessage()))
                .recordResult(status::equals)
                .build();
    }

    @Test
    void listenersReceiveEachChangeInOrder() {
        CircuitBreaker breaker = breaker(open("a"), QUICK);
        List<CircuitBreaker.State> states = new CopyOnWriteArrayList<>();
        breaker.onChange(change -> {
            throw new IllegalStateException("a listener fails");
        });
        breaker.onChange(change -> states.add(change.to()));

        trip(breaker);
        recover(breaker);

        eventually(() -> states.size() >= 3, "it opened and closed");
        assertThat(states).map(Enum::name).containsExactly("OPEN", "HALF_OPEN", "CLOSED");
    }

    @Test
    void listenerReceivesOnlyLaterChanges() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        trip(breaker);

        CompletableFuture<CircuitBreaker.Change> first = new CompletableFuture<>();
        breaker.onChange(first::complete);
        breaker.transitionTo(CircuitBreaker.State.CLOSED);

        CircuitBreaker.State open = CircuitBreaker.State.OPEN;
        assertThat(await(first))
                .returns(NAME, CircuitBreaker.Change::name)
                .returns(open, CircuitBreaker.Change::from)
                .isEqualTo(new CircuitBreaker.Change(NAME, open, CircuitBreaker.State.CLOSED, Optional.empty()));
    }

    @Test
    void waitingChangeIsDroppedWhenItsSubscriptionCloses() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        List<CircuitBreaker.Change> dropped = new CopyOnWriteArrayList<>();
        CompletableFuture<CircuitBreaker.Change> delivered = new CompletableFuture<>();

        // Callbacks run one at a time, so those of the further listeners wait for this one.
        breaker.onChange(first -> {
            Subscription closed = breaker.onChange(dropped::add);
            breaker.onChange(delivered::complete);
            breaker.transitionTo(CircuitBreaker.State.CLOSED);
            closed.close();
        });
        trip(breaker);

        await(delivered);
        assertThat(dropped).isEmpty();
    }

    /** The callbacks run on the thread that changes the state, which is the strictest case. */
    @Test
    void changeThatAListenerCausesIsReportedAfterItsCause() {
        CircuitBreaker breaker = breaker(open("a", options -> options.callbackExecutor(Runnable::run)), LASTING);
        breaker.onChange(change -> {
            if (change.to() == CircuitBreaker.State.OPEN) {
                breaker.reconfigure(LASTING.toBuilder().enabled(false).build());
            }
        });
        List<CircuitBreaker.State> states = new CopyOnWriteArrayList<>();
        breaker.onChange(change -> states.add(change.to()));
        fail(breaker, 20);

        eventually(() -> states.size() >= 2, "the breaker opened, and the first listener disabled it");
        assertThat(states).startsWith(CircuitBreaker.State.OPEN, CircuitBreaker.State.CLOSED);
    }

    @Test
    void callsThatHangOpenTheBreaker() {
        CircuitBreaker breaker = breaker(
                open("a"),
                LASTING.toBuilder()
                        .slowCallDurationThreshold(Duration.ofMillis(100))
                        .build());
        CompletableFuture<Boolean> opened = new CompletableFuture<>();
        breaker.onChange(change -> {
            if (change.to() == CircuitBreaker.State.OPEN) {
                opened.complete(true);
            }
        });

        for (int i = 0; i < 20; i++) {
            breaker.tryAcquirePermission();
        }

        await(opened);
    }
}
