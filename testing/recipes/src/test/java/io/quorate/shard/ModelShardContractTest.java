package io.quorate.shard;

import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import io.quorate.testing.OnModel;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The contracts of shards on the model backend. */
@Gate
final class ModelShardContractTest {

    @Nested
    final class ShardSuite extends ShardContract implements OnModel {}

    @Nested
    @ParameterizedClass
    @ValueSource(longs = {4, 7})
    final class ShardDeploymentSuite extends ShardDeploymentContract {

        private final long seed;

        ShardDeploymentSuite(long seed) {
            this.seed = seed;
        }

        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
        }
    }

    @Nested
    @ParameterizedClass
    @ValueSource(longs = {4, 7})
    final class ShardFailureSuite extends ShardFailureContract {

        private final long seed;

        ShardFailureSuite(long seed) {
            this.seed = seed;
        }

        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
        }
    }
}
