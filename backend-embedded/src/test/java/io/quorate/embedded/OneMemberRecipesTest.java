package io.quorate.embedded;

import io.quorate.Key;
import io.quorate.embedded.session.Environment;
import io.quorate.lock.testing.LockContract;
import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.recipes.testing.CatalogContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.HandleContract;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import io.quorate.testing.GrowthContract;
import io.quorate.text.testing.ForeignTextContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The contracts of recipes that need no failover, on one member in memory. */
@Full
final class OneMemberRecipesTest {

    @Nested
    final class LockSuite extends LockContract implements OnOneMember {}

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract implements OnOneMember {}

    @Nested
    final class CatalogSuite extends CatalogContract implements OnOneMember {}

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract implements OnOneMember {}

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract implements OnOneMember {}

    @Nested
    final class ForeignTextSuite extends ForeignTextContract implements OnOneMember {}

    @Nested
    final class HandleSuite extends HandleContract implements OnOneMember {}

    @Nested
    final class GrowthSuite extends GrowthContract implements OnOneMember {}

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
            return new EmbeddedFixture(ensemble.start(), Key.of("/test"));
        }

        @Override
        protected Limit newLimit() {
            return limit;
        }
    }
}
