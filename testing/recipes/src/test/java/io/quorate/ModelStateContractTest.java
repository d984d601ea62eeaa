package io.quorate;

import io.quorate.recipes.testing.StateContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;

final class ModelStateContractTest extends StateContract {

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }
}
