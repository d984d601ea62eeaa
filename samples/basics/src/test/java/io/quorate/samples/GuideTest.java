package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the pages show real code, that their links lead somewhere, and that each promise has a test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GuideTest {

    /** The code for a framework or for a test is among the tests of its module. */
    private static final List<String> SOURCE_FOLDERS = List.of(
            "samples",
            "integrations",
            "tools",
            "testing/jakarta-ee",
            "testing/junit/src/test",
            "testing/micronaut",
            "testing/quarkus",
            "testing/spring/src/test",
            "testing/system/src/test/java/io/quorate/port");

    private static final Set<String> SHELL_PAGES =
            Set.of("backup.md", "command-line.md", "kubernetes.md", "rollouts.md");
    private static final String LINK_TO_TESTS = "[The tests of these promises]";
    private static final Pattern NO_CODE =
            Pattern.compile("(?s)\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\])*+\"|'\\\\?.'|//[^\n]*|/\\*.*?\\*/");

    private final Page promises = Page.read(Page.ROOT.resolve("testing/promises.md"));

    /** The text of each source file after its package line, with single spaces. */
    private final Map<Path, String> sources = new HashMap<>();

    @BeforeAll
    void readSources() throws IOException {
        for (String folder : SOURCE_FOLDERS) {
            for (Path file : files(Page.ROOT.resolve(folder), ".java")) {
                sources.put(file, folded(Files.readString(file)));
            }
        }
    }

    static Stream<Page> pages() throws IOException {
        List<Path> pages = new ArrayList<>(files(Page.DOCS, ".md"));
        pages.addAll(files(Page.ROOT.resolve("samples"), ".md"));
        pages.add(Page.ROOT.resolve("testing/promises.md"));
        try (Stream<Path> files = Files.list(Page.ROOT)) {
            files.map(file -> Files.isDirectory(file) ? file.resolve("README.md") : file)
                    .filter(file -> file.toString().endsWith(".md") && Files.exists(file))
                    .forEach(pages::add);
        }
        return pages.stream().distinct().sorted().map(Page::read);
    }

    static Stream<Page> guide() throws IOException {
        return files(Page.GUIDE, ".md").stream().map(Page::read);
    }

    static Stream<Page> pagesWithAFirstExample() throws IOException {
        Stream<Path> others = Stream.of("testing.md", "operations.md").map(Page.DOCS::resolve);
        // ZooKeeper's page begins with a URI, which any of the other examples takes as its argument.
        return Stream.concat(guide().filter(page -> !page.path().endsWith("zookeeper.md")), others.map(Page::read));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyJavaBlockIsPartOfASourceFile(Page page) {
        assertThat(page.blocks("java"))
                .filteredOn(block -> !isInASource(folded(block)))
                .as("blocks of %s that no source file contains", page)
                .isEmpty();
    }

    private boolean isInASource(String code) {
        return sources.values().stream().anyMatch(source -> source.contains(code));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void noJavaBlockIsAnOpenFragment(Page page) {
        assertThat(page.blocks("java"))
                .filteredOn(block -> block.startsWith(" ") || !isBalanced(block))
                .as("blocks of %s that are indented or have unbalanced brackets", page)
                .isEmpty();
    }

    private static boolean isBalanced(String code) {
        String brackets = NO_CODE.matcher(code).replaceAll("").replaceAll("[^(){}]", "");
        while (brackets.contains("()") || brackets.contains("{}")) {
            brackets = brackets.replace("()", "").replace("{}", "");
        }
        return brackets.isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pagesWithAFirstExample")
    void pageBeginsWithACompleteExample(Page page) {
        String language = SHELL_PAGES.contains(page.path().getFileName().toString()) ? "sh" : "java";
        List<String> blocks = page.part(page.text().split("\n## ", -1)[0]).blocks(language);
        assertThat(blocks).as("examples above the first section of %s", page).isNotEmpty();
        if (language.equals("java")) {
            assertIsAWholeFile(blocks.get(0));
        }
    }

    private void assertIsAWholeFile(String example) {
        assertThat(example).startsWith("import ").doesNotContain("io.quorate.samples");
        String code = folded(example);
        Path file = sources.entrySet().stream()
                .filter(source -> source.getValue().equals(code))
                .map(Map.Entry::getKey)
                .findAny()
                .orElseThrow(() -> new AssertionError("This is not a whole source file:\n" + example));

        // A class of the same package needs no import. Only the backend may use one: its store stands for the reader's.
        Set<String> words =
                Set.copyOf(List.of(NO_CODE.matcher(example).replaceAll("").split("\\W+", -1)));
        assertThat(words)
                .filteredOn(word -> sources.containsKey(file.resolveSibling(word + ".java")))
                .map(word -> word + ".java")
                .isSubsetOf(file.getFileName().toString(), "MemoryStore.java");
    }

    @Test
    void everyPromiseOfAPageHasARowWithItsTest() throws IOException {
        List<Promise> made = pages().flatMap(page -> promisesOn(page).stream()).toList();
        List<Promise> listed = new ArrayList<>();
        for (String text : promises.text().split("\n(?=## )", -1)) {
            Page section = promises.part(text);
            // The first link of a section leads to its page.
            for (List<String> row : rows(section)) {
                listed.add(new Promise(
                        section.links().get(0).target(), section.anchors().get(0), row.get(0)));
            }
        }

        assertThat(made)
                .isNotEmpty()
                .filteredOn(promise -> !listed.contains(promise))
                .as("promises without a row in promises.md")
                .isEmpty();
    }

    private record Promise(Path page, String section, String text) {}

    /** Returns the items of each list that a link to its tests follows. */
    private static List<Promise> promisesOn(Page page) {
        List<Promise> found = new ArrayList<>();
        String[] paragraphs = page.text().split("\n\n", -1);
        for (int i = 1; i < paragraphs.length; i++) {
            if (paragraphs[i].startsWith(LINK_TO_TESTS)) {
                String section = page.part(paragraphs[i]).links().get(0).anchor();
                for (String item : paragraphs[i - 1].substring("* ".length()).split("\n\\* ", -1)) {
                    found.add(new Promise(page.path(), section, folded(item)));
                }
            }
        }
        return found;
    }

    private static List<List<String>> rows(Page page) {
        return page.text()
                .lines()
                .filter(line -> line.startsWith("| ") && !line.matches("\\| (promise|---) \\|.*"))
                .map(line -> List.of(line.substring("| ".length()).split(" \\|", -1)))
                .toList();
    }

    @Test
    void everyTestedStackLinksItsTest() {
        assertThat(rows(Page.read(Page.GUIDE.resolve("spring-boot.md"))))
                .filteredOn(row -> row.get(1).matches(" \\[?tested.*"))
                .isNotEmpty()
                .allMatch(row -> row.get(1).matches(".*Test\\.(java|kt)\\)"));
    }

    @Test
    void everyRowLinksATestOrABenchmark() {
        assertThat(rows(promises))
                .filteredOn(row -> !row.get(1).matches(".*(\\.java\\)|/benchmarks\\.md#).*"))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyNamedTestExists(Page page) throws IOException {
        for (Page.Link link : page.links()) {
            if (link.label().matches("`\\w+`") && link.target().toString().endsWith(".java")) {
                Pattern declaration = Pattern.compile("(void|<DynamicTest>|class|interface|record|enum) "
                        + link.label().replace("`", "") + "\\b");
                assertThat(declaration.matcher(Files.readString(link.target())).find())
                        .as("%s is declared in %s", link.label(), link.target())
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLinkLeadsToAFileAndAHeading(Page page) {
        assertThat(page.links())
                .filteredOn(link -> !exists(link))
                .as("broken links of %s", page)
                .isEmpty();
    }

    private static boolean exists(Page.Link link) {
        return Files.exists(link.target())
                && (link.anchor().isEmpty()
                        || Page.read(link.target()).anchors().contains(link.anchor()));
    }

    /** Lists the files below a directory, except for those that a build has written or downloaded. */
    static List<Path> files(Path directory, String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                String name = child.getFileName().toString();
                if (Files.isDirectory(child) && !name.matches("\\..*|node_modules|public|target")) {
                    found.addAll(files(child, suffix));
                } else if (name.endsWith(suffix)) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    private static String folded(String text) {
        return text.replaceFirst("^package .*;", "").replaceAll("\\s+", " ").strip();
    }
}
