package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock of a crashed client is released within a fixed time, even if leaders pause and change. */
class DeadClientTest {

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(15);

    /** The time for an election and for the leader's periodic checks. */
    private static final Duration SLACK = Duration.ofSeconds(3);

    private static final Duration CHANGES = Duration.ofSeconds(40);

    private final SplittableRandom random = new SplittableRandom(7);

    private Duration millis(int from, int to) {
        return Duration.ofMillis(random.nextInt(from, to));
    }

    /** Suspends the leader for less than the election timeout, and then lets it run briefly. */
    private void pauseLeader(VirtualEnsemble ensemble) {
        OptionalInt leader = ensemble.leader();
        if (leader.isPresent()) {
            ensemble.pause(leader.getAsInt());
            ensemble.clock().advance(millis(520, 600));
            ensemble.resume(leader.getAsInt());
        }
        // This is long enough for a heartbeat.
        ensemble.clock().advance(millis(310, 350));
    }

    private void replaceLeader(VirtualEnsemble ensemble) {
        if (ensemble.leader().isPresent()) {
            int killed = ensemble.killLeader();
            ensemble.clock().advance(millis(1_000, 4_000));
            ensemble.restart(killed);
        }
        ensemble.clock().advance(millis(100, 2_000));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void lockOfADeadClientIsReleasedThoughLeadersPauseAndChange(long seed) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            VirtualClient dead = ensemble.client("dead");
            LockLease lost = dead.quorate().lock("report").acquire();
            dead.kill();
            CompletableFuture<LockLease> next =
                    ensemble.client("next").quorate().lock("report").acquireAsync();
            Duration lastChange = ensemble.clock().elapsed();
            while (seed % 2 == 0 && ensemble.clock().elapsed().compareTo(lastChange.plus(CHANGES)) < 0) {
                replaceLeader(ensemble);
            }
            ensemble.runUntil(() -> ensemble.leader().isPresent());
            lastChange = ensemble.clock().elapsed();
            OptionalInt leader = ensemble.leader();
            Duration limit = lastChange.plus(SESSION_TIMEOUT.multipliedBy(2)).plus(SLACK);
            while (!next.isDone() && ensemble.clock().elapsed().compareTo(limit) < 0) {
                pauseLeader(ensemble);
            }
            assertThat(ensemble.leader())
                    .as("the pauses are too short for an election")
                    .isEqualTo(leader);
            assertThat(next).as("after %s", ensemble.clock().elapsed()).isCompleted();
            assertThat(next.join().token()).isGreaterThan(lost.token());
        }
    }
}
