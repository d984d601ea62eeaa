package io.quorate.spi;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;

/** The model keeps the contract when messages take their time but event loops do not. */
class ModelBackendContractTest extends BackendContract {

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }
}
