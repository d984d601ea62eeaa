package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bill of materials has each published artifact, in the version of the project. */
final class BomTest {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(quorate-.*?)</artifactId>");
    private static final Pattern VERSION =
            Pattern.compile("<artifactId>quorate-\\w+</artifactId>\\s*<version>(.*?)</version>");

    @Test
    void everyPublishedArtifactIsListed() {
        String parent = read("pom.xml");
        List<String> modules = all(MODULE, parent)
                .filter(module -> !read(module + "/pom.xml").contains("<unpublished>true"))
                .filter(module -> !module.equals("integrations/bom"))
                // The first artifact is the parent.
                .map(module -> all(ARTIFACT, read(module + "/pom.xml"))
                        .skip(1)
                        .findFirst()
                        .orElseThrow())
                .toList();
        String bom = read("integrations/bom/pom.xml");

        assertThat(all(ARTIFACT, bom).skip(1)).hasSizeGreaterThan(4).containsExactlyInAnyOrderElementsOf(modules);
        assertThat(all(VERSION, bom).findFirst()).isEqualTo(all(VERSION, parent).findFirst());
    }

    private static Stream<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    private static String read(String file) {
        try {
            return Files.readString(ROOT.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
