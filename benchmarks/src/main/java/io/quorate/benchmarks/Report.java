package io.quorate.benchmarks;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The tables of the page. */
final class Report {

    private static final Set<Row> SUMMARY = EnumSet.range(Row.LOCK_1, Row.STARTS_3);

    /** A column of the summary. The starts of a test suite come from another subject. */
    private record Column(String heading, Subject subject, Subject inTests) {}

    private static final List<Column> COLUMNS = List.of(
            new Column("**Quorate**", Subject.QUORATE, Subject.QUORATE),
            new Column("ZooKeeper", Subject.ZOOKEEPER, Subject.CURATOR_TEST),
            new Column("etcd", Subject.ETCD, Subject.ETCD),
            new Column("Ratis", Subject.RATIS, Subject.RATIS),
            new Column("**Quorate**, no disk", Subject.QUORATE_NO_DISK, Subject.QUORATE_IN_PROCESS),
            new Column("Hazelcast CP, no disk", Subject.HAZELCAST, Subject.HAZELCAST_IN_PROCESS));

    private final Results results;

    Report(Results results) {
        this.results = results;
    }

    /** Returns the ten rows for users. */
    List<String> summary() {
        List<String> heading = new ArrayList<>(List.of("three members"));
        COLUMNS.forEach(column -> heading.add(column.heading()));
        List<List<String>> lines = new ArrayList<>();
        for (Row row : SUMMARY) {
            List<String> line = new ArrayList<>(List.of(row.title() + ", " + row.unit()));
            for (Column column : COLUMNS) {
                Subject subject = row.isStart() ? column.inTests() : column.subject();
                line.add(cell(subject, row));
            }
            lines.add(line);
        }
        return Table.of(heading, lines);
    }

    /** Returns the table of the short run. */
    List<String> everyday() {
        List<Subject> subjects = Section.EVERYDAY.subjects();
        List<List<String>> cells = Section.EVERYDAY.rows().stream()
                .map(row -> Stream.concat(
                                Stream.of(row.title() + ", " + row.unit()),
                                subjects.stream().map(subject -> cell(subject, row)))
                        .toList())
                .toList();
        List<String> lines = new ArrayList<>(Table.of(
                Stream.concat(Stream.of(""), subjects.stream().map(Subject::label))
                        .toList(),
                cells));
        results.failures().forEach(failure -> lines.addAll(List.of("", "Not measured: " + failure)));
        return lines;
    }

    private String cell(Subject subject, Row row) {
        if (!results.has(subject, row)) {
            return "–";
        }
        String value = Results.format(results.median(subject, row, Figure::value));
        double median = results.median(subject, row, Figure::median);
        double high = results.median(subject, row, Figure::high);
        return Double.isNaN(median)
                ? value
                : value + " (" + Results.format(median) + " / " + Results.format(high) + ")";
    }

    /** Returns all that was measured, section by section. */
    List<String> details() {
        List<String> lines = new ArrayList<>();
        for (Section section : Section.ALL) {
            List<List<String>> cells = new ArrayList<>();
            for (Row row : section.rows()) {
                String title = row.title() + ", " + row.unit();
                String command = "`" + row.id() + "`";
                for (Subject subject : section.subjects()) {
                    if (results.has(subject, row)) {
                        cells.add(line(title, command, section, subject, row));
                        title = "";
                        command = "";
                    }
                }
            }
            if (!cells.isEmpty()) {
                lines.addAll(List.of("### " + section.title(), "", section.note(), ""));
                lines.addAll(Table.of(
                        List.of(
                                "row",
                                "`.ci/bench …`",
                                "system",
                                "figure (range)",
                                "ratio (range)",
                                "median, ms",
                                "99th percentile, ms",
                                "CPU time, µs"),
                        cells));
                lines.add("");
            }
        }
        results.failures().forEach(failure -> lines.add("* Not measured: " + failure));
        return lines;
    }

    private List<String> line(String title, String command, Section section, Subject subject, Row row) {
        return List.of(
                title,
                command,
                subject.label(),
                Results.spread(results.rounds(subject, row, Figure::value)),
                Results.spread(ratios(section, subject, row)),
                Results.format(results.median(subject, row, Figure::median)),
                Results.format(results.median(subject, row, Figure::high)),
                Results.format(results.median(subject, row, Figure::cpuMicros)));
    }

    /**
     * Returns how many times better Quorate is than a peer in each round, or which part of its speed it keeps in a
     * larger state.
     */
    private double[] ratios(Section section, Subject subject, Row row) {
        Subject first = section.subjects().get(0);
        double[] figures = results.rounds(subject, row, Figure::value);
        if (row.isGrowth() && row != Row.ENTRIES_1000) {
            return Results.ratios(figures, results.rounds(subject, Row.ENTRIES_1000, Figure::value));
        }
        double[] ours = subject == first ? new double[0] : results.rounds(first, row, Figure::value);
        return row.isRate() ? Results.ratios(ours, figures) : Results.ratios(figures, ours);
    }
}
