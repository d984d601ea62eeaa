package io.quorate.embedded;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Gate;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The contract of backends on several members, in memory and on disk. */
final class QuorumBackendTest {

    @Nested
    final class ThreeMembers extends BackendContract implements OnThreeMembers {}

    /** The contract of backends on five durable members. */
    @Nested
    @Gate
    final class FiveDurableMembers extends BackendContract {

        @TempDir
        private static Path directory = Path.of("set by JUnit");

        @RegisterExtension
        static final SharedEnsemble ENSEMBLE = new SharedEnsemble(
                () -> EnsembleOptions.builder(5).directory(directory).build());

        @Override
        public BackendFixture newFixture() {
            return ENSEMBLE.newFixture();
        }
    }
}
