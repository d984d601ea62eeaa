package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that docs/maintainers/formats.md names all packages, root keys and headings of the published modules. */
final class CompatibilityPageTest {

    private static final Path ROOT = Path.of("../..");

    @Test
    void everyPackageIsClassified() throws IOException {
        assertThat(packagesAfter("## Levels of the API", "## ")).containsExactlyInAnyOrderElementsOf(packagesWith(""));
    }

    @Test
    void packagesCarryTheLevelThatThePageNames() throws IOException {
        assertThat(packagesAfter("**Incubating**", "**"))
                .containsExactlyInAnyOrderElementsOf(packagesWith("^@Incubating\n(?:@.*\n)*"));
        assertThat(packagesAfter("**For authors**", "**"))
                .containsExactlyInAnyOrderElementsOf(packagesWith("^@ForAuthors\n(?:@.*\n)*"));
    }

    @Test
    void modulesHaveTheNamesOnThePage() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path module : publishedModules()) {
            findInSources("(?m)^(?:open )?module (\\S+)", module).forEach(name -> names.add("`" + name + "`"));
            find("<Automatic-Module-Name>(.*)</", Files.readString(module.resolve("pom.xml")))
                    .forEach(name -> names.add("`" + name + "` (automatic)"));
        }
        assertThat(find("(?m)^\\| `quorate-\\S+` \\| (`.*?) \\|", page())).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void everyLibraryChecksItsApi() throws IOException {
        for (Path module : publishedModules()) {
            if (!module.endsWith("tools/cli")) {
                try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                    assertThat(files.anyMatch(file -> file.endsWith("ApiTest.java")))
                            .as("%s needs a test: final class ApiTest extends ApiContract {}", module)
                            .isTrue();
                }
            }
        }
    }

    @Test
    void everyRootKeyAndHeadingIsListed() throws IOException {
        Set<String> expected = new TreeSet<>();
        for (Path module : publishedModules()) {
            if (!module.startsWith(ROOT.resolve("testing"))) {
                expected.addAll(findInSources("(?m)^[^*\n]*Key\\.of\\(\"(/[^\"]+)\"\\)", module));
                expected.addAll(findInSources("\"(quorate [a-z ]+ \\d+)\"", module));
            }
        }
        String page = page();
        assertThat(expected)
                .contains("/locks", "quorate job 1")
                .allMatch(name -> page.contains("`" + name + "`") || page.contains("`" + name + "/"));
    }

    /** Returns the packages that the page names between the lines that begin with two strings. */
    private static List<String> packagesAfter(String start, String end) throws IOException {
        String section = find("(?s)\n" + Pattern.quote(start) + "(.*?)\n" + Pattern.quote(end), page())
                .findFirst()
                .orElseThrow();
        return find("`(io\\.quorate[a-z0-9.]*)`", section).toList();
    }

    /** Returns the packages of the API whose declaration follows a regular expression. */
    private static Set<String> packagesWith(String annotations) throws IOException {
        Set<String> packages = new TreeSet<>();
        for (Path module : publishedModules()) {
            packages.addAll(findInSources("(?m)" + annotations + "^package (.*);", module));
        }
        packages.removeIf(name -> name.contains(".internal") || name.startsWith("io.quorate.cli"));
        return packages;
    }

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("docs/maintainers/formats.md"));
    }

    private static List<Path> publishedModules() throws IOException {
        List<Path> modules = new ArrayList<>();
        for (String name : find("<module>(.*)</module>", Files.readString(ROOT.resolve("pom.xml")))
                .toList()) {
            Path module = ROOT.resolve(name);
            if (Files.isDirectory(module.resolve("src/main/java"))
                    && !Files.readString(module.resolve("pom.xml")).contains("<unpublished>true")) {
                modules.add(module);
            }
        }
        return modules;
    }

    private static List<String> findInSources(String regex, Path module) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                find(regex, Files.readString(file)).forEach(found::add);
            }
        }
        return found;
    }

    private static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }
}
