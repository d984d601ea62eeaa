package io.quorate.barrier;

import io.quorate.barrier.testing.LatchContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of latches on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelLatchContractTest extends LatchContract {

    private final long seed;

    ModelLatchContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
