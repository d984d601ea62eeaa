package io.quorate.benchmarks;

import io.quorate.benchmarks.GrowthRun.Cost;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Runs each of the {@link GrowthCases} at a size and at ten times that size, and fails if a cost grows more than
 * {@value #LIMIT} times. {@code .ci/bench growth} runs it.
 */
final class Growth {

    private static final int LIMIT = 15;
    private static final int REPEATS = 2;

    /** Smaller costs count as these. The CPU time of a process advances in steps of 10 ms. */
    private static final Cost FLOOR = new Cost(50, 50, 1_000, 20, true, false);

    private static final List<String> HEADING = List.of(
            "case", "backend", "N", "CPU, ms", "server's CPU, ms", "allocated, KB", "requests", "bystander", "result");

    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    private Growth() {}

    /** Runs the named cases on the named backends. If no case or no backend is named, runs all. */
    public static void main(String[] args) throws Exception {
        List<String> cases =
                GrowthCases.ALL.stream().map(GrowthCases.Case::name).toList();
        List<String> backends = Arrays.stream(GrowthBackend.Kind.values())
                .map(GrowthBackend.Kind::id)
                .toList();
        List<String> names = List.of(args);
        if (!Stream.concat(cases.stream(), backends.stream()).toList().containsAll(names)) {
            System.err.println("name cases of " + cases + ", or backends of " + backends);
            System.exit(2);
        }
        // A question of the command must fail its case, and not wait for an answer.
        System.setIn(InputStream.nullInputStream());
        Growth growth = new Growth();
        for (GrowthBackend.Kind kind : GrowthBackend.Kind.values()) {
            List<GrowthCases.Case> selected = GrowthCases.ALL.stream()
                    .filter(each -> each.size(kind) > 0 && isSelected(each.name(), cases, names))
                    .toList();
            if (isSelected(kind.id(), backends, names) && !selected.isEmpty()) {
                try (GrowthBackend backend = new GrowthBackend(kind)) {
                    for (GrowthCases.Case each : selected) {
                        growth.measure(each, backend);
                    }
                }
            }
        }
        growth.rows.sort(Comparator.comparingInt(row -> cases.indexOf(row.get(0))));
        System.out.println();
        Table.of(HEADING, growth.rows).forEach(System.out::println);
        growth.failures.forEach(System.out::println);
        System.exit(growth.failures.isEmpty() ? 0 : 1);
    }

    private static boolean isSelected(String name, List<String> all, List<String> names) {
        return names.contains(name) || names.stream().noneMatch(all::contains);
    }

    private void measure(GrowthCases.Case subject, GrowthBackend backend) throws Exception {
        int size = subject.size(backend.kind);
        List<String> row = new ArrayList<>(List.of(subject.name(), backend.kind.id(), format("%,d", size)));
        String result;
        try {
            // The first run loads and compiles the code.
            GrowthRun.measure(subject, backend, size);
            Cost small = GrowthRun.measure(subject, backend, size);
            Cost large = GrowthRun.measure(subject, backend, 10 * size);
            boolean kept = small.keptLock() && large.keptLock();
            for (int i = 0; i < REPEATS && growsInTime(small, large) && !growsInCounts(small, large); i++) {
                // Garbage collection, a server's snapshot and other processes disturb the CPU time.
                small = GrowthRun.measure(subject, backend, size);
                large = GrowthRun.measure(subject, backend, 10 * size);
                kept &= small.keptLock() && large.keptLock();
            }
            row.addAll(List.of(
                    cell(small.cpuMillis(), large.cpuMillis(), FLOOR.cpuMillis()),
                    backend.kind == GrowthBackend.Kind.EMBEDDED
                            ? ""
                            : cell(small.serverMillis(), large.serverMillis(), FLOOR.serverMillis()),
                    cell(small.kilobytes(), large.kilobytes(), FLOOR.kilobytes()),
                    cell(small.requests(), large.requests(), FLOOR.requests()),
                    kept ? "stayed" : "LOST"));
            result = large.refused() ? "refused at 10 N" : "ok";
            if (!kept) {
                result = fail(row, "the bystander's lock was lost");
            } else if (growsInTime(small, large) || growsInCounts(small, large)) {
                result = fail(row, "a cost grows more than " + LIMIT + " times");
            }
        } catch (ExecutionException e) {
            row.addAll(List.of("", "", "", "", ""));
            result = fail(row, e.getMessage() + ": " + e.getCause());
            // The server may have ended, or may still be busy with this case.
            backend.replace();
        }
        row.add(result);
        System.out.println(String.join(" | ", row));
        rows.add(row);
    }

    private String fail(List<String> row, String reason) {
        String failure = row.get(0) + " on " + row.get(1) + ": " + reason;
        System.out.println(failure);
        failures.add(failure);
        return "FAILED";
    }

    private static boolean growsInTime(Cost small, Cost large) {
        return factor(small.cpuMillis(), large.cpuMillis(), FLOOR.cpuMillis()) > LIMIT
                || factor(small.serverMillis(), large.serverMillis(), FLOOR.serverMillis()) > LIMIT;
    }

    private static boolean growsInCounts(Cost small, Cost large) {
        return factor(small.kilobytes(), large.kilobytes(), FLOOR.kilobytes()) > LIMIT
                || factor(small.requests(), large.requests(), FLOOR.requests()) > LIMIT;
    }

    private static double factor(long small, long large, long floor) {
        return (double) Math.max(large, floor) / Math.max(small, floor);
    }

    private static String cell(long small, long large, long floor) {
        return format("%,d to %,d", small, large) + format(" (%.1f)", factor(small, large, floor));
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
