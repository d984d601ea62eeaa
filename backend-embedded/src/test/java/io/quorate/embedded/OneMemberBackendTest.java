package io.quorate.embedded;

import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The contract of backends on one member, in memory and on disk. */
@Full
final class OneMemberBackendTest {

    @Nested
    final class OneMember extends BackendContract implements OnOneMember {}

    /** The contract of backends on one durable member. */
    @Nested
    final class OneDurableMember extends BackendContract {

        @TempDir
        private static Path directory = Path.of("set by JUnit");

        @RegisterExtension
        static final SharedEnsemble ENSEMBLE = new SharedEnsemble(
                () -> EnsembleOptions.builder(1).directory(directory).build());

        @Override
        public BackendFixture newFixture() {
            return ENSEMBLE.newFixture();
        }
    }
}
