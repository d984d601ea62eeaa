package io.quorate.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** Measures what sharing changes, for Quorate's breaker and for that of Resilience4j. */
public final class BreakerDecisions {

    private static final int RUNS = 10;

    private BreakerDecisions() {}

    /** Runs all outages, and writes the tables of the page. */
    public static void main(String[] args) throws IOException {
        Page page = new Page(Path.of("docs/benchmarks.md"));
        page.replace("quorate", table((client, isShared) -> SimulatedBreaker.quorate(client)));
        page.replace("resilience4j", table(SimulatedBreaker::resilience4j));
    }

    private static List<String> table(SimulatedBreaker.Library library) {
        List<List<String>> rows = new ArrayList<>();
        for (Outage outage : Outage.ALL) {
            List<OutageRun> alone = runs(outage, library, false);
            List<OutageRun> shared = runs(outage, library, true);
            List<String> row = List.of(
                    outage.description(),
                    Integer.toString(outage.instances()),
                    outage.pause().toMillis() / 1000.0 + " s",
                    mean(alone.stream().mapToLong(run -> run.failed)),
                    mean(shared.stream().mapToLong(run -> run.failed)),
                    mean(alone.stream().mapToLong(run -> run.rejected)),
                    mean(shared.stream().mapToLong(run -> run.rejected)));
            System.out.println(String.join(" | ", row));
            rows.add(row);
        }
        return Table.of(
                List.of(
                        "the service",
                        "instances",
                        "a call each",
                        "failed, alone",
                        "failed, shared",
                        "rejected, alone",
                        "rejected, shared"),
                rows);
    }

    private static List<OutageRun> runs(Outage outage, SimulatedBreaker.Library library, boolean isShared) {
        return LongStream.rangeClosed(1, RUNS)
                .mapToObj(seed -> new OutageRun(outage, library, isShared, seed).run())
                .toList();
    }

    private static String mean(LongStream values) {
        return String.format(Locale.ROOT, "%,.0f", values.average().orElseThrow());
    }
}
