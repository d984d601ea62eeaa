package io.quorate.breaker.guard;

import io.quorate.breaker.testing.GuardedFixture;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;

/** A guarded backend keeps the contract of the backend behind it. */
@Gate
final class GuardedBackendContractTest extends BackendContract {

    @Override
    public BackendFixture newFixture() {
        return GuardedFixture.around(new ModelFixture(1, Duration.ZERO));
    }
}
