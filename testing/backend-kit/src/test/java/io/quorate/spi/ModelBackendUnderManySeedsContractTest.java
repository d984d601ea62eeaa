package io.quorate.spi;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Full;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The model keeps the contract whatever the interleaving. */
@ParameterizedClass(name = "seed {0}")
@MethodSource("seeds")
@Full
class ModelBackendUnderManySeedsContractTest extends BackendContract {

    private static final Duration JITTER = Duration.ofMillis(15);

    private final long seed;

    ModelBackendUnderManySeedsContractTest(long seed) {
        this.seed = seed;
    }

    static LongStream seeds() {
        return Seeds.stream(20);
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, JITTER);
    }
}
