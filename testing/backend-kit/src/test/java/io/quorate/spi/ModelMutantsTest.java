package io.quorate.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.FirstFailure;
import io.quorate.mutation.testing.Mutants;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelBackend;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Shows that the backend contract can fail: it must detect every {@link ModelMutant}. */
@Gate
class ModelMutantsTest {

    /** The contract on the model of this class's loader. Nested, so that no build runs it as a test of its own. */
    static class ContractOnTheModel extends BackendContract {
        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(15));
        }
    }

    private static @Nullable String firstFailureWith(List<Mutation> mutations) throws Exception {
        MutatedClasses classes = MutatedClasses.with(mutations, Session.class, ModelBackend.class);
        return FirstFailure.in(classes.loadClass(ContractOnTheModel.class.getName()));
    }

    @Test
    void contractDetectsEveryMutant() throws Exception {
        Mutants mutants = new Mutants();
        for (ModelMutant mutant : Mutants.ofThisRun(List.of(ModelMutant.values()), ModelMutant::mutations)) {
            mutants.report(mutant.name(), firstFailureWith(mutant.mutations()));
        }
        assertThat(mutants.missed()).isEmpty();
    }

    /** Otherwise a failure that comes from reloading the classes would count as a detection. */
    @Test
    void contractPassesOnAReloadedModelWithoutChanges() throws Exception {
        List<Mutation> noChange =
                Mutation.in(ModelMutant.SOURCES, "ModelService.java", "running = false;", "running = false;");

        assertThat(firstFailureWith(noChange)).isNull();
    }
}
