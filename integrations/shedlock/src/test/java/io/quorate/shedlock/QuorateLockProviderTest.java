package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.CallerTransactions;
import io.quorate.lease.Lease;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Tests what the contract of ShedLock leaves open. These tests run on the oldest supported version, too. */
@QuorateTest
final class QuorateLockProviderTest {

    private static final Duration HOUR = Duration.ofHours(1);

    /** Otherwise, an instance that starts late in a rolling restart repeats the task. */
    @Test
    void lockAtLeastForOutlivesTheProcess(Quorate ana, Quorate ben, Faults faults) {
        for (int member = 1; member <= 3; member++) {
            faults.skewClock(member, HOUR.multipliedBy(-2));
        }
        assertThat(lock(ana, HOUR, HOUR)).isPresent();
        ana.close();
        assertThat(lock(ben, HOUR, HOUR)).isEmpty();

        // Two hours later.
        faults.heal();
        assertUnlocked(ben);
    }

    @Test
    void lockIgnoresTheCallersTransaction(Quorate ana, Quorate ben) {
        CallerTransactions.of(ana.context()).connect((CallerTransactions.Framework) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CallerTransactions.Framework.class},
                (proxy, method, arguments) -> Assertions.fail("asked for the transaction")));

        lock(ana, HOUR, Duration.ZERO).orElseThrow().unlock();

        assertUnlocked(ben);
    }

    @Test
    void lockOfATaskThatEndedEarlyStaysLocked(Quorate ana, Quorate ben) {
        lock(ana, HOUR, HOUR).orElseThrow().unlock();

        assertThat(lock(ana, HOUR, Duration.ZERO)).isEmpty();
        assertThat(lock(ben, HOUR, Duration.ZERO)).isEmpty();
    }

    @Test
    void lockAtMostForEndsTheLeaseWhileTheTaskRuns(Quorate ana, Quorate ben) {
        QuorateLockProvider provider = new QuorateLockProvider(ana);
        SimpleLock lock = provider.lock(configuration(Duration.ofMillis(20), Duration.ZERO))
                .orElseThrow();
        Lease lease = provider.lease("report").orElseThrow();

        await().until(() -> !lease.isHeld());
        assertUnlocked(ben);

        assertThatThrownBy(() -> ana.commit(Commit.builder()
                        .guard(lease.guard())
                        .create(Key.of("/reports"), null)
                        .build()))
                .isInstanceOf(CommitFailedException.class);
        lock.unlock();
        assertThat(provider.lease("report")).isEmpty();
        assertUnlocked(ana);
    }

    @Test
    void lockOfACrashedProcessIsFreeBeforeLockAtMostFor(Quorate ana, Quorate ben, Faults faults) {
        SimpleLock lock = lock(ana, HOUR, Duration.ZERO).orElseThrow();

        faults.expire(ana);

        assertUnlocked(ben);
        assertThat(lock.extend(HOUR, Duration.ZERO)).isEmpty();
    }

    /** The reservation of the earlier release applies, but only to its end. */
    @Test
    void shorterLockAtLeastForAppliesFromTheNextTask(Quorate ana, Quorate ben, Faults faults) {
        for (int member = 1; member <= 3; member++) {
            faults.skewClock(member, HOUR.multipliedBy(-2));
        }
        lock(ana, HOUR, HOUR).orElseThrow().unlock();
        assertThat(lock(ben, HOUR, Duration.ZERO)).isEmpty();

        faults.heal();

        assertUnlocked(ben);
        assertUnlocked(ben);
    }

    @Test
    void extensionReplacesBothLimits(Quorate ana, Quorate ben) {
        SimpleLock lock = lock(ana, HOUR, HOUR).orElseThrow();

        SimpleLock extended = lock.extend(HOUR, Duration.ZERO).orElseThrow();
        assertThat(lock(ben, HOUR, Duration.ZERO)).isEmpty();
        extended.unlock();

        assertUnlocked(ben);
    }

    @Test
    void interruptedThreadDoesNotRunTheTask(Quorate ana) {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> lock(ana, HOUR, Duration.ZERO)).isInstanceOf(LockException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertUnlocked(ana);
    }

    @Test
    void anyNameHasItsOwnLockAndReservation(Quorate ana) {
        QuorateLockProvider provider = new QuorateLockProvider(ana);

        for (String name : List.of("a//b", "a//b/", "x".repeat(300), "x".repeat(301))) {
            LockConfiguration configuration = new LockConfiguration(Instant.now(), name, HOUR, HOUR);
            provider.lock(configuration).orElseThrow().unlock();
            assertThat(provider.lock(configuration)).isEmpty();
        }
    }

    @Test
    void reservationsOfTheFirstReleaseHold(Quorate ana) throws InterruptedException {
        Bytes end = Bytes.utf8("9999-01-01T00:00:00.123456Z");
        ana.commit(Commit.builder()
                .create(Key.of("/atomic-values/shedlock:report"), end)
                .create(Key.of("/atomic-values/shedlock-ff091963-5f29-3e01-85a4-c889211c7310"), end)
                .build());

        for (String name : List.of("report", "a//b")) {
            LockConfiguration configuration = new LockConfiguration(Instant.now(), name, HOUR, HOUR);
            assertThat(new QuorateLockProvider(ana).lock(configuration)).isEmpty();
        }
    }

    /** Waits until the client acquires the lock, which may take a moment after the release by another one. */
    private static void assertUnlocked(Quorate quorate) {
        await().until(() -> lock(quorate, HOUR, Duration.ZERO), Optional::isPresent)
                .orElseThrow()
                .unlock();
    }

    private static Optional<SimpleLock> lock(Quorate quorate, Duration atMost, Duration atLeast) {
        return new QuorateLockProvider(quorate).lock(configuration(atMost, atLeast));
    }

    private static LockConfiguration configuration(Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), "report", atMost, atLeast);
    }

    @Test
    void limitsMayLastForever(Quorate ana) {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        SimpleLock lock = lock(ana, forever, forever).orElseThrow();

        lock.extend(forever, forever).orElseThrow().unlock();

        assertThat(lock(ana, HOUR, Duration.ZERO)).isEmpty();
    }
}
