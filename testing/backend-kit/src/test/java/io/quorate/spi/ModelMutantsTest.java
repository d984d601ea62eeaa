package io.quorate.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.FirstFailure;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelBackend;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Full;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the backend contract can fail: it must detect every {@link ModelMutant}. */
@Full
class ModelMutantsTest {

    /** The contract on the model of this class's loader. Nested, so that no build runs it as a test of its own. */
    static class ContractOnTheModel extends BackendContract {
        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(15));
        }
    }

    private static @Nullable AssertionError firstFailure(MutatedClasses classes) throws ClassNotFoundException {
        return FirstFailure.in(classes.loadClass(ContractOnTheModel.class.getName()));
    }

    @ParameterizedTest
    @EnumSource
    void contractDetectsTheMutant(ModelMutant mutant) throws Exception {
        MutatedClasses classes = MutatedClasses.with(mutant.mutations(), Session.class, ModelBackend.class);

        assertThat(firstFailure(classes)).as("the failure of %s", mutant).isNotNull();
    }

    /** Otherwise a failure that comes from reloading the classes would count as a detection. */
    @Test
    void contractPassesOnAReloadedModelWithoutChanges() throws Exception {
        assertThat(firstFailure(MutatedClasses.unchanged())).isNull();
    }
}
