package io.quorate.embedded.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pins for each {@link ScheduleMutant} a seed that detects it, because some mutants show in only one of thousands of
 * schedules. A change of the engine, a recipe or the simulation can change a schedule, which makes its seed stale.
 * {@link #main} renews such seeds.
 */
final class MutantSeeds {

    static final String COMMAND = ".ci/test-class io.quorate.embedded.sim.MutantSeeds";

    /** The file of the seeds, from the directory of the module. */
    private static final Path FILE = Path.of("src/test/resources/mutant-seeds.properties");

    /** The renewal gives up on a mutant after so many schedules. */
    private static final int SCHEDULES = 5_000;

    private static final int LINE_LENGTH = 200;

    private MutantSeeds() {}

    /** Returns the pinned seeds by the names of their mutants. */
    static Map<String, Long> read() throws IOException {
        return read(FILE);
    }

    private static Map<String, Long> read(Path file) throws IOException {
        Map<String, Long> seeds = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.startsWith("#")) {
                String[] parts = line.split("=", 2);
                seeds.put(parts[0], Long.valueOf(parts[1]));
            }
        }
        return seeds;
    }

    /**
     * Rewrites the file: keeps each seed that still detects its mutant, and searches for the others. Prints the
     * violation of each mutant. Runs in the directory of the project.
     *
     * @param args the names of the mutants, or nothing for all
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Path file = Path.of("backend-embedded").resolve(FILE);
        Map<String, Long> seeds = read(file);
        List<ScheduleMutant> all = ScheduleMutant.all();
        List<String> names = all.stream().map(ScheduleMutant::name).toList();
        if (!names.containsAll(List.of(args))) {
            throw new IllegalArgumentException("name only mutants of " + names);
        }
        seeds.keySet().retainAll(names);
        List<ScheduleMutant> missed = new ArrayList<>();
        for (ScheduleMutant mutant : all) {
            if (args.length == 0 || List.of(args).contains(mutant.name())) {
                if (!renew(mutant, seeds)) {
                    missed.add(mutant);
                }
                // A search can take minutes, so an interrupted run keeps its results.
                write(file, seeds);
            }
        }
        if (!missed.isEmpty()) {
            throw new AssertionError(SCHEDULES + " schedules miss " + missed + ": improve the checks or the schedules");
        }
    }

    private static boolean renew(ScheduleMutant mutant, Map<String, Long> seeds)
            throws IOException, ReflectiveOperationException {
        ScheduleMutant.Detection found = mutant.search(seeds.getOrDefault(mutant.name(), 1L), SCHEDULES);
        if (found == null) {
            System.out.println("MISSED " + mutant);
            return false;
        }
        Long former = seeds.put(mutant.name(), found.seed());
        String change = former == null ? "new" : former == found.seed() ? "kept" : "renewed";
        String line = (change + " " + mutant + "=" + found.seed() + " " + found.violation()).replace('\n', ' ');
        System.out.println(line.substring(0, Math.min(line.length(), LINE_LENGTH)));
        return true;
    }

    private static void write(Path file, Map<String, Long> seeds) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# A seed that detects each mutant. Written by " + COMMAND);
        seeds.forEach((name, seed) -> lines.add(name + "=" + seed));
        Files.write(file, lines);
    }
}
