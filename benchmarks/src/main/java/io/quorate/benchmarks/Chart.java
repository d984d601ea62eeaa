package io.quorate.benchmarks;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Draws the lock rows as bars. The picture has a background of its own, so it is readable on light and dark pages. */
final class Chart {

    private static final Set<Row> ROWS = EnumSet.of(Row.LOCK_1, Row.LOCK_8);
    private static final List<Subject> SUBJECTS = List.of(
            Subject.QUORATE_NO_DISK,
            Subject.HAZELCAST,
            Subject.QUORATE,
            Subject.QUORATE_ON_ZOOKEEPER,
            Subject.CURATOR,
            Subject.ETCD,
            Subject.QUORATE_ON_POSTGRES,
            Subject.SHEDLOCK);
    private static final int WIDTH = 760;
    private static final int LEFT = 170;
    private static final int LONGEST = 520;
    private static final int STEP = 17;

    static final String STYLE = """
            <style>
              text { font: 12px system-ui, sans-serif; fill: #1f2328 }
              .page { fill: #ffffff } .title { font-weight: 600 } .ours { fill: #0969da } .peer { fill: #a2abb5 }
              @media (prefers-color-scheme: dark) {
                text { fill: #f0f6fc } .page { fill: #0d1117 } .ours { fill: #4493f8 } .peer { fill: #656c76 }
              }
            </style>""";

    private Chart() {}

    static List<String> of(Results results) {
        double most = ROWS.stream()
                .flatMapToDouble(row -> SUBJECTS.stream().mapToDouble(subject -> rate(results, subject, row)))
                .max()
                .orElse(1);
        List<String> bars = new ArrayList<>();
        int y = STEP;
        for (Row row : ROWS) {
            y += STEP / 2;
            bars.add(
                    String.format("<text class=\"title\" x=\"12\" y=\"%d\">%s, %s</text>", y, row.title(), row.unit()));
            y += STEP / 2;
            for (Subject subject : SUBJECTS) {
                if (results.has(subject, row)) {
                    double rate = rate(results, subject, row);
                    bars.add(bar(subject, rate, Math.max(1, LONGEST * rate / Math.max(1, most)), y));
                    y += STEP;
                }
            }
            y += STEP / 2;
        }
        List<String> lines = new ArrayList<>(List.of(
                String.format(
                        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, y),
                "<title>Lock cycles a second: higher is better</title>",
                STYLE,
                "<rect class=\"page\" width=\"100%\" height=\"100%\"/>"));
        lines.addAll(bars);
        lines.add("</svg>");
        return lines;
    }

    private static double rate(Results results, Subject subject, Row row) {
        return results.has(subject, row) ? results.median(subject, row, Figure::value) : 0;
    }

    private static String bar(Subject subject, double rate, double width, int y) {
        boolean ours = subject.label().startsWith("Quorate");
        return String.format(
                Locale.ROOT,
                "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text><rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>"
                        + "<text x=\"%.1f\" y=\"%d\">%s</text>",
                LEFT - 8,
                y + 11,
                subject.label(),
                ours ? "ours" : "peer",
                LEFT,
                y + 1,
                width,
                STEP - 4,
                LEFT + width + 6,
                y + 11,
                Results.format(rate));
    }
}
