package io.quorate.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The common part of latches and elections: blocking calls, retries, settings and events. */
final class CandidateTest extends ModelClients {

    private static final String NAME = "billing/invoices";

    private final List<LeadershipEvent> events = new ArrayList<>();

    @Test
    void awaitSaysWhyItTimedOutAndReturnsTheLaterTerm() throws InterruptedException {
        LeaderLatch first = started(open("a").leaderLatch(NAME));
        assertThat(first.await().isHeld()).isTrue();
        LeaderLatch second = started(open("b").leaderLatch(NAME));

        assertThatThrownBy(() -> second.await(MINUTE))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContainingAll("leadership of 'billing/invoices'", "others hold it");

        assertThat(second.view().all()).extracting(Contender::owner).containsExactly("a", "b");
        first.close();
        assertThat(second.await(MINUTE).isHeld()).isTrue();
    }

    @Test
    void listenerLearnsHowLongATermWasAwaitedAndHeld() {
        LeaderLatch first = started(open("a").leaderLatch(NAME));
        time().advance(MINUTE);
        LeaderLatch observed = started(open("b", this::observed).leaderLatch(NAME));
        time().advance(Duration.ofSeconds(3));
        first.closeAsync();
        long term = await(observed.awaitAsync()).term();
        time().advance(Duration.ofSeconds(7));
        observed.close();
        settle();

        assertThat(events).hasSize(2);
        assertThat(((LeadershipEvent.Acquired) events.get(0)).waited())
                .isBetween(Duration.ofSeconds(3), Duration.ofMillis(3100));
        assertThat(events.get(1))
                .isEqualTo(new LeadershipEvent.Ended("billing", term, Duration.ofSeconds(7), LossCause.RELEASED));
    }

    @Test
    void refusedCandidateReportsEachRetryAndPausesLonger() {
        List<QuorateException> retries = new ArrayList<>();
        LeaderLatch latch = LeaderLatch.builder(NAME)
                .retryDelay(Duration.ofSeconds(1), Duration.ofSeconds(3))
                .build(openAltered(this::observed));
        latch.onRetry(retries::add);
        latch.onRetry(failure -> events.clear()).close();
        refuse("enqueueAll");

        latch.start();
        time().advance(Duration.ofSeconds(4));
        assertThat(latch.state()).isEqualTo(RecipeState.JOINING);
        assertThat(latch.lastFailure()).contains(retries.get(2));
        altered.clear();
        Leadership term = await(latch.awaitAsync());
        assertThat(latch.lastFailure()).isEmpty();
        refuse("enqueueAll");
        term.stepDown();
        settle();

        assertThat(events)
                .filteredOn(LeadershipEvent.Retrying.class::isInstance)
                .extracting(event -> ((LeadershipEvent.Retrying) event).delay().toSeconds())
                .containsExactly(1L, 2L, 3L, 1L);
        latch.close();
        operations.clear();
        time().advance(MINUTE);
        assertThat(latch.lastFailure()).isEmpty();
        assertThat(operations).doesNotContain("enqueueAll");
    }

    @Test
    void candidateGivesUpIfNoRetryCanHelp() {
        QuorateException tooLarge = new TooLargeException("the ticket", 1, 2);
        altered.put("enqueueAll", call -> () -> CompletableFuture.failedFuture(tooLarge));
        LeaderLatch latch = started(openAltered(this::observed).leaderLatch(NAME));

        assertThatIllegalStateException().isThrownBy(() -> latch.await(MINUTE)).withCause(tooLarge);

        settle();
        assertThat(events).containsExactly(new LeadershipEvent.Failed("billing", tooLarge));
    }

    @Test
    void settingsAreCheckedAtTheirLimits() {
        LeaderElection.Builder builder = LeaderElection.builder(NAME);
        Duration second = Duration.ofSeconds(1);

        assertThat(builder.address("x".repeat(255)).retryDelay(second, second).stopGrace(Duration.ZERO))
                .isSameAs(builder);

        for (String address : List.of("x".repeat(256), " ", "a\nb")) {
            assertThatIllegalArgumentException().isThrownBy(() -> builder.address(address));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> builder.retryDelay(Duration.ZERO, second));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.retryDelay(second, second.minusNanos(1)));
        builder.task(term -> {}).stopGrace(fixture().sessionTimeout().dividedBy(4));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.build(open("a")));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.closeTimeout(second.negated()));
    }

    @Test
    void closeAsyncCompletesOnlyWhenTheTicketIsGone() {
        Quorate client = open("a");
        LeaderLatch latch = started(client.leaderLatch(NAME));
        Leadership term = await(latch.awaitAsync());
        Session session = session(client);
        fixture().cut(session);

        CompletableFuture<Void> closed = latch.closeAsync();
        settle();

        assertThat(term.isHeld()).isFalse();
        assertThat(closed).isNotDone();
        fixture().restore(session);
        await(closed);
    }

    @Test
    void anotherThreadMayAddAListenerAfterATerm() {
        LeaderLatch latch = started(open("a").leaderLatch(NAME));
        Leadership first = await(latch.awaitAsync());
        latch.onElected(term -> {});
        started(open("b").leaderLatch(NAME));
        settle();
        first.stepDown();
        settle();

        assertThat(CompletableFuture.runAsync(() -> latch.onElected(term -> {}), task -> new Thread(task).start()))
                .succeedsWithin(MINUTE);
    }

    private Quorate.Builder observed(Quorate.Builder options) {
        return options.listener(event -> {
            if (event instanceof LeadershipEvent ofLeadership) {
                events.add(ofLeadership);
            }
        });
    }

    private static LeaderLatch started(LeaderLatch latch) {
        latch.start();
        return latch;
    }
}
