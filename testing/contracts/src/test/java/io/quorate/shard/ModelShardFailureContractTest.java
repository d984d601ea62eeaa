package io.quorate.shard;

import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract on the model backend, each test in several worlds whose random delays differ. */
@ParameterizedClass
@ValueSource(longs = {4, 7})
final class ModelShardFailureContractTest extends ShardFailureContract {

    private final long seed;

    ModelShardFailureContractTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }
}
