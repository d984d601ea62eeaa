package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import io.quorate.support.Full;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scenario scripts must detect the mutants that their README names. */
@Full
class ScenarioMutantsTest {

    /** Replays scripts on one mutant. */
    private interface Engine {
        @Nullable
        Object replay(List<String> script) throws ReflectiveOperationException;
    }

    static List<String> mutants() throws IOException {
        return ScenarioTest.rows().stream()
                .flatMap(row -> row.mistakes().stream())
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void eachRowDetectsItsMutant(String mutant) throws Exception {
        Engine engine = engineWith(mutant);
        for (ScenarioTest.Row row : ScenarioTest.rows()) {
            if (row.mistakes().contains(mutant)) {
                boolean detected = false;
                for (String script : row.scripts()) {
                    detected |= detects(Files.readAllLines(ScenarioTest.SCRIPTS.resolve(script + ".txt")), engine);
                }
                assertThat(detected).as("%s detects %s", row.scripts(), mutant).isTrue();
            }
        }
    }

    @Test
    void scriptsDetectNothingWithoutAMutant() throws Exception {
        Engine engine = engineOn(MutatedClasses.unchanged());
        for (Path script : ScenarioTest.scripts().toList()) {
            assertThat(detects(Files.readAllLines(script), engine))
                    .as("%s", script)
                    .isFalse();
        }
    }

    private static Engine engineWith(String mutant) throws IOException {
        String name = mutant.substring(mutant.indexOf('.') + 1);
        List<Mutation> mutations;
        if (mutant.startsWith("zab.")) {
            mutations = ProtocolBug.valueOf(name).mutations;
        } else if (mutant.startsWith("source.")) {
            mutations = SourceBug.valueOf(name).mutations;
        } else {
            EnvironmentMutant environment = EnvironmentMutant.of(mutant);
            return script -> ScenarioScript.replay(script, environment);
        }
        return engineOn(MutatedClasses.with(mutations, Quorate.class, EmbeddedEnsemble.class));
    }

    private static Engine engineOn(MutatedClasses classes) {
        return script -> classes.call(ScenarioScript.class, "replay", script);
    }

    private static boolean detects(List<String> script, Engine engine) throws ReflectiveOperationException {
        try {
            return !script.equals(engine.replay(script));
        } catch (IllegalStateException | IllegalArgumentException | IndexOutOfBoundsException e) {
            // The mutant aborts the script.
            return true;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof LinkageError error) {
                throw error;
            }
            return true;
        }
    }
}
