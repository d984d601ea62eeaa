package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the README and the pages of docs: samples contain their code, links lead to a file and a heading, and each
 * promise names an existing test.
 */
final class GuideTest {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Set<String> TESTED_ELSEWHERE = Set.of("linearizability.md", "testing.md", "virtual-time.md");
    private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern TEST_LINK = Pattern.compile("\\[`([a-z]\\w+)`]\\(([^)#:]+\\.java)\\)");

    static List<Path> guide() throws IOException {
        try (Stream<Path> files = Files.list(DOCS.resolve("guide"))) {
            return files.sorted().toList();
        }
    }

    static List<Path> pages() throws IOException {
        return pages(DOCS.resolve("guide"), DOCS, ROOT);
    }

    private static List<Path> pages(Path... directories) throws IOException {
        List<Path> pages = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.list(directory)) {
                files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
            }
        }
        return pages;
    }

    /** Returns the pages whose code comes from the samples. The others have a test beside the code that they show. */
    static List<Path> pagesWithSamples() throws IOException {
        return pages(DOCS.resolve("guide"), DOCS, ROOT).stream()
                .filter(page -> !TESTED_ELSEWHERE.contains(page.getFileName().toString()))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("pagesWithSamples")
    void everyJavaBlockIsPartOfASampleThatATestRuns(Path page) throws IOException {
        String samples = folded(sources());
        assertThat(matches(JAVA_BLOCK, page).map(block -> block.group(1)))
                .allSatisfy(block -> assertThat(samples).contains(folded(block)));
    }

    @ParameterizedTest
    @MethodSource("guide")
    void everyPromiseNamesATestThatIsThere(Path page) throws IOException {
        List<MatchResult> tests = matches(TEST_LINK, page).toList();
        assertThat(tests).hasSizeGreaterThan(3);
        for (MatchResult test : tests) {
            assertThat(Files.readString(page.resolveSibling(test.group(2)))).contains("void " + test.group(1) + "(");
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLinkLeadsToAFileAndAHeading(Path page) throws IOException {
        List<MatchResult> links = matches(LINK, page).toList();
        for (MatchResult link : links) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            assertThat(target).exists();
            if (link.group(2) != null) {
                assertThat(anchors(target)).contains(link.group(2));
            }
        }
    }

    /** Returns the names by which the headings of a page can be linked to. */
    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceAll("^#+ *|[^A-Za-z0-9 -]", "").toLowerCase(Locale.ROOT))
                .map(heading -> heading.replace(' ', '-'))
                .toList();
    }

    private static Stream<MatchResult> matches(Pattern pattern, Path page) throws IOException {
        return pattern.matcher(Files.readString(page)).results();
    }

    private static String sources() throws IOException {
        StringBuilder all = new StringBuilder();
        // The code for a framework is in the tests of its module, so that the samples need no framework. So is that of
        // tests with ZooKeeper clients.
        for (String folder : List.of(
                "samples/first-lock/src/main/java",
                "samples/basics/src/main/java",
                "samples/basics/src/test/java/io/quorate/samples/custom",
                "samples/basics/src/test/java/io/quorate/samples/backend",
                "integrations",
                "samples/shop/src/main/java",
                "backend-remote/src/test/java/io/quorate/remote/port")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    all.append(Files.readString(file));
                }
            }
        }
        return all.toString();
    }

    private static String folded(String code) {
        return code.replaceAll("\\s+", " ").strip();
    }
}
