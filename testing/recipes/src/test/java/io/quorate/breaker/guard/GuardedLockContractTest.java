package io.quorate.breaker.guard;

import io.quorate.breaker.testing.GuardedFixture;
import io.quorate.lock.testing.LockContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;

/** Locks keep their contract on a guarded backend. */
@Gate
final class GuardedLockContractTest extends LockContract {

    @Override
    public BackendFixture newFixture() {
        return GuardedFixture.around(new ModelFixture(1, Duration.ZERO));
    }
}
