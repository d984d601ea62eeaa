package io.quorate.embedded.process;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.process.ClientOperation.Outcome;
import io.quorate.embedded.sim.Oracle;
import io.quorate.linearizability.testing.CheckReport;
import io.quorate.linearizability.testing.LinearizabilityChecker;
import io.quorate.linearizability.testing.Operation;
import io.quorate.linearizability.testing.OperationHistory;
import io.quorate.linearizability.testing.PartitionReport;
import io.quorate.linearizability.testing.Verdict;
import io.quorate.linearizability.testing.VersionedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the answers to reads and writes against the committed transactions. */
final class OperationChecks {

    private static final long STEP_LIMIT = 20_000_000;

    private final List<ClientOperation> operations;
    private final Oracle oracle;
    private final List<String> violations = new ArrayList<>();

    /** The greatest acknowledged revision so far, by the time of the acknowledgement. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

    /** The least revision of the acknowledged writes sent at or after a time, by that time. */
    private final TreeMap<Long, Long> asked = new TreeMap<>();

    OperationChecks(List<ClientOperation> operations, Oracle oracle) {
        this.operations = operations.stream()
                .sorted(Comparator.comparingLong(ClientOperation::called))
                .toList();
        this.oracle = oracle;
        noteWrites();
    }

    private void noteWrites() {
        List<ClientOperation> writes =
                operations.stream().filter(each -> each.revision() > 0).toList();
        long greatest = 0;
        for (ClientOperation write : writes.stream()
                .sorted(Comparator.comparingLong(ClientOperation::returned))
                .toList()) {
            greatest = Math.max(greatest, write.revision());
            acknowledged.put(write.returned(), greatest);
        }
        long least = Long.MAX_VALUE;
        for (int i = writes.size() - 1; i >= 0; i--) {
            least = Math.min(least, writes.get(i).revision());
            asked.put(writes.get(i).called(), least);
        }
    }

    /** Returns one line for each violation. */
    List<String> violations() {
        operations.forEach(this::checkWrite);
        checkLinearizable();
        checkReads();
        return violations;
    }

    private static Key keyOf(VersionedStore.Input input) {
        if (input instanceof VersionedStore.Get get) {
            return Key.of("/" + get.key());
        } else if (input instanceof VersionedStore.Op op) {
            return Key.of("/" + op.key());
        }
        throw new IllegalArgumentException("no key of " + input);
    }

    private static @Nullable String valueOf(VersionedStore.Input input) {
        return input instanceof VersionedStore.Create create
                ? create.value()
                : input instanceof VersionedStore.Update update ? update.value() : null;
    }

    private void violated(String check, ClientOperation operation, String what) {
        violations.add(check + ": session " + operation.session() + " at member " + operation.member() + " sent "
                + operation.input() + " and received " + operation.output() + ", but " + what);
    }

    // ---- acknowledged writes are committed, and failed writes are not

    private void checkWrite(ClientOperation operation) {
        String value = valueOf(operation.input());
        if (operation.revision() > 0) {
            checkAcknowledged(operation, value);
        } else if (value != null && !operation.isRead() && operation.outcome() != Outcome.UNKNOWN) {
            // Refused or failed: it certainly had no effect. The committed sequence checks that nothing happens twice.
            long at = oracle.writtenAt(Bytes.utf8(value));
            if (at != 0) {
                violated("NoExtraWrites", operation, "it is committed at " + at);
            }
        }
    }

    private void checkAcknowledged(ClientOperation write, @Nullable String value) {
        long revision = write.revision();
        if (revision > oracle.lastIndex()) {
            violated("AcknowledgedIsCommitted", write, "the last committed record is " + oracle.lastIndex());
            return;
        }
        if (!(oracle.at(revision) instanceof Txn.Write txn) || txn.session() != write.session()) {
            violated("AcknowledgedIsCommitted", write, "the committed record there is " + oracle.at(revision));
        }
        Entry entry = oracle.entryAt(keyOf(write.input()), revision);
        boolean written = value == null
                ? entry == null
                : entry != null && entry.modRevision() == revision && Objects.equals(entry.value(), Bytes.utf8(value));
        if (!written) {
            violated("AcknowledgedIsCommitted", write, "there is " + entry);
        }
        if (revision <= acknowledgedBefore(write.called())) {
            violated(
                    "Linearizability",
                    write,
                    "an earlier acknowledged write is at " + acknowledgedBefore(write.called()));
        }
    }

    private long acknowledgedBefore(long time) {
        Map.Entry<Long, Long> last = acknowledged.lowerEntry(time);
        return last == null ? 0 : last.getValue();
    }

    /** Returns the last index that may be visible before a time. Operations sent later are committed after it. */
    private long committedBefore(long time) {
        Map.Entry<Long, Long> next = asked.higherEntry(time);
        return next == null ? oracle.lastIndex() : next.getValue() - 1;
    }

    // ---- linearizability

    private void checkLinearizable() {
        List<Operation<VersionedStore.Input, VersionedStore.Output>> history = new ArrayList<>();
        for (ClientOperation operation : operations) {
            if (operation.latest() && !keyOf(operation.input()).startsWith(Key.of("/" + Workload.OWNED))) {
                history.add(asRecorded(operation));
            }
        }
        CheckReport<VersionedStore.Input, VersionedStore.Output> report = LinearizabilityChecker.of(
                        VersionedStore.registers())
                .withStepLimit(STEP_LIMIT)
                .check(OperationHistory.of(history));
        for (PartitionReport<VersionedStore.Input, VersionedStore.Output> partition : report.partitions()) {
            if (partition.verdict() != Verdict.LINEARIZABLE) {
                violations.add("Linearizability: a key is " + partition.verdict() + ":\n" + partition);
            }
        }
    }

    private static Operation<VersionedStore.Input, VersionedStore.Output> asRecorded(ClientOperation operation) {
        VersionedStore.Output output = operation.output();
        if (output != null) {
            return Operation.returned(
                    operation.member(), operation.called(), operation.returned(), operation.input(), output);
        }
        return operation.outcome() == Outcome.FAILED
                ? Operation.failed(operation.member(), operation.called(), operation.returned(), operation.input())
                : Operation.unknown(operation.member(), operation.called(), operation.input());
    }

    // ---- a session sees committed states only, and never goes back

    private record Shown(long returned, long index) {}

    private static final class Sight {
        private final PriorityQueue<Shown> answers = new PriorityQueue<>(Comparator.comparingLong(Shown::returned));
        private long index;

        /** Returns the latest index in answers that arrived before a time. */
        long before(long time) {
            for (Shown next = answers.peek(); next != null && next.returned() < time; next = answers.peek()) {
                index = Math.max(index, next.index());
                answers.remove();
            }
            return index;
        }
    }

    private void checkReads() {
        Map<Long, Sight> sights = new HashMap<>();
        for (ClientOperation operation : operations) {
            if (operation.outcome() == Outcome.ANSWERED && operation.session() > 0) {
                Sight sight = sights.computeIfAbsent(operation.session(), session -> new Sight());
                long seen = Math.max(operation.session(), sight.before(operation.called()));
                long shown = operation.isRead() ? witness(operation, seen) : operation.revision();
                if (shown > 0) {
                    sight.answers.add(new Shown(operation.returned(), shown));
                }
            }
        }
    }

    /** Returns the first index whose state matches the answer to a read, or reports a violation and returns 0. */
    private long witness(ClientOperation read, long seen) {
        long low = read.latest() ? Math.max(seen, acknowledgedBefore(read.called())) : seen;
        long high = committedBefore(read.returned());
        long index = oracle.firstShowing(keyOf(read.input()), low, high, entry -> isAnswer(read.output(), entry));
        if (index == 0) {
            violated(
                    read.latest() ? "Linearizability" : "SessionConsistency",
                    read,
                    "this matches no state from index " + low + " to " + high);
        }
        return index;
    }

    private static boolean isAnswer(VersionedStore.@Nullable Output output, @Nullable Entry entry) {
        if (output instanceof VersionedStore.Found found) {
            return entry != null
                    && entry.createRevision() == found.createRevision()
                    && entry.modRevision() == found.modRevision()
                    && Objects.equals(entry.value(), Bytes.utf8(String.valueOf(found.value())));
        }
        return entry == null;
    }
}
