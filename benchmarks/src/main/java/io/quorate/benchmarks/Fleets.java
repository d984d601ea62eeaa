package io.quorate.benchmarks;

import io.quorate.benchmarks.Fleet.Phase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Measures the work that fleets of different sizes cause on their server. */
public final class Fleets {

    private static final Map<String, Subject> SUBJECTS = Map.of(
            "zookeeper", Subject.QUORATE_ON_ZOOKEEPER,
            "curator", Subject.CURATOR,
            "serve", Subject.QUORATE,
            "postgres", Subject.QUORATE_ON_POSTGRES);

    private static final List<String> ALL = List.of(
            "zookeeper:10",
            "curator:10",
            "zookeeper:100",
            "curator:100",
            "zookeeper:1000",
            "curator:1000",
            "serve:300",
            "postgres:100");

    private static final Set<Phase> DRAWN = EnumSet.of(Phase.IDLE, Phase.OUTAGE, Phase.PUBLISH, Phase.LOCK);

    private final List<String> tables = new ArrayList<>();
    private final Map<Phase, List<Chart.Bar>> bars = new EnumMap<>(Phase.class);

    private Fleets() {}

    /** Runs the named fleets and phases. Without names, runs all, and writes the page and its chart. */
    public static void main(String[] args) throws Exception {
        List<String> names = new ArrayList<>();
        Set<Phase> phases = EnumSet.noneOf(Phase.class);
        for (String argument : args) {
            if (argument.contains(":")) {
                names.add(argument);
            } else {
                phases.addAll(List.of(Phase.START, Phase.valueOf(argument.toUpperCase(Locale.ROOT))));
            }
        }
        Fleets fleets = new Fleets();
        for (String name : names.isEmpty() ? ALL : names) {
            String[] parts = name.split(":", 2);
            Subject subject = SUBJECTS.get(parts[0]);
            if (subject == null) {
                throw new IllegalArgumentException("name fleets such as " + ALL);
            }
            fleets.measure(subject, Integer.parseInt(parts[1]), phases.isEmpty() ? EnumSet.allOf(Phase.class) : phases);
        }
        if (args.length == 0) {
            new Page(Path.of("docs/benchmarks.md")).replace("fleets", fleets.tables);
            Files.write(Path.of("docs/images/fleet-benchmark.svg"), fleets.chart());
        }
    }

    private void measure(Subject subject, int size, Set<Phase> phases) throws Exception {
        String system = subject == Subject.QUORATE ? "Quorate on quorate serve" : subject.label();
        String title = String.format(Locale.ROOT, "### %s, %,d instances", system, size);
        System.out.println(title + String.join(" | ", Fleet.Result.HEADING));
        List<List<String>> rows = new ArrayList<>();
        Processes.deleteFiles();
        try (FleetServer server = subject == Subject.QUORATE_ON_POSTGRES
                        ? new FleetServer.Postgres()
                        : new FleetServer.ZooKeeperProtocol(subject);
                Fleet fleet = new Fleet(server, size)) {
            for (Phase phase : phases) {
                if (phase.fits(subject)) {
                    Fleet.Result result = fleet.measure(phase);
                    System.out.println(String.join(" | ", result.cells()));
                    rows.add(result.cells());
                    draw(subject, size, result);
                }
            }
        }
        tables.addAll(List.of(title, ""));
        tables.addAll(Table.of(Fleet.Result.HEADING, rows));
        tables.add("");
    }

    private void draw(Subject subject, int size, Fleet.Result result) {
        boolean isOurs = subject == Subject.QUORATE_ON_ZOOKEEPER;
        if (DRAWN.contains(result.phase()) && (isOurs || subject == Subject.CURATOR)) {
            String label = String.format(Locale.ROOT, "%s, %,d instances", isOurs ? "Quorate" : "Curator", size);
            bars.computeIfAbsent(result.phase(), first -> new ArrayList<>())
                    .add(new Chart.Bar(label, (double) result.work().requests() / size));
        }
    }

    private List<String> chart() {
        List<Chart.Group> groups = new ArrayList<>();
        bars.forEach((phase, group) ->
                groups.add(new Chart.Group(phase.title + ", ZooKeeper's packets for each instance", "packets", group)));
        return Chart.of("Packets for each instance: lower is better", groups, List.of());
    }
}
