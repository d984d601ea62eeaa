package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the scenario scripts. {@link ScenarioScript#main} rewrites them. */
class ScenarioTest {

    static final Path SCRIPTS = Path.of("src/test/resources/zab");
    private static final Pattern ROW = Pattern.compile("\\| (\\d+|–) \\| .* \\| (.*) \\| (.*) \\|");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    static Stream<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void scenarioHasTheExpectedOutput(Path script) throws IOException {
        List<String> written = Files.readAllLines(script);
        assertThat(ScenarioScript.replay(written)).isEqualTo(written);
        assertThat(written).noneMatch(line -> line.startsWith("VIOLATED") || line.startsWith("FAILED"));
    }

    /** A row of the README: a known bug, its scripts, and the mistakes that they must detect. */
    record Row(int number, List<String> scripts, List<String> mistakes) {}

    static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String line : Files.readAllLines(SCRIPTS.resolve("README.md"))) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                rows.add(new Row(
                        row.group(1).equals("–") ? 0 : Integer.parseInt(row.group(1)),
                        names(row.group(2)),
                        names(row.group(3))));
            }
        }
        return rows;
    }

    private static List<String> names(String cell) {
        return NAME.matcher(cell).results().map(match -> match.group(1)).toList();
    }

    @Test
    void everyKnownBugHasAScriptOrAnExplanation() throws IOException {
        Set<Integer> numbers = new TreeSet<>();
        Set<String> named = new TreeSet<>();
        for (Row row : rows()) {
            numbers.add(row.number());
            named.addAll(row.scripts());
        }
        assertThat(numbers)
                .containsExactlyElementsOf(IntStream.rangeClosed(0, 40).boxed().toList());
        List<String> files = scripts()
                .map(script -> script.getFileName().toString().replace(".txt", ""))
                .toList();
        assertThat(named).as("scripts in the README").isEqualTo(new TreeSet<>(files));
    }
}
