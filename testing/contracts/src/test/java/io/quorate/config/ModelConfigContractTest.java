package io.quorate.config;

import io.quorate.config.testing.ConfigContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of configurations on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelConfigContractTest extends ConfigContract {

    private final long seed;

    ModelConfigContractTest(long seed) {
        this.seed = seed;
    }

    /** One world takes the long way; the others differ in their delays and not in how much happens. */
    @Override
    protected int publishes() {
        return seed == 1 ? super.publishes() : 60;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
