package io.quorate.tiers;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.tiers.Report.Outcome;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sums up a run of all modules, and fails if a test belongs to no tier. After the full tier, it also fails if a test
 * method has not run. Start it in the project's root.
 */
public final class TierAudit {

    private static final int SLOWEST = 30;

    /** The modules whose main code has tests for other modules to inherit. */
    private static final List<String> CONTRACTS = List.of("testing/backend-kit", "testing/recipes", "testing/support");

    private TierAudit() {}

    /** Takes the tier that has run: {@code quick}, {@code gate} or {@code full}. */
    public static void main(String[] args) throws IOException {
        List<Path> compiled = new ArrayList<>();
        List<Report> reports = new ArrayList<>();
        CONTRACTS.forEach(module -> compiled.add(Path.of(module, "target/classes")));
        for (String module : modules()) {
            compiled.add(Path.of(module, "target/test-classes"));
            Path folder = Path.of(module, "target/surefire-reports");
            if (Files.isDirectory(folder)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "TEST-*.xml")) {
                    files.forEach(file -> reports.add(Report.read(module, file)));
                }
            }
        }
        printSkipped(reports);
        printSlowest(reports);

        TestClasses classes = new TestClasses(new ClassFileImporter().importPaths(compiled));
        List<String> faults = Stream.concat(
                        classes.withoutTier(),
                        args[0].equals("full") ? classes.neverRun(reports, kubernetesTests()) : Stream.empty())
                .sorted()
                .toList();
        System.out.println();
        faults.forEach(fault -> System.out.println("FAILED: " + fault));
        long passed = results(reports, Outcome.PASSED).count();
        long failed = results(reports, Outcome.FAILED).count();
        System.out.printf(
                "%d passed, %d failed, %d skipped%n",
                passed, failed, results(reports, Outcome.SKIPPED).count());
        System.exit(faults.isEmpty() && passed > 0 && failed == 0 ? 0 : 1);
    }

    private static List<String> modules() throws IOException {
        return Pattern.compile("<module>(.*?)</module>")
                .matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the classes that the stage {@code kubernetes} runs later. That stage fails if they skip a test. */
    private static List<String> kubernetesTests() throws IOException {
        return Pattern.compile("for class in (.*); do")
                .matcher(Files.readString(Path.of(".ci/kubernetes")))
                .results()
                .flatMap(match -> Stream.of(match.group(1).split(" ")))
                .map(name -> "io.quorate.samples.shop." + name)
                .toList();
    }

    private static void printSkipped(List<Report> reports) {
        System.out.printf("%nSkipped tests, by their reason%n");
        results(reports, Outcome.SKIPPED)
                .collect(Collectors.groupingBy(Report.Result::reason, TreeMap::new, Collectors.counting()))
                .forEach((reason, count) -> System.out.printf("%7d  %s%n", count, reason));
    }

    private static void printSlowest(List<Report> reports) {
        System.out.printf("%nThe %d slowest classes%n", SLOWEST);
        reports.stream()
                .sorted(Comparator.comparingDouble(Report::seconds).reversed())
                .limit(SLOWEST)
                .forEach(report -> System.out.printf(
                        "%5.0f s  %-26s %s%n", report.seconds(), report.module(), report.testClass()));
    }

    private static Stream<Report.Result> results(List<Report> reports, Outcome outcome) {
        return reports.stream()
                .flatMap(report -> report.results().stream())
                .filter(result -> result.outcome() == outcome);
    }
}
