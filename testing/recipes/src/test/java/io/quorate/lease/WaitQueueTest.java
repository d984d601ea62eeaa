package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the parts of the API that only a user's recipe reaches. The contracts of the locks test the rest. */
final class WaitQueueTest extends ModelClients {

    private static final Key ROOT = Key.of("/rooms");
    private static final Key QUEUE = ROOT.child("blue");

    /** Tickets with the same label hold together. */
    private static final GrantRule SAME_LABEL = queue -> queue.ahead().stream()
            .filter(ticket -> !ticket.label().equals(queue.label()))
            .reduce((earlier, later) -> later)
            .map(blocker -> Decision.blockedBy(List.of(blocker)))
            .orElse(Decision.granted());

    @Test
    void ownRuleDecidesByTheLabelsForGrantsAndViews() {
        WaitQueue cats = WaitQueue.of(open("a"), ROOT, "blue", SAME_LABEL).withLabel("cat");
        WaitQueue dogs = WaitQueue.of(open("b"), ROOT, "blue", SAME_LABEL).withLabel("dog");
        LockLease first = await(cats.acquireAsync());
        LockLease second = await(cats.tryAcquireAsync()).orElseThrow();
        assertThat(await(dogs.tryAcquireAsync())).isEmpty();

        WaitQueue.Attempt dog = dogs.attempt(WaitQueue.Observer.NONE);
        eventually(dog::isWaiting, "the dog waits");

        QueueView view = await(cats.viewAsync());
        assertThat(view.holders()).extracting(Contender::label).containsExactly("cat", "cat");
        assertThat(view.waiters()).extracting(Contender::label).containsExactly("dog");
        await(second.closeAsync());
        assertThat(await(cats.viewAsync()).waiters()).hasSize(1);
        assertThat(dog.lease()).isNotDone();
        await(first.closeAsync());
        assertThat(await(dog.lease()).isHeld()).isTrue();
    }

    @Test
    void ruleThatThrowsFailsTheAcquisitionAndLeavesNoTicket() {
        Quorate client = open("a");
        WaitQueue broken = WaitQueue.of(client, ROOT, "blue", queue -> {
            throw new IllegalStateException("a bug in the rule");
        });

        assertThatThrownBy(() -> await(broken.acquireAsync())).hasRootCauseMessage("a bug in the rule");

        assertThat(await(WaitQueue.builder("blue", QUEUE).build(client).acquireAsync())
                        .isHeld())
                .isTrue();
    }

    @Test
    @SuppressWarnings("NullAway") // A user's build may not check that.
    void ruleWithoutAUsableDecisionLeavesNoTicket() {
        Quorate client = open("a");
        GrantRule asserting = queue -> {
            throw new AssertionError("a bug in the rule");
        };
        for (GrantRule rule :
                List.<GrantRule>of(asserting, queue -> null, queue -> GrantRule.Decision.blockedBy(List.of()))) {
            WaitQueue broken = WaitQueue.of(client, ROOT, "blue", rule);

            assertThatThrownBy(() -> await(broken.acquireAsync())).hasMessageContaining("rule");
        }

        assertThat(await(WaitQueue.builder("blue", QUEUE).build(client).acquireAsync())
                        .isHeld())
                .isTrue();
    }

    @Test
    void observerThatThrowsReleasesTheTicket() {
        WaitQueue queue = WaitQueue.builder("blue", QUEUE).build(open("a"));
        WaitQueue.Attempt attempt = queue.attempt(new WaitQueue.Observer() {
            @Override
            public void granted(long token, int others) {
                throw new IllegalStateException("a bug in the observer");
            }
        });

        assertThatThrownBy(() -> await(attempt.lease())).hasRootCauseMessage("a bug in the observer");

        assertThat(await(queue.acquireAsync()).isHeld()).isTrue();
    }

    @Test
    void wrapperThatThrowsReleasesTheTicket() {
        WaitQueue queue = WaitQueue.builder("blue", QUEUE).build(open("a"));
        Acquirable<LockLease> broken = queue.wrapping(ticket -> {
            throw new IllegalStateException("a bug in the lease");
        });

        assertThatThrownBy(() -> await(broken.acquireAsync())).hasRootCauseMessage("a bug in the lease");

        assertThat(await(queue.acquireAsync()).isHeld()).isTrue();
    }

    @Test
    void viewShowsTheOwnerAndTheFields() {
        WaitQueue queue = WaitQueue.builder("blue", QUEUE)
                .field(TicketNote.ADDRESS, "host:80")
                .build(open("a"));
        await(queue.acquireAsync());

        Contender holder = await(queue.viewAsync()).holder().orElseThrow();

        assertThat(holder.owner()).isEqualTo("a");
        assertThat(holder.address()).contains("host:80");
    }

    @Test
    void badArgumentsAreRefusedInTheCall() {
        WaitQueue.Builder builder = WaitQueue.builder("blue", QUEUE);
        WaitQueue queue = builder.build(open("a"));

        assertThatIllegalArgumentException().isThrownBy(() -> builder.label("Cat"));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.field("owner", "b"));
        assertThatIllegalArgumentException().isThrownBy(() -> queue.withLabel(""));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> queue.requestRevocation("x".repeat(Contended.MAX_REASON + 1)));
        assertThatIllegalArgumentException().isThrownBy(() -> queue.togetherWith(List.of(QUEUE)));
    }

    @Test
    void closedClientRefusesToBuildAndToAcquire() {
        Quorate client = open("a");
        WaitQueue.Builder builder = WaitQueue.builder("blue", QUEUE);
        WaitQueue queue = builder.build(client);

        await(client.closeAsync());

        assertThatThrownBy(() -> builder.build(client)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> queue.acquire(Duration.ZERO)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(queue.acquireAsync())).isInstanceOf(SessionClosedException.class);
    }

    @Test
    void attemptReportsWhyItWaits() {
        WaitQueue queue = WaitQueue.of(open("a"), Key.of("/printers"), "floor-2", GrantRule.FIRST_ONLY);
        await(queue.acquireAsync());

        WaitQueue.Attempt attempt = queue.attempt(WaitQueue.Observer.NONE);
        assertThat(attempt.isWaiting()).isFalse();
        eventually(attempt::isWaiting, "the ticket is in the queue");

        assertThat(attempt.whyNotYet()).contains("others hold it");
        assertThat(queue.name()).isEqualTo("floor-2");
    }

    @Test
    void observerThatThrowsAtTheStartFailsTheAttempt() {
        WaitQueue queue = WaitQueue.of(open("a"), Key.of("/printers"), "floor-2", GrantRule.FIRST_ONLY);
        RuntimeException failure = new IllegalStateException("broken");

        WaitQueue.Attempt attempt = queue.attempt(new WaitQueue.Observer() {
            @Override
            public void began(Session session) {
                throw failure;
            }
        });

        assertThatThrownBy(() -> await(attempt.lease())).hasCause(failure);
    }
}
