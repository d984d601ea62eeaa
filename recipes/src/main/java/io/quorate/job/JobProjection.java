package io.quorate.job;

import io.quorate.ForAuthors;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;

/**
 * Computes the {@link JobSnapshot} that a watcher of a job shows, from the job's stored entry. If the entry cannot be
 * read, the last snapshot remains.
 */
@ForAuthors
public final class JobProjection implements Projection<JobSnapshot> {

    static final JobSnapshot NOTHING =
            new JobSnapshot(0, Optional.empty(), Optional.empty(), List.of(), Optional.empty());

    private JobSnapshot latest = NOTHING;

    /** Creates a projection for the entry of one job. */
    public JobProjection() {}

    @Override
    public JobSnapshot empty() {
        return NOTHING;
    }

    @Override
    public JobSnapshot apply(WatchBatch batch) {
        SeenEntry.entryIn(batch)
                .ifPresent(entry -> JobRecord.read(entry)
                        .map(record -> record.snapshot(entry.modRevision()))
                        .filter(snapshot -> !snapshot.equals(latest))
                        .ifPresent(snapshot -> latest = snapshot));
        return latest;
    }
}
