package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.AuditedAction;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * One restore's or move's exclusive hold on a target namespace, which stays closed to clients from {@link #take} until
 * {@link #activate}. A later claim takes it over, and each further write of this one then fails. Not thread-safe.
 *
 * <p>The namespace's {@link Generation} is one entry, which says whether it is closed. The {@link Marker} is a snapshot
 * of that entry and its children, which record progress: {@code BEFORE} keeps the value for a cancellation, and
 * {@code WRITTEN} exists once entries may have changed. The {@link CommitChain}, which writes the entries, adds a
 * <i>run</i> child that guards all its commits, and a sequence child that orders them.
 */
final class Claim {

    final CommitChain chain;

    /** The marker from before this claim. */
    final Marker found;

    private final OpenNamespace target;
    private Generation generation;

    /** The backend's revision of this claim's last change of the generation. The next one fails if it differs. */
    private long revision;

    Claim(OpenNamespace target, Marker found, Generation generation) {
        this.target = target;
        this.found = found;
        this.generation = generation;
        this.chain = new CommitChain(target, target.session.id() + "-" + found.revision());
    }

    /** Closes the namespace, and stops an earlier restore. */
    void take(AuditedAction action) throws InterruptedException {
        revision = target.change(takeover(), action);
    }

    /** Returns the commit that closes the namespace. It deletes the runs of earlier claims, whose commits then fail. */
    private Commit takeover() {
        Commit.Builder commit = found.closeAs(generation);
        found.children().filter(CommitChain::isRun).forEach(commit::delete);
        return chain.begin(commit).build();
    }

    /** Returns whether the marker shows a claim that began after this one had read it. */
    boolean isTakenOverIn(Marker marker) {
        return marker.children()
                .filter(CommitChain::isRun)
                .anyMatch(run -> !run.equals(chain.runKey()) && !found.has(run));
    }

    /** Returns the revision of clients at which the new generation begins. */
    long start() {
        return generation.start();
    }

    /** Returns the backend's revision of the last step. */
    long revision() {
        return revision;
    }

    /**
     * Raises the offset that clients add to revisions, so that fencing tokens also exceed a floor. The next change of
     * the generation stores that.
     */
    void raiseTo(long floor) {
        long more = Math.max(0, floor - generation.start());
        generation = new Generation(
                generation.state(), generation.offset() + more, generation.start() + more, generation.source(), "");
    }

    /** Records a checkpoint as a child of the {@link Marker}, unless an earlier claim has. */
    void reach(Key checkpoint, String value) throws InterruptedException {
        Commit.Builder commit = changeTo(generation.format());
        revision =
                target.change((found.has(checkpoint) ? commit : commit.create(checkpoint, Bytes.utf8(value))).build());
    }

    /** Deletes all entries except the audit logs, and returns the keys of those. */
    Set<Key> clear(BackupOptions options) throws IOException, InterruptedException {
        NavigableSet<Key> keys = new TreeSet<>();
        Set<Key> kept = new HashSet<>();
        Survey.of(
                target,
                options,
                item -> (AuditLog.contains(item.entry().key()) ? kept : keys)
                        .add(item.entry().key()));
        long done = 0;
        for (Key key : keys.descendingSet()) {
            if (done++ % Restore.REPORT_INTERVAL == 0) {
                options.progress().accept(new Progress(Progress.Phase.DELETING, done - 1, keys.size()));
            }
            chain.delete(key);
        }
        chain.flush();
        return kept;
    }

    /** Opens the namespace in its new generation. */
    void activate(AuditedAction action) throws InterruptedException {
        end(generation.in(Generation.State.ACTIVE, generation.source(), "").format(), action);
    }

    /**
     * Gives a closed target its former state.
     *
     * @throws TransferRefusedException if the deletion of its former entries has begun
     */
    static void cancel(OpenNamespace target, Marker marker) throws InterruptedException {
        if (marker.replaced().isPresent()) {
            throw new TransferRefusedException(target.name() + " stays closed, because the deletion of its entries has"
                    + " begun. Run the command again, or restore the former entries from "
                    + marker.replaced().get() + " (--replace)");
        }
        if (!marker.has(Marker.BEFORE)) {
            throw new TransferRefusedException(
                    "the former state of " + target.name() + " is unknown; restore a backup (--replace)");
        }
        Claim claim = new Claim(target, marker, marker.generation());
        try {
            claim.revision = target.change(claim.takeover());
            if (marker.has(Marker.WRITTEN)) {
                claim.clear(BackupOptions.defaults());
            }
            String source = marker.generation().source();
            claim.end(
                    marker.formerValue(),
                    target.action(source.startsWith(Move.ID_PREFIX) ? "move cancel" : "restore cancel", source));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (QuorateException e) {
            throw Rollback.afterWrites(e, "the target " + target.name() + " may be open or closed");
        } finally {
            claim.chain.abandon();
        }
    }

    /** Stores the final value of the generation, and deletes its children. */
    private void end(Bytes value, AuditedAction action) throws InterruptedException {
        Commit.Builder commit = changeTo(value);
        // Each interrupted restore has left one sequence child, so they may not all fit. A later restore removes the
        // rest. The commit needs room for the update and the audit record.
        target.marker()
                .children()
                .sorted(Comparator.comparing(CommitChain::isSequenceKey))
                .limit(target.session.capabilities().maxCommitSize() - 2L)
                .forEach(commit::delete);
        target.change(commit.build(), action);
    }

    private Commit.Builder changeTo(Bytes value) {
        return Commit.builder().op(new Op.Update(Generation.KEY, value, revision));
    }
}
