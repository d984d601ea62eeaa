package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.TimeoutExceededException;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;

/**
 * Extends a lock as ShedLock's {@code KeepAliveLockProvider} does, during and after an outage in which the session
 * survives. That provider stops extending after the first failure. Runs in virtual time.
 */
final class KeepAliveTest extends RecipeContract {
    private static final Duration AT_MOST = Duration.ofSeconds(30);
    private static final Duration SHORT_OUTAGE = Duration.ofSeconds(18);

    private boolean isSilent;

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @Test
    void extensionAfterAnOutageKeepsTheLock() {
        QuorateLockProvider provider = new QuorateLockProvider(openHolder());
        SimpleLock lock = lock(provider).orElseThrow();
        silenceFor(SHORT_OUTAGE);
        // ShedLock ends the lease, so the task's question must not release it.
        assertThat(provider.lease("report").orElseThrow().isHeld()).isFalse();
        advance(SHORT_OUTAGE.plusSeconds(1));

        assertHeldUntilUnlocked(lock.extend(AT_MOST, Duration.ZERO).orElseThrow());
    }

    @Test
    void extensionDuringAnOutageWaitsForTheBackend() {
        SimpleLock lock = lock(new QuorateLockProvider(openHolder())).orElseThrow();
        advance(AT_MOST.dividedBy(2));
        silenceFor(SHORT_OUTAGE);

        // The wait does not prolong lockAtLeastFor, which is therefore over when the task unlocks.
        assertHeldUntilUnlocked(lock.extend(AT_MOST, AT_MOST).orElseThrow());
    }

    @Test
    void failedExtensionLeavesTheOldLimit() {
        SimpleLock lock = lock(new QuorateLockProvider(openHolder())).orElseThrow();
        advance(AT_MOST.dividedBy(2));
        isSilent = true;

        assertThatThrownBy(() -> lock.extend(AT_MOST, Duration.ZERO))
                .isInstanceOf(LockException.class)
                .hasCauseInstanceOf(TimeoutExceededException.class);

        advance(Duration.ofSeconds(1));
        lock(new QuorateLockProvider(open("rival"))).orElseThrow().unlock();
    }

    @Test
    void lockThrowsLockExceptionDuringAnOutage() {
        QuorateLockProvider provider = new QuorateLockProvider(openHolder());
        isSilent = true;

        assertThatThrownBy(() -> lock(provider))
                .isInstanceOf(LockException.class)
                .hasCauseInstanceOf(QuorateException.class);
    }

    @Test
    void unlockDuringAnOutageDoesNotThrow() {
        SimpleLock lock = lock(new QuorateLockProvider(openHolder())).orElseThrow();
        isSilent = true;

        assertThatCode(lock::unlock).doesNotThrowAnyException();
    }

    private void assertHeldUntilUnlocked(SimpleLock lock) {
        QuorateLockProvider rival = new QuorateLockProvider(open("rival"));
        advance(AT_MOST.dividedBy(2));
        assertThat(lock(rival)).isEmpty();
        lock.unlock();
        lock(rival).orElseThrow().unlock();
    }

    private Quorate openHolder() {
        AlteredBackend.Interceptor outage = (target, method, arguments, call) -> switch (isSilent ? method : "") {
            case "provenUntilNanos" -> ((Session) target).ticker().nanos();
            case "get" -> new CompletableFuture<>();
            default -> call.get();
        };
        return open(
                AlteredBackend.intercepting(fixture().backend(), outage),
                options("holder").sessionTimeout(Duration.ofSeconds(15)));
    }

    private void silenceFor(Duration time) {
        isSilent = true;
        fixture().virtualTime().orElseThrow().after(time, () -> isSilent = false);
    }

    private void advance(Duration time) {
        fixture().virtualTime().orElseThrow().advance(time);
    }

    private static Optional<SimpleLock> lock(QuorateLockProvider provider) {
        return provider.lock(new LockConfiguration(Instant.now(), "report", AT_MOST, Duration.ZERO));
    }
}
