package io.quorate.value;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.value.testing.IdContract;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of id generators on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelIdContractTest extends IdContract {

    private final long seed;

    ModelIdContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
