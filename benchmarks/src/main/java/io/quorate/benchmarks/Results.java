package io.quorate.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The figures of all rounds. */
final class Results {

    private final Map<Subject, Map<Row, List<Figure>>> figures = new EnumMap<>(Subject.class);
    private final TreeSet<String> failures = new TreeSet<>();

    void add(Subject subject, Row row, Figure figure) {
        figures.computeIfAbsent(subject, key -> new EnumMap<>(Row.class))
                .computeIfAbsent(row, key -> new ArrayList<>())
                .add(figure);
    }

    void addFailure(Subject subject, String reason) {
        failures.add(subject.label() + ": " + reason);
    }

    /** Returns why figures are missing. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns a part of a figure, round by round. */
    double[] rounds(Subject subject, Row row, ToDoubleFunction<Figure> part) {
        return figures.getOrDefault(subject, Map.of()).getOrDefault(row, List.of()).stream()
                .mapToDouble(part)
                .toArray();
    }

    boolean has(Subject subject, Row row) {
        return rounds(subject, row, Figure::value).length > 0;
    }

    /** Returns the median of all rounds; not a number if there is none. */
    double median(Subject subject, Row row, ToDoubleFunction<Figure> part) {
        return median(rounds(subject, row, part));
    }

    static double median(double[] rounds) {
        double[] sorted = Arrays.stream(rounds).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /**
     * Divides each figure by that of the same round, in which the machine had about the same speed. Returns nothing if
     * one side has lost a round.
     */
    static double[] ratios(double[] dividends, double[] divisors) {
        return IntStream.range(0, dividends.length == divisors.length ? dividends.length : 0)
                .mapToDouble(round -> dividends[round] / divisors[round])
                .toArray();
    }

    /** Returns the median of some rounds, with the least and the greatest figure; nothing if there is no round. */
    static String spread(double[] rounds) {
        DoubleSummaryStatistics all = Arrays.stream(rounds).summaryStatistics();
        String median = format(median(rounds));
        return rounds.length < 2
                ? median
                : "**" + median + "** (" + format(all.getMin()) + "–" + format(all.getMax()) + ")";
    }

    /** Returns two significant digits or more; nothing if it is not a number. */
    static String format(double figure) {
        if (Double.isNaN(figure)) {
            return "";
        }
        String pattern = figure >= 100 ? "%,.0f" : figure >= 10 ? "%.1f" : figure >= 0.1 ? "%.2f" : "%.3f";
        return String.format(Locale.ROOT, pattern, figure);
    }
}
