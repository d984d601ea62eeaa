package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.member.RuntimeFlaw;
import io.quorate.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineSimulationTest {

    @Test
    void allPropertiesHoldInRandomSchedulesOfTheWholeEngine() {
        Simulation simulation = new Simulation(Seeds.first());
        simulation.runEngineSchedules(Seeds.count(60));
        assertThat(simulation.failures()).isEmpty();
    }

    /** Seeds that once revealed a mistake in the engine or in the simulation. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                13,
                39,
                64,
                87,
                100,
                186,
                215,
                230,
                252,
                255,
                280,
                328,
                384,
                389,
                417,
                445,
                569,
                752,
                876,
                957,
                1505,
                12872,
                101334,
                101396,
                101843,
                140201,
                146229,
                276952,
                301469,
                304496,
                7001993,
                494740152844L,
                494740510886L,
                685477921320L,
                685477923894L
            })
    void seedThatOnceFailedPasses(long seed) {
        assertThat(run(seed, new ArrayList<>()).failure()).isNull();
    }

    @Test
    void sameSeedGivesSameTrace() {
        for (long seed = 1; seed <= 5; seed++) {
            List<String> first = new ArrayList<>();
            List<String> second = new ArrayList<>();
            RandomRun.Outcome outcome = run(seed, first);
            assertThat(run(seed, second)).isEqualTo(outcome);
            assertThat(new EngineRun(seed, RuntimeFlaw.NONE).run(Simulation.EVENTS))
                    .as("tracing has no influence")
                    .isEqualTo(outcome);
        }
    }

    private static RandomRun.Outcome run(long seed, List<String> trace) {
        return new EngineRun(seed, RuntimeFlaw.NONE).trace(trace::add).run(Simulation.EVENTS);
    }
}
