package io.quorate.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.FailedTests;
import io.quorate.mutation.testing.PlantedMistakes;
import io.quorate.mutation.testing.UntilNoticed;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelBackend.Bug;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Thorough;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A check that cannot fail proves nothing: the contract suite must notice every bug that is planted in the model. */
@Thorough
class PlantedBugsTest {

    static List<Bug> bugs() {
        return PlantedMistakes.ofThisRun(List.of(Bug.values()));
    }

    /** The contract on a model with one bug. Nested, so that no build runs it as a test of its own. */
    @ParameterizedClass(name = "{0}")
    @MethodSource("io.quorate.spi.PlantedBugsTest#bugs")
    @ExtendWith(UntilNoticed.class)
    static class ContractOfAModelWithABug extends BackendContract {

        private final Bug bug;

        ContractOfAModelWithABug(Bug bug) {
            this.bug = bug;
        }

        @Override
        public BackendFixture newFixture() {
            return new ModelFixture(1, Duration.ofMillis(15), bug);
        }
    }

    @Test
    void everyPlantedBugIsCaught() {
        FailedTests failed = FailedTests.of(ContractOfAModelWithABug.class);
        Set<Bug> missed = EnumSet.copyOf(bugs());
        missed.removeIf(bug -> failed.include(bug.name()));
        assertThat(missed).isEmpty();
    }
}
