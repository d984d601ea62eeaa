package io.quorate.breaker.internal.sharing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.CallbackLock;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Backend;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The breakers of a client lose their watch or their session, and get another. */
final class BreakerWatchTest extends BreakerModel {

    @Test
    void refusedWatchIsLoggedOnceAndTriedAgain() {
        refuseAtOnce("watch(SUBTREE)");
        Quorate client = openAltered();

        assertThat(logOf(() -> {
                    CircuitBreaker.connectAsync(client);
                    pass(3);
                }))
                .filteredOn(line -> line.contains("until they get a watch"))
                .hasSize(1);

        CircuitBreaker breaker = client.circuitBreaker(NAME);
        assertIs(breaker, State.CLOSED, false);
        altered.clear();
        pass(1.1);
        assertIs(breaker, State.CLOSED, true);
    }

    @Test
    void newWatchFindsThatAllEntriesHaveGone() {
        List<Runnable> ends = new ArrayList<>();
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            Object result = call.get();
            if (result instanceof Watch watch && arguments.contains(RecipeRoots.BREAKERS)) {
                ends.add(() -> {
                    watch.close();
                    ((WatchListener) requireNonNull(arguments.get(2))).onEnd(refusal());
                });
            }
            return result;
        });
        CircuitBreaker breaker = open(backend, options("a")).circuitBreaker(NAME);
        await(breaker.overrideAsync(REPAIR));
        settle();

        ends.get(0).run();
        assertIs(breaker, State.OPEN, false);
        fixture().deleteRaw(OVERRIDE);
        fixture().deleteRaw(ROOT);
        pass(3);

        assertIs(breaker, State.CLOSED, true);
        assertThat(ends).hasSize(2);
    }

    @Test
    void breakersJoinASessionThatAnotherRecipeOpens() {
        fixture().stopService();
        Quorate client = openLazily("a");
        long before = time().ticker().nanos();
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        assertThat(Duration.ofNanos(time().ticker().nanos() - before)).hasSeconds(1);
        pass(120);

        fixture().startService();
        session(client);
        pass(1.1);

        assertIs(breaker, State.CLOSED, true);
    }

    @Test
    void connectFailsWhenTheClientCloses() {
        refuseAtOnce("watch(SUBTREE)");
        Quorate client = openAltered();
        CompletableFuture<Void> connected = CircuitBreaker.connectAsync(client);

        await(client.closeAsync());
        settle();

        assertThat(connected).isCompletedExceptionally();
        assertThat(CircuitBreaker.connectAsync(client)).isCompletedExceptionally();
        assertThatThrownBy(() -> CircuitBreaker.allOf(client)).isInstanceOf(SessionClosedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void taskGetsANewBreakerWhileItsClientIsClosing(boolean hadAnother) {
        await(open("operator").circuitBreaker("overridden").overrideAsync(REPAIR));
        Quorate client = open("a");
        if (hadAnother) {
            client.circuitBreaker("another");
        }
        CompletableFuture<String> task = new CompletableFuture<>();
        client.lock("work").callAsync(Duration.ZERO, lease -> task);
        settle();
        CompletableFuture<Void> closed = client.closeAsync();
        pass(1);

        assertThat(client.circuitBreaker("overridden").state()).isEqualTo(State.OPEN);
        assertThat(client.circuitBreaker(NAME).call(() -> "paid")).isEqualTo("paid");

        assertThat(closed).isNotDone();
        task.complete("done");
        await(closed);
        assertThatThrownBy(() -> client.circuitBreaker("late")).isInstanceOf(SessionClosedException.class);
    }

    @Test
    void connectWaitsUntilTheStatesAreKnown() throws InterruptedException {
        refuseAtOnce("watch(SUBTREE)");
        Quorate client = openAltered();
        assertThatThrownBy(() -> CircuitBreaker.connect(client)).isInstanceOf(TimeoutExceededException.class);
        altered.clear();

        CircuitBreaker.connect(client);

        assertIs(client.circuitBreaker(NAME), State.CLOSED, true);
    }

    @Test
    void firstBreakerKeepsTheInterruptOfItsCaller() {
        Quorate client = open("a");
        Thread.currentThread().interrupt();

        client.circuitBreaker(NAME);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void callsDoNotWaitWhileTheWatchHandlesNews() {
        Quorate client = open("a");
        CircuitBreaker breaker = client.circuitBreaker(NAME);

        CallbackLock lock = BreakerWatch.of(client).lock();
        CompletableFuture<Void> locked = new CompletableFuture<>();
        CompletableFuture<Void> called = new CompletableFuture<>();
        CompletableFuture<Void> handling = CompletableFuture.runAsync(
                () -> lock.run(() -> {
                    locked.complete(null);
                    assertThat(called)
                            .as("the calls end while this thread has the lock")
                            .succeedsWithin(MINUTE);
                }),
                task -> new Thread(task).start());
        locked.join();

        assertThat(call(client.circuitBreaker(NAME), 30, false)).isEqualTo(20);
        breaker.transitionTo(State.HALF_OPEN);
        assertThat(call(breaker, 30, true)).isEqualTo(30);

        called.complete(null);
        handling.join();
    }

    private static void assertIs(CircuitBreaker breaker, State state, boolean isShared) {
        assertThat(breaker.view())
                .returns(state, CircuitBreaker.View::state)
                .returns(isShared, CircuitBreaker.View::isShared);
    }
}
