package io.quorate.embedded;

import io.quorate.Key;
import io.quorate.embedded.session.Environment;
import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.spi.testing.BackendFixture;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of refusals on one member whose small heap gives it 2 MiB of entries, 128 sessions and 4,096 watches.
 */
@ParameterizedClass
@EnumSource(FilledLimit.class)
final class SmallHeapRefusalContractTest extends RefusalContract {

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

    SmallHeapRefusalContractTest(FilledLimit limit) {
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
