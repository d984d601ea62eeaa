package io.quorate.embedded.process;

import io.quorate.Key;
import io.quorate.embedded.internal.log.SegmentRecords;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.sim.Oracle;
import io.quorate.embedded.sim.PropertyViolated;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All committed transactions of an ensemble, read from the disks of its running members: a transaction that a member
 * reports as applied is committed.
 *
 * <p>Members delete old log segments, so the disks must be read repeatedly. Used by one thread.
 */
final class CommittedSequence {

    private final Oracle oracle = new Oracle();
    private final List<String> violations = new ArrayList<>();
    private long lastHash;

    CommittedSequence() {
        oracle.letValuesRepeatUnless(key -> !key.isRoot() && key.startsWith(Key.of("/kv")));
    }

    Oracle oracle() {
        return oracle;
    }

    List<String> violations() {
        return violations;
    }

    /**
     * Reads up to the last transaction applied by any member, and compares the state of each member with the result.
     */
    void catchUp(ProcessEnsemble ensemble) throws IOException, InterruptedException {
        List<ProcessEnsemble.Status> statuses = new ArrayList<>();
        for (int id : ensemble.ids()) {
            Optional<ProcessEnsemble.Status> status = ensemble.status(id);
            if (status.isPresent()) {
                statuses.add(status.get());
                read(ensemble, id, status.get().applied());
            }
        }
        statuses.forEach(this::compare);
    }

    private void read(ProcessEnsemble ensemble, int id, long applied) throws IOException {
        if (applied <= oracle.lastIndex() || !violations.isEmpty()) {
            return;
        }
        append(id, SegmentRecords.read(ensemble.segments(id), oracle.lastIndex() + 1, applied));
    }

    /** Adds the records of a member's log that are new and that the member has applied. */
    void append(int id, List<LogRecord> records) {
        for (LogRecord record : records) {
            boolean fits = record.index() == oracle.lastIndex() + 1 && record.prevHash() == lastHash;
            if (!fits) {
                violations.add("AcknowledgedIsCommitted: member " + id + " has " + record
                        + ", which contradicts the committed records");
                return;
            }
            apply(record);
        }
    }

    private void apply(LogRecord record) {
        lastHash = record.hash();
        try {
            oracle.apply(record);
        } catch (PropertyViolated violation) {
            String what = String.valueOf(violation.getMessage());
            violations.add((what.startsWith("WritesOnce") || what.startsWith("OperationsOnce")
                            ? "NoExtraWrites: "
                            : "EphemeralOwnership: ")
                    + what);
        }
    }

    /**
     * Compares a member's state, which may come from its log or from a received snapshot, with the committed
     * transactions.
     */
    void compare(ProcessEnsemble.Status status) {
        boolean known = status.applied() > 0 && status.applied() <= oracle.lastIndex();
        if (known && violations.isEmpty() && oracle.digestAt(status.applied()) != status.digest()) {
            violations.add("StateDigest: a member has a wrong state after record " + status.applied());
        }
    }
}
