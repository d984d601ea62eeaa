package io.quorate.internal.client;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Op;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.WatchBatch;
import java.util.List;

/**
 * Translates the revisions in requests and results between a client and its backend, for {@link GenerationSession}.
 * After a restore or a move, clients add the offset of the new {@link Generation} to the backend's revisions, so that
 * fencing tokens keep rising.
 */
final class Revisions {

    private Revisions() {}

    static Commit toBackend(Generation generation, Commit commit) {
        if (generation.offset() == 0) {
            return commit;
        }
        return new Commit(
                commit.guards().stream()
                        .map(guard -> toBackend(generation, guard))
                        .toList(),
                commit.ops().stream().map(op -> toBackend(generation, op)).toList());
    }

    private static Guard toBackend(Generation generation, Guard guard) {
        if (guard instanceof Guard.Unchanged unchanged) {
            return Guard.unchanged(guard.key(), generation.toBackend(unchanged.modRevision()));
        }
        return guard instanceof Guard.HeldBy held
                ? new Guard.HeldBy(guard.key(), generation.toBackend(held.revision()))
                : guard;
    }

    private static Op toBackend(Generation generation, Op op) {
        if (op instanceof Op.Update update) {
            return new Op.Update(op.key(), update.value(), generation.toBackend(update.expectedRevision()));
        }
        return op instanceof Op.Delete delete
                ? new Op.Delete(op.key(), generation.toBackend(delete.expectedRevision()))
                : op;
    }

    static Ticket toBackend(Generation generation, Ticket ticket) {
        return generation.offset() == 0 ? ticket : at(generation.toBackend(ticket.revision()), ticket);
    }

    static List<Ticket> toClient(Generation generation, List<Ticket> tickets) {
        return tickets.stream()
                .map(ticket -> at(generation.toClient(ticket.revision()), ticket))
                .toList();
    }

    private static Ticket at(long revision, Ticket ticket) {
        return new Ticket(ticket.queue(), ticket.place(), revision, ticket.owner(), ticket.ahead());
    }

    static Listing toClient(Generation generation, Listing listing) {
        return new Listing(
                listing.parent(),
                listing.parentExists(),
                listing.keys(),
                listing.entries().stream().map(generation::toClient).toList());
    }

    static Snapshot toClient(Generation generation, Snapshot snapshot) {
        return new Snapshot(
                snapshot.prefix(),
                generation.toClient(snapshot.revision()),
                snapshot.entries().stream().map(generation::toClient).toList());
    }

    static WatchBatch toClient(Generation generation, WatchBatch batch) {
        List<WatchBatch.Change> changes = batch.changes().stream()
                .map(change -> change instanceof WatchBatch.Change.Put put
                        ? new WatchBatch.Change.Put(generation.toClient(put.entry()))
                        : change)
                .toList();
        return new WatchBatch(generation.toClient(batch.revision()), batch.initial(), batch.gap(), changes);
    }

    /** Returns the failure of a commit with the revisions that the caller has written. */
    static Throwable toClient(Generation generation, Commit commit, Throwable failure) {
        if (generation.offset() == 0 || !(failure instanceof CommitFailedException failed)) {
            return failure;
        }
        int index = failed.index();
        if (failed.reason() == CommitFailedException.Reason.GUARD_FAILED) {
            return CommitFailedException.guardFailed(index, commit.guards().get(index));
        }
        if (failed.reason() == CommitFailedException.Reason.UNEXPECTED_REVISION) {
            Op op = commit.ops().get(index);
            long expected =
                    op instanceof Op.Update update ? update.expectedRevision() : ((Op.Delete) op).expectedRevision();
            return CommitFailedException.unexpectedRevision(index, op.key(), expected);
        }
        return failure;
    }
}
