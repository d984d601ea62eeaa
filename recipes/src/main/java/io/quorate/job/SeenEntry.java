package io.quorate.job;

import io.quorate.Entry;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The stored entry of a scheduled job, as this instance's watch has last reported it.
 *
 * @param entry the entry; empty if there is none
 * @param record its record, if it has one that this release can read
 * @param decidedUntil until when due times were decided, by the last record that this instance has seen; it outlives
 *     the entry
 * @param servedNanos the last time, by this client's ticker, at which a leader is known to have been up to date with
 *     its schedule; empty if the watch has not yet followed a whole run
 */
record SeenEntry(
        Optional<Entry> entry, Optional<JobRecord> record, Optional<Instant> decidedUntil, OptionalLong servedNanos) {

    static final SeenEntry NOTHING =
            new SeenEntry(Optional.empty(), Optional.empty(), Optional.empty(), OptionalLong.empty());

    /** Computes the seen entry from the batches of a watch. */
    static final class Follower implements Projection<SeenEntry> {

        private final LongSupplier nanos;
        private SeenEntry latest = NOTHING;
        private long highestToken;

        /** When the watch reported the claim of the open run. Empty if it did so late, as after a reconnection. */
        private OptionalLong claimedNanos = OptionalLong.empty();

        Follower(LongSupplier nanos) {
            this.nanos = nanos;
        }

        @Override
        public SeenEntry empty() {
            return NOTHING;
        }

        @Override
        public SeenEntry apply(WatchBatch batch) {
            if (batch.initial()) {
                // A backend that has lost its data may begin with lower tokens.
                highestToken = 0;
            }
            if (batch.initial() || !batch.changes().isEmpty()) {
                Optional<Entry> entry = entryIn(batch);
                Optional<JobRecord> read = entry.flatMap(JobRecord::read);
                Optional<JobRecord> begun = read.filter(JobRecord::hasBegun);
                latest = new SeenEntry(
                        entry,
                        read,
                        begun.map(JobRecord::decidedUntil).or(latest::decidedUntil),
                        followRun(begun, !batch.initial() && !batch.gap()));
            }
            return latest;
        }

        /**
         * Follows the newest run, and returns the new {@code servedNanos}.
         *
         * <p>The arrival of a write proves nothing, because an outage may have delayed that write. But a leader starts
         * its task only after the claim has arrived, and reads its clock again when the task has ended. So the record
         * of a run's end is at least as recent as the arrival of its claim.
         */
        private OptionalLong followRun(Optional<JobRecord> record, boolean isPrompt) {
            Run run = record.flatMap(SeenEntry::newestRun).orElse(null);
            if (run == null || run.token() < highestToken) {
                return latest.servedNanos;
            }
            long now = nanos.getAsLong();
            if (run.token() > highestToken) {
                highestToken = run.token();
                claimedNanos = isPrompt ? OptionalLong.of(now) : OptionalLong.empty();
            }
            if (claimedNanos.isEmpty() || run.outcome() == Outcome.RUNNING || run.outcome() == Outcome.LOST) {
                return latest.servedNanos;
            }
            long claimed = claimedNanos.getAsLong();
            claimedNanos = OptionalLong.empty();
            // The run's duration counts only if the leader has decided the due times in it. A correction does not.
            boolean hasDecided = !firstCursor(record).equals(firstCursor(latest.record));
            long tookNanos = hasDecided ? TimeUnit.NANOSECONDS.convert(run.took()) : 0;
            return OptionalLong.of(claimed + Math.min(tookNanos, now - claimed));
        }
    }

    private static Optional<Run> newestRun(JobRecord record) {
        return record.runs().stream()
                .filter(run -> run.outcome() != Outcome.SKIPPED)
                .findFirst();
    }

    private static Optional<Cursor> firstCursor(Optional<JobRecord> record) {
        return record.flatMap(each -> each.cursors().stream().findFirst());
    }

    /** Returns the entry that a batch brings; empty if it was deleted, or was never there. */
    static Optional<Entry> entryIn(WatchBatch batch) {
        return batch.changes().stream()
                .filter(WatchBatch.Change.Put.class::isInstance)
                .map(change -> ((WatchBatch.Change.Put) change).entry())
                .findFirst();
    }
}
