package io.quorate.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Measures Quorate and its peers, and writes the figures into the page.
 *
 * <p>Arguments are names of rows and of subjects; without them all are measured and the page is written.
 * {@code --rounds=N}, {@code --warm-up=PERCENT} and {@code --seconds=N} change how long it takes. {@code short}
 * measures only the first table of the page, in one round.
 *
 * <p>The speed of a shared machine changes from minute to minute. So the subjects of a section all start and warm up
 * first, and then take short turns. While one runs a load, the others are idle.
 */
public final class Benchmarks {

    private static final String SHORT = "short";
    private static final Path PAGE = Path.of("docs", "maintainers", "benchmarks.md");
    private static final Path CHART = Path.of("docs", "maintainers", "benchmarks.svg");

    /**
     * How often the warm-up passes through all loads, so that the compiler has seen each of them before it finishes.
     */
    private static final int WARM_UP_PASSES = 4;

    private static final int FLOOR_WARM_UP_SECONDS = 20;

    /**
     * How many times as long the rows of growth run. In a short round, a member with a large state would finish its
     * snapshots during the pause that follows.
     */
    private static final int GROWTH_FACTOR = 6;

    private final Results results = new Results();
    private final List<String> names = new ArrayList<>();
    private final boolean isShort;
    private int rounds;
    private double warmUp = 1;
    private double seconds = 2;

    private Benchmarks(String... args) {
        isShort = List.of(args).contains(SHORT)
                || Section.EVERYDAY.rows().stream().map(Row::id).anyMatch(List.of(args)::contains);
        rounds = isShort ? 1 : 5;
        for (String arg : args) {
            double value = arg.startsWith("--") ? Double.parseDouble(arg.substring(arg.indexOf('=') + 1)) : 0;
            if (arg.startsWith("--rounds=")) {
                rounds = (int) value;
            } else if (arg.startsWith("--warm-up=")) {
                warmUp = value / 100;
            } else if (arg.startsWith("--seconds=")) {
                seconds = value;
            } else if (!arg.equals(SHORT)) {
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

    /** Measures, prints, and writes the page. */
    public static void main(String[] args) throws Exception {
        Benchmarks benchmarks = new Benchmarks(args);
        if (benchmarks.isShort) {
            benchmarks.runShort(String.join(" ", args));
        } else {
            benchmarks.run(String.join(" ", args));
        }
    }

    private void runShort(String arguments) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int round = 1; round <= rounds; round++) {
            for (Subject subject : Section.EVERYDAY.subjects()) {
                measureInOrder(subject, wanted(Section.EVERYDAY, subject), round);
            }
        }
        Processes.deleteFiles();
        List<String> lines = new ArrayList<>(List.of(heading(arguments, begin), ""));
        lines.addAll(new Report(results).everyday());
        lines.forEach(System.out::println);
        if (names.isEmpty()) {
            new Page(PAGE).replace("everyday", lines);
        }
    }

    /** Makes no pause between the rows, in which the compiler would catch up. */
    private void measureInOrder(Subject subject, List<Row> rows, int round) throws IOException, InterruptedException {
        if (!rows.isEmpty()) {
            Processes.deleteFiles();
            try (WorkerProcess worker = start(subject, rows)) {
                rows.forEach(row -> measureNow(worker, row, round));
                worker.finish();
            }
        }
    }

    private void run(String arguments) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (Section section : Section.ALL) {
            if (section.warmUpSeconds() == 0) {
                measureInFreshProcesses(section);
            } else {
                measureWarm(section);
            }
        }
        Processes.deleteFiles();
        List<String> summary = new ArrayList<>(List.of(heading(arguments, begin), ""));
        Report report = new Report(results);
        summary.addAll(report.summary());
        summary.addAll(List.of(
                "",
                "In brackets: the median and the 99th percentile of the latency in milliseconds; of the ten starts, the median and the longest.",
                "",
                "![Locks on three members over TCP](" + CHART.getFileName() + ")"));
        List<String> details = report.details();
        summary.forEach(System.out::println);
        details.forEach(System.out::println);
        if (names.isEmpty()) {
            Page page = new Page(PAGE);
            page.replace("summary", summary);
            page.replace("details", details);
            Files.write(CHART, Chart.of(results));
        }
    }

    private String heading(String arguments, long begin) {
        long minutes = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - begin);
        return String.format(
                Locale.ROOT,
                "`%s` on %s, in %d minutes: %s. %s %s, %d processors, %s %s.",
                (".ci/bench " + arguments).strip(),
                LocalDate.now(ZoneOffset.UTC),
                minutes,
                rounds == 1 ? "one round" : "medians of " + rounds + " rounds",
                System.getProperty("java.vm.name"),
                System.getProperty("java.vm.version"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"));
    }

    private void measureInFreshProcesses(Section section) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (Subject subject : section.subjects()) {
                for (Row row : wanted(section, subject)) {
                    Processes.deleteFiles();
                    try (WorkerProcess worker = start(subject, List.of(row))) {
                        measure(worker, row, round);
                    }
                }
            }
        }
    }

    private void measureWarm(Section section) throws IOException, InterruptedException {
        Processes.deleteFiles();
        List<WorkerProcess> workers = new ArrayList<>();
        try {
            for (Subject subject : section.subjects()) {
                for (List<Row> rows : byWorker(wanted(section, subject))) {
                    WorkerProcess worker = start(subject, rows);
                    workers.add(worker);
                    warmUp(worker, (subject.isFloor() ? FLOOR_WARM_UP_SECONDS : section.warmUpSeconds()) * warmUp);
                }
            }
            for (int round = 1; round <= rounds; round++) {
                for (Row row : section.rows()) {
                    for (WorkerProcess worker : workers) {
                        if (worker.rows.contains(row)) {
                            measure(worker, row, round);
                        }
                    }
                }
            }
        } finally {
            workers.forEach(WorkerProcess::close);
        }
    }

    /** Divides the rows of a subject among its workers. */
    private static Collection<List<Row>> byWorker(List<Row> rows) {
        return rows.stream()
                .collect(
                        Collectors.groupingBy(row -> row.isGrowth() ? row.id() : "", TreeMap::new, Collectors.toList()))
                .values();
    }

    private WorkerProcess start(Subject subject, List<Row> rows) throws IOException {
        return new WorkerProcess(subject, rows, reason -> results.addFailure(subject, reason));
    }

    private static void warmUp(WorkerProcess worker, double seconds) {
        System.out.printf(Locale.ROOT, "warming up %s for %.0f s%n", worker.subject.id(), seconds);
        for (int pass = 0; pass < WARM_UP_PASSES; pass++) {
            for (Row row : worker.rows) {
                worker.measure(row, seconds / WARM_UP_PASSES / worker.rows.size());
            }
        }
    }

    private void measure(WorkerProcess worker, Row row, int round) throws InterruptedException {
        Processes.awaitIdle();
        measureNow(worker, row, round);
    }

    private void measureNow(WorkerProcess worker, Row row, int round) {
        worker.measure(row, row.isGrowth() ? GROWTH_FACTOR * seconds : seconds).ifPresent(figure -> {
            results.add(worker.subject, row, figure);
            System.out.printf(
                    "round %d, %s, %s: %s %s%n",
                    round, row.id(), worker.subject.id(), Results.format(figure.value()), row.unit());
        });
    }

    private List<Row> wanted(Section section, Subject subject) {
        return section.rows().stream()
                .filter(row -> subject.has(row) && isWanted(subject, row))
                .toList();
    }

    /** Without a name of a row, all rows are wanted; without one of a subject, all subjects. */
    private boolean isWanted(Subject subject, Row row) {
        boolean anyRow = Arrays.stream(Row.values()).noneMatch(each -> names.contains(each.id()));
        boolean anySubject = Arrays.stream(Subject.values()).noneMatch(each -> names.contains(each.id()));
        return (anyRow || names.contains(row.id())) && (anySubject || names.contains(subject.id()));
    }
}
