package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Lists the symbols that the compiled classes of the backend refer to. */
final class ConstantPools {

    private static final Path CLASSES = Path.of("target", "classes");
    private static final Pattern SYMBOL = Pattern.compile("#\\d+ = (?:Class|\\w+ref|InvokeDynamic) .*// +(\\S+)");

    private ConstantPools() {}

    /**
     * Returns the classes, the members as {@code owner.name:descriptor}, and the lambdas, by the name of each class.
     */
    static Map<String, List<String>> symbols() throws IOException {
        ToolProvider javap = ToolProvider.findFirst("javap").orElseThrow();
        Map<String, List<String>> symbols = new TreeMap<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                StringWriter text = new StringWriter();
                PrintWriter out = new PrintWriter(text);
                assertThat(javap.run(out, out, "-v", file.toString())).isZero();
                symbols.put(
                        CLASSES.relativize(file)
                                .toString()
                                .replace(".class", "")
                                .replace(File.separatorChar, '.'),
                        SYMBOL.matcher(text.toString())
                                .results()
                                .map(match -> match.group(1).replace("\"", ""))
                                .toList());
            }
        }
        return symbols;
    }
}
