package io.quorate.samples.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Compiles the recipes in a module of their own, where only the exported packages of the library are visible. */
final class ModulePathTest {

    private static final Path SAMPLES = Path.of("src/main/java/io/quorate/samples/custom");

    @Test
    void recipesNeedOnlyExportedTypes(@TempDir Path directory) throws Exception {
        assertThat(errors(directory, SAMPLES.resolve("PriorityLock.java"), SAMPLES.resolve("BufferedCounter.java")))
                .isEmpty();
    }

    @Test
    void internalTypeIsNotVisible(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(
                directory.resolve("Intruder.java"),
                "package shop; class Intruder { io.quorate.internal.Printable text; }");

        assertThat(errors(directory, source)).contains("compiler.err.package.not.visible");
    }

    private static String errors(Path directory, Path... sources) throws Exception {
        Path descriptor = Files.writeString(
                directory.resolve("module-info.java"), "module shop { requires io.quorate.recipes; }");
        String modules = String.join(
                File.pathSeparator, location(Quorate.class), location(Logger.class), location(Nullable.class));
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-XDrawDiagnostics",
                "--module-path",
                modules,
                "-d",
                directory.resolve("classes").toString(),
                descriptor.toString()));
        Stream.of(sources).map(Path::toString).forEach(arguments::add);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status =
                ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        return status == 0 ? "" : "status " + status + ": " + output;
    }

    private static String location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }
}
