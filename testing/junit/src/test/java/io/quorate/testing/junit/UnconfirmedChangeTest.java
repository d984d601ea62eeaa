package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OutcomeUnknownException;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * A change that is not confirmed within the operation timeout may have happened, or may still happen. If it was
 * reported as failed, the caller could repeat it. A single operation that was not sent by then is withdrawn.
 */
@Gate
final class UnconfirmedChangeTest {

    private static final Duration A_WHILE = Duration.ofSeconds(10);

    @Test
    void unsentChangeOfPermitsIsWithdrawnAfterTheTimeout() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient client = ensemble.client("client");
            DistributedSemaphore semaphore = client.quorate().semaphore("permits", 1);
            semaphore.setPermits(2);

            assertUnknownWhileCutOff(ensemble, client, () -> semaphore.setPermits(5));
            assertThat(semaphore.permits()).isEqualTo(2);

            assertUnknownWhileCutOff(ensemble, client, semaphore::clearOverride);
            assertThat(semaphore.permits()).isEqualTo(2);
        }
    }

    @Test
    void unsentOverrideOfABreakerIsWithdrawnAfterTheTimeout() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient client = ensemble.client("client");
            CircuitBreaker breaker = client.quorate().circuitBreaker("payments");
            ensemble.clock().advance(A_WHILE);

            ManualOverride override = ManualOverride.forcedOpen("maintenance", Duration.ofHours(1));
            assertUnknownWhileCutOff(ensemble, client, () -> breaker.override(override));
            assertThat(breaker.view().override()).isEmpty();

            breaker.override(override);
            assertUnknownWhileCutOff(ensemble, client, breaker::clearOverride);
            assertThat(breaker.view().override()).isPresent();
        }
    }

    @Test
    void unsentRequestToReleaseIsWithdrawnAfterTheTimeout() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            LockLease lease = ensemble.client("holder").quorate().lock("report").acquire();
            List<String> reasons = new ArrayList<>();
            lease.onRevokeRequested(request -> reasons.add(request.reason()));
            VirtualClient client = ensemble.client("client");
            assertThat(client.quorate().lock("report").view().holders()).hasSize(1);

            assertUnknownWhileCutOff(
                    ensemble, client, () -> client.quorate().lock("report").requestRevocation("deployment"));
            assertThat(reasons).isEmpty();
        }
    }

    private static void assertUnknownWhileCutOff(
            VirtualEnsemble ensemble, VirtualClient client, ThrowingCallable change) {
        client.cut();
        assertThatThrownBy(change)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("was not confirmed within 10 s and may have happened");
        client.restore();
        ensemble.clock().advance(A_WHILE);
    }
}
