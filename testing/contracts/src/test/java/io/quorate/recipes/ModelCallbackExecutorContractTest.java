package io.quorate.recipes;

import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract of recipes on hostile executors, on the model backend, each test with several seeds. */
@ParameterizedClass
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class ModelCallbackExecutorContractTest extends CallbackExecutorContract {

    private final long seed;

    ModelCallbackExecutorContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    protected long seed() {
        return seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
