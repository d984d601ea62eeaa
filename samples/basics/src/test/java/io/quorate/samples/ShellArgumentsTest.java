package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that PowerShell passes on the options that pages, comments and messages tell a user to type. */
final class ShellArgumentsTest {

    /**
     * PowerShell reads a word with one leading dash as the name of a parameter, up to the first colon or quote. It
     * splits that name at a dot, and refuses a comma in it. A message may also append a name to {@code -D}.
     */
    private static final Pattern SPLIT =
            Pattern.compile("(?m)(?<=^|[ `(\\[])-[A-Za-z][\\w=/*#+-]*[.,][\\w*][^\\s`]*| -D(\" \\+|%s)");

    /** PowerShell does not continue a line after a backslash. */
    private static final Pattern CONTINUED = Pattern.compile("(?m)^ *mvn .*\\\\$");

    @Test
    void everyOptionThatPowerShellWouldSplitIsQuoted() throws IOException {
        List<Path> files = new ArrayList<>(GuideTest.files(Page.ROOT, ".md"));
        files.addAll(GuideTest.files(Page.ROOT, ".java"));
        files.addAll(GuideTest.files(Page.ROOT, "api.txt"));
        files.removeIf(file -> file.endsWith("ShellArgumentsTest.java"));
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            Files.readAllLines(file).stream()
                    .filter(line -> line.indexOf('-') >= 0 && addressesAReader(file, line))
                    .flatMap(line -> SPLIT.matcher(line).results())
                    .forEach(option -> found.add(Page.ROOT.relativize(file) + ": " + option.group()));
        }

        assertThat(files).contains(Page.ROOT.resolve("README.md"));
        assertThat(found).as("options that need quotes, as in \"-Da.b=c\"").isEmpty();
    }

    /** In Java, that holds for comments, and for strings outside of tests. */
    private static boolean addressesAReader(Path file, String line) {
        String name = file.toString().replace('\\', '/');
        return !name.endsWith(".java")
                || line.stripLeading().matches("[/*].*")
                || (name.contains("/src/main/") && line.contains("\""));
    }

    @Test
    void everyMavenCommandIsOneLine() throws IOException {
        assertThat(GuideTest.pages())
                .filteredOn(page -> CONTINUED.matcher(page.text()).find())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvn -Da.b", "`-Da=b.c`", "[-Da.b=c]", "-Dtest=A,B", "mvn -Da.b='c'", "pass -D\" + name"})
    void optionThatPowerShellSplitsIsFound(String text) {
        assertThat(text).containsPattern(SPLIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvn \"-Da.b\"", "-Da='b.c'", "-XX:A=b.c", "--a.b=c", "-pl a,b", "Add -Da. Then"})
    void optionThatPowerShellKeepsIsNotFound(String text) {
        assertThat(text).doesNotContainPattern(SPLIT);
    }
}
