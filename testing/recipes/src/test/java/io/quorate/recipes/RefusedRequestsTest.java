package io.quorate.recipes;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Bytes;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.group.Membership;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipes.testing.ImposedLimit;
import io.quorate.recipes.testing.ImposedLimit.Kind;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The refusals that a single recipe handles in the background, where no call of the refusal contract shows them. */
final class RefusedRequestsTest extends RecipeContract {

    private static final String NAME = "orders";

    record Pool(int size) {}

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    /** A client, and the limit that it can meet. */
    private final class Limited {

        private final ImposedLimit limit;
        private final Quorate client;

        Limited(Kind kind) {
            this.limit = new ImposedLimit(kind);
            this.client = open(limit.backend(fixture()), options("limited"));
        }

        Subscription reach(int room) {
            return limit.reach(fixture(), client, room);
        }
    }

    private void passSeconds(int seconds) {
        fixture().virtualTime().orElseThrow().advance(Duration.ofSeconds(seconds));
    }

    @Test
    void leaseIsLostIfItsWatchEndsAndTheNextAttemptFails() {
        Limited limited = new Limited(Kind.ENDED_WATCHES);
        limited.reach(0);
        List<LossCause> losses = new ArrayList<>();
        LockLease lease = await(limited.client.lock(NAME).acquireAsync());
        lease.onLost(losses::add);
        passSeconds(1);
        lease.close();

        assertThat(losses).containsExactly(LossCause.WATCH_FAILED);
        assertThatThrownBy(() -> await(limited.client.lock(NAME).acquireAsync()))
                .matches(Reason.OVERLOADED::isReasonOf);
        assertThat(await(open("other").lock(NAME).acquireAsync()).isHeld()).isTrue();
    }

    @Test
    void refusedWaiterDoesNotHurtAHolderOfTheSameClient() {
        DistributedSemaphore.Builder two = DistributedSemaphore.builder(NAME, 2);
        LockLease ofOther = await(two.build(open("other")).acquireAsync());
        Limited limited = new Limited(Kind.WATCHES);
        DistributedSemaphore semaphore = two.build(limited.client);
        LockLease held = await(semaphore.acquireAsync());

        Subscription reached = limited.reach(0);
        assertThatThrownBy(() -> await(semaphore.acquireAsync())).matches(Reason.OVERLOADED::isReasonOf);
        reached.close();
        CompletableFuture<LockLease> next = semaphore.acquireAsync();
        ofOther.close();

        assertThat(await(next).isHeld()).isTrue();
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void jobRunsElsewhereIfAnInstanceCannotWatchIt() {
        Limited limited = new Limited(Kind.WATCHES);
        limited.reach(0);
        job(limited.client, new CompletableFuture<>()).start();
        passSeconds(1);
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        ScheduledJob other = job(open("other"), ran);
        other.start();

        await(other.runNowAsync());
        passSeconds(10);

        assertThat(ran).isDone();
    }

    private static ScheduledJob job(Quorate client, CompletableFuture<Boolean> ran) {
        return ScheduledJob.builder(NAME, Schedule.every(Duration.ofDays(1)))
                .asyncTask(run -> completedFuture(ran.complete(true)))
                .clock(() -> Instant.parse("2026-01-01T12:00:00Z"))
                .build(client);
    }

    @Test
    void statusOfAConfigurationIsWrittenAfterTheLimit() {
        Quorate other = open("other");
        await(other.configPublisher(NAME).publishAsync(ConfigUpdate.create().set("size", "8")));
        Limited limited = new Limited(Kind.STORAGE);
        Subscription reached = limited.reach(0);
        await(ConfigWatcher.builder(NAME, Pool.class).start(limited.client).awaitAsync(any -> true));
        passSeconds(3);

        reached.close();

        eventually(
                () -> await(other.configPublisher(NAME).statusAsync())
                                .upToDate()
                                .size()
                        == 1,
                "the status is there");
    }

    @Test
    void breakerWorksAtTheLimitAndReportsAfterIt() {
        Limited limited = new Limited(Kind.OPERATIONS);
        CircuitBreaker breaker = limited.client.circuitBreaker(NAME);
        passSeconds(1);
        Subscription reached = limited.reach(0);
        breaker.transitionTo(CircuitBreaker.State.OPEN);

        for (int i = 0; i < 10; i++) {
            breaker.tryAcquirePermission().ifPresent(CircuitBreaker.Permission::onSuccess);
            passSeconds(1);
        }

        assertThat(breaker.state()).isEqualTo(CircuitBreaker.State.CLOSED);
        breaker.transitionTo(CircuitBreaker.State.OPEN);
        passSeconds(2);
        assertThat(fixture().audit().sessionEntries()).isZero();
        reached.close();
        eventually(() -> fixture().audit().sessionEntries() == 1, "the report is published");
    }

    @Test
    void partyWithoutAWatchGivesUpInTime() {
        Limited limited = new Limited(Kind.WATCHES);
        limited.reach(0);

        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(limited.client, NAME, 2).enterAsync(Duration.ofSeconds(4));
        passSeconds(4);

        assertThat(entering).isDone();
        assertThatThrownBy(() -> await(entering))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("limit");
        assertThat(fixture().audit().sessionEntries()).isZero();
    }

    @Test
    void memberWritesSmallerDataAfterDataThatWasTooLarge() {
        Limited limited = new Limited(Kind.VALUE_BYTES);
        limited.reach(10);
        Membership membership = limited.client.joinGroup(NAME, Bytes.EMPTY);
        passSeconds(1);
        membership.update(Bytes.of(new byte[1000]));
        passSeconds(1);

        membership.update(Bytes.utf8("small"));

        await(open("other")
                .watchGroup(NAME)
                .awaitAsync(group -> group.members().stream()
                        .anyMatch(member -> member.data().equals(Bytes.utf8("small")))));
    }
}
