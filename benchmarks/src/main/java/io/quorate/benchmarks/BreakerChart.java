package io.quorate.benchmarks;

import io.quorate.benchmarks.BreakerDecisions.Case;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws each case as a dot: the calls that reach a dead service with Quorate, relative to Resilience4j. */
final class BreakerChart {

    private static final int LANE = 20;
    private static final int TOP = 56;
    private static final List<Integer> INSTANCES = List.of(1, 3, 20, 100);

    private BreakerChart() {}

    static List<String> of(List<Case> cases) {
        int bottom = TOP + 3 * LANE * INSTANCES.size() - LANE;
        List<String> lines = new ArrayList<>(List.of(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 760 " + (bottom + 30) + "\" role=\"img\">",
                "<title>Calls that reach a dead service, relative to Resilience4j: lower is better</title>",
                Chart.STYLE,
                "<rect class=\"page\" width=\"100%\" height=\"100%\"/>",
                "<text class=\"title\" x=\"12\" y=\"24\">Calls that reach a dead service: Quorate divided by"
                        + " Resilience4j. Each dot is one case; left of 1, Quorate wins.</text>"));
        for (String ratio : List.of("0.01", "0.03", "0.1", "0.33", "1", "3")) {
            long x = x(Double.parseDouble(ratio));
            lines.add(String.format(
                    Locale.ROOT, "<rect class=\"peer\" x=\"%d\" y=\"40\" width=\"1\" height=\"%d\"/>", x, bottom - 40));
            lines.add(String.format(
                    Locale.ROOT, "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>", x, bottom + 16, ratio));
        }
        for (int instances : INSTANCES) {
            int y = TOP + 3 * LANE * INSTANCES.indexOf(instances);
            String name = instances + (instances == 1 ? " instance" : " instances");
            lines.add(String.format(Locale.ROOT, "<text x=\"12\" y=\"%d\">%s, usual settings</text>", y + 4, name));
            lines.add(String.format(
                    Locale.ROOT, "<text x=\"12\" y=\"%d\">%s, tuned settings</text>", y + LANE + 4, name));
            for (Case each : cases) {
                if (each.instances() == instances && each.outage() != Outage.NOISE) {
                    lines.add(dot(each, each.usual(), y) + dot(each, each.tuned(), y + LANE));
                }
            }
        }
        lines.add("</svg>");
        return lines;
    }

    private static String dot(Case each, OutageRun.Result theirs, int y) {
        long x = x((double) each.ours().reached() / theirs.reached());
        return String.format(Locale.ROOT, "<circle class=\"ours\" opacity=\".35\" cx=\"%d\" cy=\"%d\" r=\"5\"/>", x, y);
    }

    private static long x(double ratio) {
        return Math.round(610 + 170 * Math.log10(ratio));
    }
}
