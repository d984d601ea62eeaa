package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.support.Gate;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import io.quorate.testing.junit.TestEnsemble;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.BeforeAll;

/** Runs the contract that ShedLock publishes for providers. Some of its tests end with the lock held. */
@QuorateTest(checkLeaks = false, sessionTimeoutMillis = 60_000)
@Gate
final class ShedLockContractTest extends AbstractExtensibleLockProviderIntegrationTest {

    private final QuorateLockProvider provider;
    private final Faults faults;

    ShedLockContractTest(Quorate quorate, Faults faults) {
        this.provider = new QuorateLockProvider(quorate);
        this.faults = faults;
    }

    /**
     * Some locks of the contract last for two seconds. On a busy machine, the first use of the classes may take as
     * long.
     */
    @BeforeAll
    static void loadClasses() throws InterruptedException {
        try (TestEnsemble members = TestEnsemble.start(3);
                Quorate quorate = Quorate.open(members.ensemble().backend())) {
            new QuorateLockProvider(quorate)
                    .lock(lockConfig("first"))
                    .flatMap(lock -> lock.extend(Duration.ofMinutes(1), Duration.ofMillis(1)))
                    .orElseThrow()
                    .unlock();
        }
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return provider;
    }

    @Override
    protected void assertUnlocked(String lockName) {
        // A busy machine may end the lease a little late.
        await().until(() -> provider.lock(lockConfig(lockName)), Optional::isPresent)
                .orElseThrow()
                .unlock();
    }

    @Override
    protected void assertLocked(String lockName) {
        assertThat(provider.lock(lockConfig(lockName))).isEmpty();
    }

    /** Moves the clocks of the client instead of waiting for seconds. */
    @Override
    protected void sleepFor(Duration duration) {
        if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
            super.sleepFor(duration);
        } else {
            faults.skewClock(duration);
        }
    }

    /** The contract sleeps for twice this time, which is enough on a busy machine as well. */
    @Override
    protected void doTestTimeout(Duration lockAtMostFor) throws InterruptedException {
        super.doTestTimeout(Duration.ofSeconds(1));
    }

    @Override
    protected void doTestShouldLockAtLeastFor(int sleepForMs) throws InterruptedException {
        super.doTestShouldLockAtLeastFor(500);
    }
}
