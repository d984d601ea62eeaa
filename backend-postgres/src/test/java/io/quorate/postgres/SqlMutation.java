package io.quorate.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs tests against each mutant of the schema. {@code .ci/mutate-sql} starts it, and describes the arguments. */
final class SqlMutation {

    private static final Path RECORD = Path.of("backend-postgres/target/sql-mutants.txt");
    private static final Path ROUTINES = Path.of("backend-postgres/src/main/resources/db/quorate/routines");
    private static final Pattern ROUTINE =
            Pattern.compile("(?ms)^(create or replace \\w+ quorate\\.(\\w+)[( ])(?:as\n.*?;$|.*?\\$\\$;$)");

    private final String original = Schema.script();
    private final List<MatchResult> routines =
            ROUTINE.matcher(original).results().toList();
    private final Launcher launcher = LauncherFactory.create();
    private final Set<MethodSource> passWithOriginal = new HashSet<>();
    private final Path overlay;

    /** The test that has killed last comes first. */
    private final List<MethodSource> tests = new ArrayList<>();

    private SqlMutation(Path overlay) {
        this.overlay = overlay;
        TestPlan plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectPackage(getClass().getPackageName()))
                .build());
        plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .forEach(source -> {
                    // That test notices each change, whatever it does.
                    if (source instanceof MethodSource test && test.getJavaClass() != SchemaVersionTest.class) {
                        tests.add(test);
                    }
                });
    }

    public static void main(String[] args) throws IOException {
        Path overlay = Path.of(args[0] + Schema.SCRIPT);
        Files.createDirectories(overlay.getParent());
        new SqlMutation(overlay).run(Pattern.compile(args[1]), args[2]);
        // A failed test may have left a thread behind.
        System.exit(0);
    }

    private void run(Pattern selected, String testNames) throws IOException {
        Map<String, String> recorded = new HashMap<>();
        if (Files.exists(RECORD)) {
            Files.readAllLines(RECORD).stream()
                    .map(line -> line.split("\t", -1))
                    .forEach(fields -> recorded.put(fields[0], fields[1]));
        }
        Map<String, Integer> namesakes = new HashMap<>();
        Map<String, Integer> totals = new TreeMap<>();
        for (SqlMutants.Mutant mutant : SqlMutants.of(original)) {
            String change = placeOf(mutant) + ": "
                    + original.substring(mutant.start(), mutant.end()).replaceAll("\\s+", " ") + " => "
                    + mutant.replacement();
            String name = change + " #" + namesakes.merge(change, 1, Integer::sum);
            if (!selected.matcher(name).find()) {
                continue;
            }
            String verdict = recorded.get(name);
            if (verdict == null) {
                String ownTests = "(?i)^" + name.substring(0, name.indexOf(' ')) + "SqlTest";
                verdict = judge(mutant.applyTo(original), Pattern.compile(testNames.isEmpty() ? ownTests : testNames));
                // Throws if the server has stopped, as after Ctrl-C. The verdict then says nothing.
                SqlTest.other("rollback");
                if (verdict.equals("survived")) {
                    System.out.println(name);
                } else {
                    Files.writeString(
                            RECORD, name + "\t" + verdict + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }
            }
            totals.merge(verdict.split(" ", -1)[0], 1, Integer::sum);
        }
        System.out.println(totals);
    }

    /** Returns the file and the routine of a mutant. */
    private String placeOf(SqlMutants.Mutant mutant) throws IOException {
        for (MatchResult routine : routines) {
            if (routine.start() <= mutant.start() && mutant.start() < routine.end()) {
                try (Stream<Path> files = Files.list(ROUTINES)) {
                    for (Path file : files.toList()) {
                        if (Files.readString(file).contains(routine.group(1))) {
                            return file.getFileName().toString().replace(".sql", " ") + routine.group(2);
                        }
                    }
                }
            }
        }
        return "install script";
    }

    private String judge(String script, Pattern testNames) throws IOException {
        Files.writeString(overlay, script);
        try {
            SqlTest.DATABASE.reset();
        } catch (SQLException | IllegalStateException e) {
            return "invalid " + summaryOf(e);
        }
        for (MethodSource test : List.copyOf(tests)) {
            String name = test.getJavaClass().getSimpleName() + "#" + test.getMethodName();
            Optional<String> failure = testNames.matcher(name).find() ? failureOf(test) : Optional.empty();
            if (failure.isEmpty()) {
                continue;
            }
            // The server analyzes a statement of a routine only when it first runs.
            if (failure.get().matches(".*(SQLSTATE 42(601|702|804)|operator does not exist).*")) {
                return "invalid " + failure.get();
            }
            tests.remove(test);
            Files.writeString(overlay, original);
            if (passWithOriginal.contains(test) || failureOf(test).isEmpty()) {
                passWithOriginal.add(test);
                tests.add(0, test);
                return "killed by " + name + " " + failure.get();
            }
            System.out.println("Ignoring " + name + ", which also fails without a mutant");
            Files.writeString(overlay, script);
        }
        return "survived";
    }

    private Optional<String> failureOf(MethodSource test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectMethod(test.getJavaClass(), test.getJavaMethod()))
                        .configurationParameter("junit.jupiter.execution.timeout.default", "1m")
                        .build(),
                listener);
        return listener.getSummary().getFailures().stream()
                .findFirst()
                .map(failure -> summaryOf(failure.getException()));
    }

    private static String summaryOf(Throwable failure) {
        return SqlFailures.describe(failure).replaceAll("\\s+", " ");
    }
}
