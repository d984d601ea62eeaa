package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Counts the lines of the shop that are there for Quorate: those that name one of its types or a variable with such a
 * type, and those that declare a bean. Imports do not count.
 */
final class GlueTest {

    private static final Path SOURCES = Path.of("src/main/java/io/quorate/samples/shop");
    private static final Pattern IMPORT = Pattern.compile("import io\\.quorate\\.[\\w.]*?(\\w+);");

    @Test
    void lockJobAndConfigurationTakeAtMostFiveLines() throws IOException {
        int lines = 0;
        for (String file : List.of("ShopApplication.java", "Checkout.java", "Prices.java")) {
            lines += glue(Files.readAllLines(SOURCES.resolve(file)));
        }
        assertThat(lines).isBetween(3, 5);
    }

    private static int glue(List<String> source) {
        Set<String> words = new HashSet<>();
        source.forEach(line -> IMPORT.matcher(line).results().forEach(found -> words.add(found.group(1))));
        if (words.isEmpty()) {
            return (int) source.stream().filter(line -> line.contains("@Bean")).count();
        }
        Pattern variable = Pattern.compile("\\b(?:" + String.join("|", words) + ")(?:<\\w+>)? (\\w+)\\b");
        source.forEach(line -> variable.matcher(line).results().forEach(found -> words.add(found.group(1))));
        Pattern any = Pattern.compile("@Bean|\\b(?:" + String.join("|", words) + ")\\b");
        return (int) source.stream()
                .filter(line -> !line.matches("(import|package) .*")
                        && any.matcher(line).find())
                .count();
    }
}
