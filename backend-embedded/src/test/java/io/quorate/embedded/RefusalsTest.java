package io.quorate.embedded;

import io.quorate.embedded.internal.session.Environment;
import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The recipes at the limits of one member in memory. */
@Full
final class RefusalsTest {

    /** The contract of refusals for a session that has all its 10,000 watches, while other sessions have room. */
    @Nested
    final class RefusalSuite extends RefusalContract implements OnOneMember {

        @Override
        protected Limit newLimit() {
            return FilledLimit.WATCHES;
        }
    }

    /**
     * The contract of refusals on one member whose small heap gives it 2 MiB of entries, 128 sessions and 4,096
     * watches.
     */
    @ParameterizedClass
    @EnumSource(FilledLimit.class)
    @Nested
    final class SmallHeapRefusalSuite extends RefusalContract {

        private final FilledLimit limit;

        private final EmbeddedEnsemble ensemble =
                EmbeddedEnsemble.of(EnsembleOptions.builder(1).build(), (plain, controls) -> new Environment() {
                    @Override
                    public long heapBytes(int member) {
                        return 16L << 20;
                    }
                });

        @RegisterExtension
        final AfterEachCallback closing = context -> ensemble.close();

        SmallHeapRefusalSuite(FilledLimit limit) {
            this.limit = limit;
        }

        @Override
        public BackendFixture newFixture() {
            return new EmbeddedFixture(ensemble.start());
        }

        @Override
        protected Limit newLimit() {
            return limit;
        }
    }
}
