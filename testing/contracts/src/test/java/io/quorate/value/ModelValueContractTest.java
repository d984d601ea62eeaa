package io.quorate.value;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.value.testing.ValueContract;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of atomic values on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelValueContractTest extends ValueContract {

    private final long seed;

    ModelValueContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
