package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.RestoreResult;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;

/**
 * Moves a namespace to another backend. At no time do both serve clients:
 *
 * <ol>
 *   <li>The source becomes {@code MOVING}, and the target {@code RESTORING}.
 *   <li>The clients of the source give up their leases. Then the target receives the entries.
 *   <li>The source becomes {@code MOVED}. From here on the move cannot be cancelled.
 *   <li>The target becomes {@code ACTIVE}.
 * </ol>
 *
 * <p>Both generations contain the id of the move, so that a second call knows how far the first one came.
 */
final class Move {

    private final OpenNamespace source;
    private final OpenNamespace target;
    private final String location;
    private final BackupOptions options;
    private final Backup backup;
    private final Restore restore;

    Move(OpenNamespace source, OpenNamespace target, String location, Backups.Recipes recipes, BackupOptions options) {
        this.source = source;
        this.target = target;
        this.location = location;
        this.options = options;
        this.backup = new Backup(source, recipes, options, Optional.empty());
        this.restore = new Restore(target, recipes, options);
    }

    RestoreResult run() throws IOException, InterruptedException {
        source.outer().ensureActive();
        OpenNamespace.Marker marker = source.marker();
        Generation before = marker.generation();
        if (before.state() == Generation.State.MOVED) {
            return finish(marker);
        }
        // A trial finds most obstacles while the clients still work.
        try (FileChannel channel = PrivateFiles.temporary(Optional.empty())) {
            BackupFile file = new BackupFile(channel, "a temporary file");
            backup.writeTo(file);
            restore.check(file);
        }
        restore.checkTarget();
        String id =
                "move-" + source.session.id() + "-" + options.clock().instant().toEpochMilli();
        Generation moving = before.in(Generation.State.MOVING, id, location);
        long revision =
                source.change(Commit.builder().op(marker.changeTo(moving)).build());
        try {
            return copy(moving, revision);
        } catch (IOException | RuntimeException e) {
            reopenSource(moving, revision, e);
            throw e;
        }
    }

    /** Completes a move that has passed the point of no return. */
    private RestoreResult finish(OpenNamespace.Marker marker) throws IOException, InterruptedException {
        Generation moved = marker.generation();
        Generation arrived = target.marker().generation();
        if (!arrived.source().equals(moved.source()) || !arrived.location().isEmpty()) {
            throw new TransferRefusedException("the data has already moved to " + moved.location()
                    + "; move it from there. If that place is lost, take a backup here and restore it");
        }
        if (arrived.state() == Generation.State.ACTIVE) {
            return new RestoreResult(0, arrived.start(), List.of("this move was already complete"));
        }
        return copy(moved, marker.entry().orElseThrow().modRevision());
    }

    private RestoreResult copy(Generation closed, long revision) throws IOException, InterruptedException {
        // First of all, because the source already names the target to its clients.
        Restore.Claim early = restore.claim(checkApart(closed), 0, closed.source());
        try (FileChannel channel = PrivateFiles.temporary(Optional.empty())) {
            BackupFile file = new BackupFile(channel, "a temporary file");
            Backup.Taken taken = backup.writeTo(file);
            BackupSummary summary = restore.check(file).summary();

            source.awaitRelease(taken.survey().tickets, options);

            Restore.Claim claim = early.above(summary.revision());
            long entries = restore.load(claim, file, summary);
            Bytes moved =
                    closed.in(Generation.State.MOVED, closed.source(), location).format();
            source.change(Commit.builder()
                    .op(new Op.Update(Generation.KEY, moved, revision))
                    .build());
            restore.activate(claim);
            return new RestoreResult(entries, claim.generation().start(), List.of());
        }
    }

    /** Checks the target again. Two URIs can name the same place, or one place and a part of it. */
    private Survey checkApart(Generation closed) throws IOException, InterruptedException {
        if (target.marker().generation().equals(closed)
                || target.readOuter().source().equals(closed.source())) {
            throw overlap();
        }
        Survey found = restore.checkTarget();
        if (found.generations.containsValue(closed)) {
            throw overlap();
        }
        return found;
    }

    private static TransferRefusedException overlap() {
        return new TransferRefusedException(
                "the target is the source, or one lies within the other; choose another target");
    }

    /** Lets clients use the source again after a failure. That has no effect once the source is marked as moved. */
    private void reopenSource(Generation moving, long revision, Exception failure) throws InterruptedException {
        Bytes active = moving.in(Generation.State.ACTIVE, "", "").format();
        try {
            source.change(Commit.builder()
                    .op(new Op.Update(Generation.KEY, active, revision))
                    .build());
        } catch (QuorateException e) {
            failure.addSuppressed(e);
        }
    }

    /** Lets clients use the source of an interrupted move again. Returns false if there is no such move. */
    static boolean cancel(OpenNamespace source) throws InterruptedException {
        OpenNamespace.Marker marker = source.marker();
        Generation generation = marker.generation();
        if (generation.state() == Generation.State.MOVED) {
            throw new TransferRefusedException("the data has moved to " + generation.location()
                    + ", which may serve clients; run the move again to complete it, or move the data back");
        }
        if (generation.state() == Generation.State.MOVING) {
            Generation active = generation.in(Generation.State.ACTIVE, "", "");
            source.change(Commit.builder().op(marker.changeTo(active)).build());
        }
        return generation.state() == Generation.State.MOVING;
    }
}
