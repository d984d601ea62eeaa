package io.quorate.lock;

import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelSemaphoreContractTest extends SemaphoreContract {

    private final long seed;

    ModelSemaphoreContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
