package io.quorate.breaker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class BackendHealthTest {

    private static final GuardedBackendOptions DEFAULTS =
            GuardedBackendOptions.builder().build();

    @Test
    void majorityOfTheMembersIsEnoughByDefault() {
        BackendView view = view(true, member(Role.LEADER), member(Role.OBSERVER), member(Role.UNREACHABLE));

        assertThat(BackendHealth.problem(view, DEFAULTS)).isEmpty();
        assertThat(BackendHealth.problem(
                        view,
                        DEFAULTS.toBuilder()
                                .minimumServingMembers(3)
                                .maximumConnections(1)
                                .describeInterval(Duration.ofSeconds(1))
                                .build()))
                .contains("2 of 3 members serve, 3 are needed");
    }

    @Test
    void memberWithoutALeaderDoesNotServe() {
        assertThat(BackendHealth.problem(
                        view(true, member(Role.LEADER), member(Role.LOOKING), member(Role.LOOKING)), DEFAULTS))
                .contains("1 of 3 members serve, 2 are needed");
    }

    @Test
    void memberIsNotJudgedByItsAverageLatency() {
        BackendView.Member slow = member(Role.STANDALONE, Duration.ofMinutes(1), 1);

        assertThat(BackendHealth.problem(view(true, slow), DEFAULTS)).isEmpty();
    }

    @Test
    void memberWithTooManyConnectionsDoesNotServe() {
        GuardedBackendOptions config = DEFAULTS.toBuilder()
                .minimumServingMembers(0)
                .maximumConnections(100)
                .describeInterval(Duration.ofSeconds(1))
                .build();

        assertThat(BackendHealth.problem(view(true, member(Role.STANDALONE, Duration.ZERO, 101)), config))
                .isPresent();
        assertThat(BackendHealth.problem(view(true, member(Role.STANDALONE, Duration.ZERO, 100)), config))
                .isEmpty();
    }

    @Test
    void backendThatReportsItselfUnavailableIsUnhealthy() {
        assertThat(BackendHealth.problem(view(false, member(Role.LEADER)), DEFAULTS))
                .contains("the backend describes itself as unavailable");
    }

    @Test
    void failureDecidesHowAnOperationCounts() {
        assertThat(BackendHealth.outcome(null)).isEqualTo(Outcome.SUCCESS);
        assertThat(BackendHealth.outcome(CommitFailedException.keyExists(0, Key.of("/a"))))
                .isEqualTo(Outcome.SUCCESS);
        assertThat(BackendHealth.outcome(new BackendUnavailableException("gone", null)))
                .isEqualTo(Outcome.FAILURE);
        assertThat(BackendHealth.outcome(new CompletionException(new OutcomeUnknownException("lost", null))))
                .isEqualTo(Outcome.FAILURE);
        assertThat(BackendHealth.outcome(new IllegalStateException("broken"))).isEqualTo(Outcome.FAILURE);
        assertThat(BackendHealth.outcome(new SessionClosedException("closed"))).isEqualTo(Outcome.IGNORED);
        assertThat(BackendHealth.outcome(new CancellationException())).isEqualTo(Outcome.IGNORED);
        assertThat(BackendHealth.outcome(new TimeoutException())).isEqualTo(Outcome.IGNORED);
    }

    private static BackendView view(boolean available, BackendView.Member... members) {
        return new BackendView("test", available, List.of(members));
    }

    private static BackendView.Member member(Role role) {
        return BackendView.Member.of("member", role);
    }

    private static BackendView.Member member(Role role, Duration latency, int connections) {
        return new BackendView.Member(
                "member",
                role,
                OptionalLong.empty(),
                Optional.of(latency),
                OptionalInt.of(connections),
                OptionalInt.empty(),
                OptionalLong.empty(),
                Optional.empty());
    }
}
