package io.quorate.embedded.sim.recipes;

import io.quorate.job.Schedule;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects what became of the due times of a job, from the tasks that began and from all values of its entry. */
final class JobLedger {

    private record Range(Instant first, Instant last) {}

    private final Set<String> knownRuns = new HashSet<>();
    private final Set<Instant> begunOrLost = new HashSet<>();
    private final Set<Long> begunTokens = new HashSet<>();
    private final Set<Instant> requests = new HashSet<>();
    private final List<Range> skipped = new ArrayList<>();

    /** Notes that a task began. */
    void begun(Instant dueAt, long token) {
        begunOrLost.add(dueAt);
        begunTokens.add(token);
    }

    /** Reads a value of the entry. */
    void read(String value) {
        values(value, "requestedAt").forEach(time -> requests.add(Instant.parse(time)));
        for (String run : values(value, "run")) {
            if (knownRuns.add(run)) {
                String[] parts = run.split("\t", -1);
                if (parts[2].equals("SKIPPED")) {
                    skipped.add(new Range(Instant.parse(parts[0]), Instant.parse(parts[1])));
                } else if (parts[2].equals("LOST")) {
                    begunOrLost.add(Instant.parse(parts[0]));
                }
            }
        }
    }

    /** Returns whether a due time is that of a request, which the job may have moved by some nanoseconds. */
    boolean isRequested(Instant dueAt) {
        return requests.contains(dueAt.truncatedTo(ChronoUnit.MILLIS));
    }

    /** Returns the tokens of the runs that a value of the entry shows as lost, although no task began. */
    List<Long> lostWithoutTask(String value) {
        return values(value, "run").stream()
                .map(run -> run.split("\t", -1))
                .filter(parts -> parts[2].equals("LOST"))
                .map(parts -> Long.parseLong(parts[4]))
                .filter(token -> !begunTokens.contains(token))
                .toList();
    }

    /** Returns the first due time in a period that has neither a run nor a recorded reason. */
    Optional<Instant> firstUnexplained(Schedule schedule, Instant after, Instant until) {
        Optional<Instant> due = schedule.next(after);
        while (due.isPresent() && !due.get().isAfter(until) && isExplained(due.get())) {
            due = schedule.next(due.get());
        }
        return due.filter(time -> !time.isAfter(until));
    }

    private boolean isExplained(Instant dueAt) {
        return begunOrLost.contains(dueAt)
                || skipped.stream().anyMatch(range -> !dueAt.isBefore(range.first) && !dueAt.isAfter(range.last));
    }

    /** Returns the values of the fields whose names begin with a prefix. */
    static List<String> values(String value, String prefix) {
        return value.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(line.indexOf('=') + 1))
                .toList();
    }
}
