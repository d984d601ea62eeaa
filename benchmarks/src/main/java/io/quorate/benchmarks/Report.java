package io.quorate.benchmarks;

import io.quorate.benchmarks.Section.Comparison;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes the tables of the page. */
record Report(Results results) {

    List<String> tables() {
        List<String> lines = new ArrayList<>();
        for (Section section : Section.ALL) {
            List<List<String>> cells = section.comparisons().stream()
                    .flatMap(comparison -> comparison.rows().stream()
                            .filter(row -> results.has(comparison.ours(), row))
                            .flatMap(row -> lines(comparison, row)))
                    .toList();
            if (!cells.isEmpty()) {
                lines.addAll(List.of("", "### " + section.title(), ""));
                lines.addAll(Table.of(List.of("", "peer", "ratio (range)", "Quorate", "the peer"), cells));
            }
        }
        results.failures().forEach(failure -> lines.addAll(List.of("", "Not measured: " + failure)));
        return lines;
    }

    private Stream<List<String>> lines(Comparison comparison, Row row) {
        Subject peer = comparison.peer();
        return row == Row.WORK && peer != null
                ? Stream.of(line(comparison, row), serverCpuLine(comparison.ours(), peer))
                : Stream.of(line(comparison, row));
    }

    private List<String> serverCpuLine(Subject ours, Subject peer) {
        double[] ratios = Results.ratios(
                results.rounds(peer, Row.WORK, Figure::serverCpuMillis),
                results.rounds(ours, Row.WORK, Figure::serverCpuMillis));
        return List.of(
                Row.SERVER_CPU_TITLE,
                peer.label(),
                Results.spread(ratios),
                Results.format(results.median(ours, Row.WORK, Figure::serverCpuMillis)),
                Results.format(results.median(peer, Row.WORK, Figure::serverCpuMillis)));
    }

    private List<String> line(Comparison comparison, Row row) {
        String title = row.title() + ", " + row.unit();
        Subject peer = comparison.peer();
        if (peer == null) {
            return List.of(title, "", "", cell(comparison.ours(), row), "");
        }
        double[] ours = results.rounds(comparison.ours(), row, Figure::value);
        double[] theirs = results.rounds(peer, row.ofPeer(), Figure::value);
        double[] ratios = row.isRate() ? Results.ratios(ours, theirs) : Results.ratios(theirs, ours);
        return List.of(
                title, peer.label(), Results.spread(ratios), cell(comparison.ours(), row), cell(peer, row.ofPeer()));
    }

    /** Returns a figure with its latencies. The figure of a time is the median already. */
    private String cell(Subject subject, Row row) {
        String value = Results.format(results.median(subject, row, Figure::value));
        String median = Results.format(results.median(subject, row, Figure::median));
        String high = Results.format(results.median(subject, row, Figure::high));
        return high.isEmpty() ? value : value + " (" + (row.isRate() ? median + "/" : "") + high + ")";
    }
}
