package io.quorate.samples.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Copies the tutorial's one-file test as a reader does, and runs it before and after the fix that the page shows. */
class TutorialTest {

    @Test
    void mistakeGivesTheQuotedReport(@TempDir Path directory) throws Exception {
        String fault = quoted("FAULT");

        assertThat(failures(block("java"), directory))
                .anySatisfy(failure -> assertThat(report(failure))
                        .containsSubsequence("duplicates in [1, 1] ==> expected: <2> but was: <1>", "  " + fault));
    }

    @Test
    void fixPassesEachRun(@TempDir Path directory) throws Exception {
        String fix = quoted("Commit.builder().guard");

        assertThat(failures(block("java").replace("Commit.builder();", fix + ";"), directory))
                .isEmpty();
    }

    private static String section() throws IOException {
        String page = Files.readString(Path.of("../../docs/tutorials/test-with-faults.md"));
        return page.split("## A complete example in one file", -1)[1];
    }

    private static String quoted(String beginning) throws IOException {
        return Stream.of(section().split("`", -1))
                .filter(part -> part.startsWith(beginning))
                .findFirst()
                .orElseThrow();
    }

    private static String block(String language) throws IOException {
        return section().split("```" + language + "\\R", -1)[1].split("```", -1)[0];
    }

    private static List<String> report(Throwable failure) {
        return Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                .flatMap(part -> String.valueOf(part.getMessage()).lines())
                .toList();
    }

    private static List<Throwable> failures(String code, Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("InvoiceTest.java"), code);
        String classPath = System.getProperty("java.class.path");
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();

        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, TutorialTest.class.getClassLoader())) {
            var request =
                    LauncherDiscoveryRequestBuilder.request().selectors(selectClass(loader.loadClass("InvoiceTest")));
            LauncherFactory.create().execute(request.build(), listener);
        }
        assertThat(listener.getSummary().getTestsSucceededCount()).isPositive();
        return listener.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }
}
