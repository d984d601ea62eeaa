package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.testing.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of the calls, options and listeners of one instance. Part of {@link CircuitBreakerContract}. */
abstract class BreakerCallContract extends OneBreakerWorld {

    @Test
    void rejectedCallIsNotMadeAndGivesTheReason() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        trip(breaker);
        AtomicInteger made = new AtomicInteger();

        assertThatThrownBy(() -> breaker.execute(made::incrementAndGet))
                .isInstanceOfSatisfying(CircuitBreakerOpenException.class, rejection -> {
                    assertThat(rejection.state()).isEqualTo(CircuitBreaker.State.OPEN);
                    assertThat(rejection.authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
                    assertThat(rejection.epoch()).isEqualTo(1);
                    assertThat(rejection.retryAfter())
                            .isPositive()
                            .isLessThanOrEqualTo(LASTING.waitDurationInOpenState());
                });
        assertThat(made).hasValue(0);
        assertThat(breaker.view().rejected()).isEqualTo(1);
        assertThat(breaker.tryAcquirePermission()).isEmpty();
        assertThat(breaker.executeAsync(() -> CompletableFuture.completedFuture(made.incrementAndGet())))
                .isCompletedExceptionally();
        assertThat(made).hasValue(0);
    }

    @Test
    void breakerOfAClosedClientDecidesAlone() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);

        await(client.closeAsync());

        eventually(
                () -> {
                    fail(breaker, 20);
                    return isOpen(breaker);
                },
                "it still protects its calls");
        assertThat(breaker.view().authority()).isEqualTo(CircuitBreaker.Authority.DETACHED);
    }

    @Test
    void breakerOfAClosedClientOpensProbesAndCloses() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);
        CircuitBreaker other = breaker(open("b"), LASTING);
        await(client.closeAsync());
        fail(breaker, 20);
        assertThat(isOpen(breaker)).isTrue();

        breaker.reconfigure(QUICK);

        eventually(
                () -> {
                    probe(breaker, new AtomicInteger());
                    return isClosed(breaker);
                },
                "it closes after its own probes");
        assertThat(other.view().epoch()).as("changes of the shared state").isZero();
    }

    @Test
    void breakerOfAClosedClientRefusesOverrides() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);
        CircuitBreaker.ManualOverride override = CircuitBreaker.ManualOverride.disabled("a test", Duration.ofHours(1));

        await(client.closeAsync());

        assertThatThrownBy(() -> breaker.override(override)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(breaker::clearOverride).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(breaker.overrideAsync(override))).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> breaker.onChange(change -> {})).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> client.circuitBreaker(NAME)).isInstanceOf(SessionClosedException.class);
    }

    @Test
    void everyWayToCallCountsTheSame() throws Exception {
        CircuitBreaker breaker =
                breaker(open("a"), QUICK.toBuilder().minimumNumberOfCalls(1_000).build());
        IOException failure = new IOException("down");
        IllegalStateException unchecked = new IllegalStateException("down");

        assertThat(breaker.<Integer>execute(() -> 1)).isEqualTo(1);
        assertThat(breaker.decorateCallable(() -> 2).call()).isEqualTo(2);
        assertThat(breaker.decorateSupplier(() -> 3).get()).isEqualTo(3);
        breaker.decorateRunnable(() -> {}).run();
        assertThat(await(breaker.executeAsync(() -> CompletableFuture.completedFuture(4))))
                .isEqualTo(4);
        breaker.acquirePermission().onSuccess();
        assertThatThrownBy(() -> breaker.execute(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThatThrownBy(breaker.decorateSupplier(() -> {
                    throw unchecked;
                })::get)
                .isSameAs(unchecked);
        assertThatThrownBy(breaker.decorateRunnable(() -> {
                    throw unchecked;
                })::run)
                .isSameAs(unchecked);
        assertThat(breaker.executeAsync(() -> CompletableFuture.failedFuture(failure)))
                .isCompletedExceptionally();
        assertThat(breaker.decorateAsync(() -> {
                            throw unchecked;
                        })
                        .get())
                .isCompletedExceptionally();
        CircuitBreaker.Permission permission = breaker.acquirePermission();
        permission.onError(failure);
        permission.onSuccess();
        breaker.acquirePermission().release();

        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(12, 6, 0));
    }

    @Test
    void callCountsOnceAsFailedWhenItsCallerGivesUp() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        CompletableFuture<String> hanging = new CompletableFuture<>();

        call(breaker, new InterruptedException("as after cancel(true)"));
        breaker.executeAsync(() -> hanging).cancel(true);
        // This is what orTimeout and completeOnTimeout do.
        breaker.executeAsync(() -> hanging).completeExceptionally(new TimeoutException());
        breaker.executeAsync(() -> hanging).complete("a fallback");
        hanging.complete("too late");

        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(4, 4, 0));
    }

    @Test
    void configurationSaysWhatCounts() {
        CircuitBreaker breaker = breaker(
                open("a"),
                QUICK.toBuilder()
                        .minimumNumberOfCalls(1_000)
                        .recordException(failure -> failure instanceof IOException)
                        .ignoreException(InterruptedException.class::isInstance)
                        .recordResult("503"::equals)
                        .build());
        call(breaker, new IOException("counts as a failure"));
        call(breaker, new IllegalArgumentException("counts as a success"));
        call(breaker, new InterruptedException("counts as nothing"));
        assertThat(breaker.decorateSupplier(() -> "503").get()).isEqualTo("503");
        assertThat(breaker.decorateSupplier(() -> "200").get()).isEqualTo("200");

        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(4, 2, 0));
    }

    @Test
    void configurationOfAnInstanceChangesWhileItRuns() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        fail(breaker, 5);
        breaker.reconfigure(LASTING.toBuilder().minimumNumberOfCalls(5).build());
        eventually(() -> isOpen(breaker), "five are enough now");

        breaker.reconfigure(LASTING.toBuilder().enabled(false).build());

        fail(breaker, 1);
        assertThat(breaker.view().retryAfter()).as("calls pass").isEmpty();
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
        assertThatThrownBy(() -> client.circuitBreaker("a//b")).isInstanceOf(InvalidKeyException.class);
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
    void closedClientRefusesANewBreaker() {
        Quorate client = open("a");
        client.closeAsync();

        assertThatThrownBy(() -> CircuitBreaker.of(client, NAME, QUICK))
                .isInstanceOf(SessionClosedException.class)
                .hasMessageContaining("open another");
    }

    @Test
    void listenersReceiveEachChangeInOrder() {
        CircuitBreaker breaker = breaker(open("a"), QUICK);
        List<CircuitBreaker.Change> events = new CopyOnWriteArrayList<>();
        List<CircuitBreaker.Change> closed = new CopyOnWriteArrayList<>();
        breaker.onChange(event -> {
            throw new IllegalStateException("a listener fails");
        });
        breaker.onChange(change -> {
            if (change.authority() == CircuitBreaker.Authority.CLUSTER) {
                events.add(change);
            }
        });
        Subscription subscription = breaker.onChange(closed::add);
        subscription.close();
        trip(breaker);

        eventually(
                () -> {
                    probe(breaker, new AtomicInteger());
                    return events.size() >= 4 && isClosed(breaker);
                },
                "it opened and closed");
        assertThat(events)
                .extracting(CircuitBreaker.Change::to)
                .startsWith(
                        CircuitBreaker.State.CLOSED,
                        CircuitBreaker.State.OPEN,
                        CircuitBreaker.State.HALF_OPEN,
                        CircuitBreaker.State.CLOSED);
        assertThat(events).extracting(CircuitBreaker.Change::epoch).startsWith(0L, 1L, 2L, 3L);
        // The first call may have run before the close.
        assertThat(closed).allMatch(change -> change.epoch() == 0);
    }

    @Test
    void listenerReceivesTheCurrentStateFirst() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        fail(breaker, 20);
        eventually(() -> breaker.view().epoch() == 1, "it opens for all");

        CompletableFuture<CircuitBreaker.Change> first = new CompletableFuture<>();
        breaker.onChange(first::complete);

        CircuitBreaker.State open = CircuitBreaker.State.OPEN;
        assertThat(await(first))
                .isEqualTo(new CircuitBreaker.Change(
                        NAME, open, open, CircuitBreaker.Authority.CLUSTER, 1, Optional.empty()));
    }

    @Test
    void waitingChangeIsDroppedWhenItsSubscriptionCloses() {
        CircuitBreaker breaker = breaker(open("a"), LASTING);
        List<CircuitBreaker.Change> dropped = new CopyOnWriteArrayList<>();
        CompletableFuture<CircuitBreaker.Change> delivered = new CompletableFuture<>();

        // Callbacks run one at a time, so those of the further listeners wait for this one.
        breaker.onChange(first -> {
            breaker.onChange(dropped::add).close();
            breaker.onChange(delivered::complete);
        });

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

        eventually(() -> states.size() >= 3, "the breaker opened, and the first listener disabled it");
        assertThat(states)
                .startsWith(CircuitBreaker.State.CLOSED, CircuitBreaker.State.OPEN, CircuitBreaker.State.CLOSED);
    }

    @Tag("virtual-time")
    @Test
    void slowCallsOpenTheBreakerToo() {
        VirtualTime world = fixture().virtualTime().orElse(null);
        Assumptions.assumeTrue(world != null, "time passes within a call");
        CircuitBreaker breaker = breaker(
                open("a"),
                LASTING.toBuilder()
                        .slowCallDurationThreshold(Duration.ofMillis(100))
                        .build());
        for (int i = 0; i < 20; i++) {
            breaker.decorateRunnable(() -> world.advance(Duration.ofMillis(101)))
                    .run();
        }

        eventually(() -> isOpen(breaker), "slow is as bad as failing");
    }

    @Tag("virtual-time")
    @Test
    void callsThatAreOldDoNotCount() {
        VirtualTime world = fixture().virtualTime().orElse(null);
        Assumptions.assumeTrue(world != null, "ten seconds pass");
        CircuitBreaker breaker = breaker(
                open("a"),
                LASTING.toBuilder()
                        .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.TIME_BASED)
                        .slidingWindowSize(10)
                        .build());
        fail(breaker, 19);
        world.advance(Duration.ofSeconds(11));
        fail(breaker, 19);
        world.advance(Duration.ofSeconds(3));

        assertThat(isClosed(breaker)).isTrue();
        assertThat(breaker.view().window().calls()).isEqualTo(19);
        world.advance(Duration.ofSeconds(11));
        assertThat(breaker.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
        world.advance(Duration.ofSeconds(40));
        assertThat(windows(clients().get(0)))
                .as("what says nothing is withdrawn")
                .isZero();
    }
}
