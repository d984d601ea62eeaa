package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Lists the symbols that the compiled classes of the backend refer to. */
final class ConstantPools {

    private static final Path CLASSES = Path.of("target", "classes");
    private static final Pattern SYMBOL = Pattern.compile("#\\d+ = (?:Class|\\w+ref|InvokeDynamic) .*// +(\\S+)");

    private static final Pattern THIS_CLASS = Pattern.compile("this_class: .*// \"?([^\\s\"]+)");

    private ConstantPools() {}

    /**
     * Returns the classes, the members as {@code owner.name:descriptor}, and the lambdas, by the name of each class.
     */
    static Map<String, List<String>> symbols() throws IOException {
        ToolProvider javap = ToolProvider.findFirst("javap").orElseThrow();
        List<String> arguments = new ArrayList<>(List.of("-v"));
        try (Stream<Path> files = Files.walk(CLASSES)) {
            files.map(Path::toString).filter(file -> file.endsWith(".class")).forEach(arguments::add);
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        // One run reads all classes, because each run opens the whole class path.
        assertThat(javap.run(out, out, arguments.toArray(String[]::new))).isZero();
        Map<String, List<String>> symbols = new TreeMap<>();
        for (String listing : text.toString().split("(?m)^Classfile ", -1)) {
            Matcher name = THIS_CLASS.matcher(listing);
            if (name.find()) {
                symbols.put(
                        name.group(1).replace('/', '.'),
                        SYMBOL.matcher(listing)
                                .results()
                                .map(match -> match.group(1).replace("\"", ""))
                                .toList());
            }
        }
        assertThat(symbols).hasSize(arguments.size() - 1);
        return symbols;
    }
}
