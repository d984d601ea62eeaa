package io.quorate.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Measures Quorate and its peers, and writes the figures into the page.
 *
 * <p>Arguments are names of rows and of subjects; without them all are measured and the page is written.
 * {@code --rounds=N}, {@code --warm-up=PERCENT} and {@code --seconds=N} change how long it takes.
 *
 * <p>The speed of a shared machine changes from minute to minute. So the subjects of a group all start and warm up
 * first, and then take short turns. While one runs a load, the others are idle.
 */
public final class Benchmarks {

    private static final Path PAGE = Path.of("docs", "benchmarks.md");
    private static final Path CHART = Path.of("docs", "images", "benchmarks.svg");

    /**
     * How often the warm-up passes through all loads, so that the compiler has seen each of them before it finishes.
     */
    private static final int WARM_UP_PASSES = 3;

    private static final int MAX_FRESH_ROUNDS = 3;

    private final Results results = new Results();
    private final List<String> names = new ArrayList<>();
    private int rounds = 5;
    private double warmUp = 1;
    private double seconds = 2;

    private Benchmarks(String... args) {
        for (String arg : args) {
            double value = arg.startsWith("--") ? Double.parseDouble(arg.substring(arg.indexOf('=') + 1)) : 0;
            if (arg.startsWith("--rounds=")) {
                rounds = (int) value;
            } else if (arg.startsWith("--warm-up=")) {
                warmUp = value / 100;
            } else if (arg.startsWith("--seconds=")) {
                seconds = value;
            } else {
                names.add(arg);
            }
        }
        List<String> rows = Arrays.stream(Row.values()).map(Row::id).toList();
        List<String> subjects = Arrays.stream(Subject.values()).map(Subject::id).toList();
        for (String name : names) {
            if (!rows.contains(name) && !subjects.contains(name)) {
                throw new IllegalArgumentException(
                        "no such row or system: " + name + ". Rows: " + rows + "; systems: " + subjects);
            }
        }
    }

    /** Measures, prints, and writes the page. Ends with status 1 if a figure is missing. */
    public static void main(String[] args) throws Exception {
        Benchmarks benchmarks = new Benchmarks(args);
        benchmarks.run(String.join(" ", args));
        System.exit(benchmarks.results.failures().isEmpty() ? 0 : 1);
    }

    private void run(String arguments) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (Set<Subject> group : Subject.groups()) {
            measureWarm(group);
        }
        for (int round = 1; round <= Math.min(rounds, MAX_FRESH_ROUNDS); round++) {
            for (Subject subject : Subject.values()) {
                measureFresh(subject, round);
            }
        }
        Processes.deleteFiles();
        List<String> lines = new ArrayList<>(List.of(heading(arguments, begin)));
        lines.addAll(new Report(results).tables());
        lines.forEach(System.out::println);
        if (names.isEmpty()) {
            new Page(PAGE).replace("figures", lines);
            Files.write(CHART, Chart.of(results));
        }
    }

    private static String heading(String arguments, long begin) {
        return String.format(
                Locale.ROOT,
                "`%s` at commit %s on %s, in %d minutes. Java %s, %d processors, %s.",
                (".ci/bench " + arguments).strip(),
                System.getProperty("bench.commit"),
                LocalDate.now(ZoneOffset.UTC),
                TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - begin),
                System.getProperty("java.version"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"));
    }

    private void measureFresh(Subject subject, int round) throws IOException, InterruptedException {
        List<Row> rows = wanted(subject, true);
        if (!rows.isEmpty()) {
            Processes.deleteFiles();
            try (WorkerProcess worker = start(subject, rows)) {
                rows.forEach(row -> measure(worker, row, round));
                worker.finish();
            }
        }
    }

    private void measureWarm(Set<Subject> group) throws IOException, InterruptedException {
        Processes.deleteFiles();
        List<WorkerProcess> workers = new ArrayList<>();
        try {
            for (Subject subject : group) {
                List<Row> rows = wanted(subject, false);
                if (!rows.isEmpty()) {
                    WorkerProcess worker = start(subject, rows);
                    workers.add(worker);
                    warmUp(worker, subject.warmUpSeconds() * warmUp);
                }
            }
            for (Row row : Row.values()) {
                takeTurns(workers, row);
            }
            for (WorkerProcess worker : workers) {
                worker.finish();
            }
        } finally {
            workers.forEach(WorkerProcess::close);
        }
    }

    /** Measures all rounds of a peer's row, and of the rows that are compared with it. */
    private void takeTurns(List<WorkerProcess> workers, Row ofPeer) throws InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (WorkerProcess worker : workers) {
                for (Row row : worker.rows) {
                    if (row.ofPeer() == ofPeer) {
                        Processes.awaitIdle();
                        measure(worker, row, round);
                    }
                }
            }
        }
    }

    private WorkerProcess start(Subject subject, List<Row> rows) throws IOException {
        return new WorkerProcess(subject, rows, reason -> results.addFailure(subject, reason));
    }

    private static void warmUp(WorkerProcess worker, double seconds) {
        System.out.printf(Locale.ROOT, "warming up %s for %.0f s%n", worker.subject.id(), seconds);
        List<Row> rows = worker.rows.stream()
                .filter(row -> !row.opensWatchers())
                .map(Row::ofWarmUp)
                .distinct()
                .toList();
        for (int pass = 0; pass < WARM_UP_PASSES; pass++) {
            for (Row row : rows) {
                worker.measure(row, seconds / WARM_UP_PASSES / rows.size());
            }
        }
    }

    private void measure(WorkerProcess worker, Row row, int round) {
        worker.measure(row, seconds).ifPresent(figure -> {
            results.add(worker.subject, row, figure);
            String cpu = Results.format(figure.cpuMicros());
            System.out.printf(
                    "round %d, %s, %s: %s %s%s%n",
                    round,
                    row.id(),
                    worker.subject.id(),
                    Results.format(figure.value()),
                    row.unit(),
                    cpu.isEmpty() ? "" : ", " + cpu + " microseconds of CPU time each");
        });
    }

    private List<Row> wanted(Subject subject, boolean inFreshJvm) {
        return Section.rowsOf(subject)
                .filter(row -> row.needsFreshJvm() == inFreshJvm && isWanted(subject, row))
                .toList();
    }

    /** Without a name of a row, all rows are wanted; without one of a subject, all subjects. */
    private boolean isWanted(Subject subject, Row row) {
        boolean anyRow = Arrays.stream(Row.values()).noneMatch(each -> names.contains(each.id()));
        boolean anySubject = Arrays.stream(Subject.values()).noneMatch(each -> names.contains(each.id()));
        return (anyRow || names.contains(row.id())) && (anySubject || names.contains(subject.id()));
    }
}
