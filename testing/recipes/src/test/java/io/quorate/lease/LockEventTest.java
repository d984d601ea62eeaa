package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The events that the client's listener receives from a lock. */
final class LockEventTest extends ModelClients {

    private static final String NAME = "orders/42";

    private final List<LockEvent> events = new ArrayList<>();

    @Test
    void listenerLearnsHowLongALockWasAwaitedAndHeld() throws InterruptedException {
        LockLease other = open("a").lock(NAME).acquire();
        DistributedLock lock = openObserved().lock(NAME);
        time().advance(MINUTE);
        time().after(Duration.ofSeconds(5), other::close);

        assertThatThrownBy(() -> await(lock.callAsync(Duration.ofSeconds(2), CompletableFuture::completedFuture)))
                .isInstanceOf(TimeoutExceededException.class);
        LockLease lease = lock.acquire();
        time().advance(Duration.ofSeconds(7));
        lease.close();
        settle();

        assertThat(events)
                .hasSize(3)
                .allMatch(event -> event.isFrequent() && event.family().equals("orders"));
        // One read confirms that the lock is busy.
        Duration refused = ((LockEvent.NotAcquired) events.get(0)).waited();
        assertThat(refused).isBetween(Duration.ofSeconds(2), Duration.ofMillis(2050));
        assertThat(((LockEvent.Acquired) events.get(1)).waited().plus(refused))
                .isBetween(Duration.ofSeconds(5), Duration.ofMillis(5100));
        assertThat(events.get(2)).isEqualTo(new LockEvent.Released("orders", lease.token(), Duration.ofSeconds(7)));
    }

    @Test
    void listenerLearnsOfTheWaitersAndOfALoss() throws InterruptedException {
        Quorate client = openObserved();
        DistributedLock lock = client.lock(NAME);
        LockLease first = lock.acquire();
        List<CompletableFuture<LockLease>> waiters =
                List.of(lock.acquireAsync(), lock.acquireAsync(), lock.acquireAsync());
        settle();

        await(client.admin().evictAsync(lock.view().holder().orElseThrow()));
        LockLease second = await(waiters.get(0));
        settle();

        assertThat(events)
                .satisfiesExactly(
                        event ->
                                assertThat(event).extracting("token", "waiters").containsExactly(first.token(), 0),
                        event -> assertThat(event)
                                .extracting("token", "cause")
                                .containsExactly(first.token(), LossCause.ENTRY_DELETED),
                        event ->
                                assertThat(event).extracting("token", "waiters").containsExactly(second.token(), 2));
    }

    @Test
    void listenerLearnsOfAWaitUntilItEnds() throws InterruptedException {
        open("a").lock(NAME).acquire();

        DistributedLock lock = openObserved().lock(NAME);
        long begun = time().ticker().nanos();
        // A blocking call would also wait for the removal of its ticket, which is not part of the event.
        assertThatThrownBy(() -> await(lock.callAsync(Duration.ofSeconds(25), CompletableFuture::completedFuture)))
                .isInstanceOf(TimeoutExceededException.class);
        Duration waited = Duration.ofNanos(time().ticker().nanos() - begun);
        time().advance(MINUTE);

        assertThat(waited).isBetween(Duration.ofSeconds(25), Duration.ofMillis(25_050));
        assertThat(events)
                .containsExactly(
                        new LockEvent.Waiting("orders", Duration.ofSeconds(10)),
                        new LockEvent.Waiting("orders", Duration.ofSeconds(20)),
                        new LockEvent.NotAcquired("orders", waited));
    }

    @Test
    void attemptHasOneTimerUntilItIsDecided() {
        ScriptedSession session = new ScriptedSession();
        RecipeContext context = openObserved().context();
        WaitQueue.Observer granted = LockEventReporter.of(NAME, "a lock", context);
        WaitQueue.Observer cancelled = LockEventReporter.of(NAME, "a lock", context);
        granted.began(session);
        granted.began(session);
        cancelled.began(session);
        assertThat(session.timers).hasSize(2);

        granted.granted(7, 0);
        cancelled.notGranted();
        assertThat(session.timers).isEmpty();

        cancelled.began(session);
        assertThat(session.timers).isEmpty();
    }

    @Test
    void grantAfterTheCallerHasGivenUpIsNotReported() {
        WaitQueue.Observer attempt =
                LockEventReporter.of(NAME, "a lock", openObserved().context());

        attempt.notGranted();
        attempt.granted(7, 0);
        attempt.ended(7, LossCause.RELEASED);
        settle();

        assertThat(events).containsExactly(new LockEvent.NotAcquired("orders", Duration.ZERO));
    }

    private Quorate openObserved() {
        return open(
                "observed",
                options -> options.listener(event -> {
                    if (event instanceof LockEvent ofLock) {
                        events.add(ofLock);
                    }
                }));
    }
}
