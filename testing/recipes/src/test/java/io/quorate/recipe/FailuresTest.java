package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Commit;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Requests that the backend refuses, and results that the user's executor refuses. */
final class FailuresTest extends ModelClients {

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void refusedRequestIsRepeatedUntilItHasAnAnswer() {
        Session session = session(open("a"));
        QuorateException denied = new AccessDeniedException("denied", null);

        assertThat(await(answeredAfter(2, session, CompletableFuture.completedFuture("served"))))
                .isEqualTo("served");
        assertThat(requests).hasValue(3);
        for (int refusals : new int[] {0, 2}) {
            assertThatThrownBy(() -> await(answeredAfter(refusals, session, CompletableFuture.failedFuture(denied))))
                    .isSameAs(denied);
            assertThat(requests).hasValue(refusals + 1);
        }
    }

    @Test
    void refusedRequestFailsWhenItsSessionEnds() {
        Session session = session(open("a"));
        CompletableFuture<String> before = answeredAfter(Integer.MAX_VALUE, session, new CompletableFuture<>());

        fixture().expire(session);

        assertThatThrownBy(() -> await(before)).hasMessageContaining("refused by the test");
        assertThat(answeredAfter(1, session, new CompletableFuture<>())).isCompletedExceptionally();
    }

    @Test
    void commitThatThrowsFailsItsFuture() {
        Session session = session(openAltered());
        refuseAtOnce("commit");

        assertThat(Failures.commit(session, Commit.builder().delete(KEY).build()))
                .isCompletedExceptionally();
    }

    @Test
    void userLearnsOfTheClosedClientAndNotOfItsSession() {
        Quorate client = open("a");
        QuorateException closed = new SessionClosedException(session(client).id());
        QuorateException other = refusal();
        assertThat(Failures.forUser(client.context(), closed)).isSameAs(closed);

        await(client.closeAsync());

        assertThat(Failures.forUser(client.context(), closed)).hasMessageContaining("this client is closed");
        assertThat(Failures.forUser(client.context(), other)).isSameAs(other);
    }

    @Test
    void resultIsHandedOverOnceIfTheExecutorThrows() {
        List<String> calls = new ArrayList<>();
        Executor refuses = task -> {
            throw new RejectedExecutionException();
        };
        Executor runsAndThrows = task -> {
            task.run();
            throw new RejectedExecutionException();
        };

        for (Executor executor : List.of(refuses, runsAndThrows)) {
            CallbackExecutor.complete(executor, () -> calls.add("completed"));
            CallbackExecutor.deliver(executor, "a lock", () -> calls.add("delivered"), cause -> calls.add("released"));
        }

        assertThat(calls).containsExactly("completed", "released", "completed", "delivered");
    }

    private CompletableFuture<String> answeredAfter(int refusals, Session session, CompletableFuture<String> answer) {
        requests.set(0);
        return Failures.retryUntilServed(
                session,
                () -> requests.getAndIncrement() < refusals ? CompletableFuture.failedFuture(refusal()) : answer);
    }
}
