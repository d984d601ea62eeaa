package io.quorate.embedded.process;

import io.quorate.embedded.sim.Oracle;
import io.quorate.embedded.sim.PropertyViolated;
import io.quorate.embedded.sim.WatchModel;
import io.quorate.embedded.sim.WatchedHistory;
import io.quorate.spi.Watch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;

/**
 * Checks that the watches of a process report all committed changes in order, and before the replies that reveal them.
 */
final class WatchChecks implements WatchedHistory {

    private final Oracle oracle;
    private final NavigableSet<Long> changes;
    private final List<String> violations = new ArrayList<>();
    private final Map<Long, WatchModel> watches = new HashMap<>();
    private String process = "";
    private long batches;

    WatchChecks(Oracle oracle) {
        this.oracle = oracle;
        this.changes = oracle.changesBelow(SubtreeWatch.KEY);
    }

    /** Checks the output of a process. */
    void check(String name, List<String> lines) {
        process = name;
        watches.clear();
        for (String line : lines) {
            List<String> words = Arrays.asList(line.split(" ", -1));
            try {
                check(words);
            } catch (PropertyViolated violation) {
                // The violation is recorded. Later reports of this watch cannot be correct.
                watches.values().forEach(WatchModel::end);
                return;
            }
        }
    }

    private void check(List<String> words) {
        switch (words.get(0).equals("!") ? words.get(1) : "answer " + words.get(1)) {
            case "session" -> {
                long session = Long.parseLong(words.get(2));
                watches.put(session, new WatchModel(this, process + session, SubtreeWatch.KEY, Watch.Scope.SUBTREE));
            }
            case "batch" -> {
                batches++;
                watch(words).onBatch(SubtreeWatch.batch(words.subList(3, words.size())));
            }
            case "unwatched" -> watch(words).end();
            case "answer committed" -> answered(words, Long.parseLong(words.get(3)));
            case "answer found" -> answered(words, Long.parseLong(words.get(4)));
            default -> {
                // The line does not concern the watches.
            }
        }
    }

    private WatchModel watch(List<String> words) {
        WatchModel watch = watches.get(Long.valueOf(words.get(2)));
        if (watch == null) {
            throw new IllegalStateException("a line of an unknown session: " + words);
        }
        return watch;
    }

    private void answered(List<String> words, long index) {
        WatchModel watch = watch(words);
        // The reply could have overtaken only a change after the last one that the watch reported.
        Long next = changes.higher(watch.revision());
        if (next != null && next <= index) {
            watch.onReply(index, () -> String.join(" ", words));
        }
    }

    List<String> violations() {
        return violations;
    }

    long batches() {
        return batches;
    }

    @Override
    public Oracle oracle() {
        return oracle;
    }

    @Override
    public long appliedAnywhere() {
        return oracle.lastIndex();
    }

    @Override
    public void violated(PropertyViolated violation) {
        violations.add("WatchConsistency: " + violation.getMessage());
    }
}
