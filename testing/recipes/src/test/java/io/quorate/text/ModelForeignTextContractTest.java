package io.quorate.text;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import io.quorate.text.testing.ForeignTextContract;
import java.time.Duration;

@Gate
final class ModelForeignTextContractTest extends ForeignTextContract {

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }
}
