package io.quorate.spi.kit;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionId;
import io.quorate.spi.EnqueueAttempt;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Turns the parts of a store's {@link Exchange.Reply} into the results or exceptions of an {@link ExchangeSession}'s
 * operations.
 */
final class Replies {

    private Replies() {}

    /**
     * Returns the result of a commit, or throws its refusal. The index of a refusal is that of a guard or an operation.
     */
    static CommitResult ofCommit(Commit commit, Exchange.Result result) {
        throwIfFailed(result);
        if (!(result instanceof Exchange.Result.Refused refused)) {
            return new CommitResult(((Exchange.Result.Applied) result).revision());
        }
        int index = refused.index();
        if (refused.reason() == CommitFailedException.Reason.GUARD_FAILED) {
            throw CommitFailedException.guardFailed(index, commit.guards().get(index));
        }
        Op op = commit.ops().get(index);
        throw switch (refused.reason()) {
            case KEY_EXISTS -> CommitFailedException.keyExists(index, op.key());
            case NO_SUCH_KEY -> CommitFailedException.noSuchKey(index, op.key());
            case HAS_CHILDREN -> CommitFailedException.hasChildren(index, op.key());
            case PARENT_IS_OWNED -> CommitFailedException.parentIsOwned(index, op.key());
            case UNEXPECTED_REVISION ->
                CommitFailedException.unexpectedRevision(
                        index,
                        op.key(),
                        op instanceof Op.Update update
                                ? update.expectedRevision()
                                : ((Op.Delete) op).expectedRevision());
            case GUARD_FAILED, FOREIGN_ENTRY ->
                new IllegalArgumentException("no operation fails with " + refused.reason());
        };
    }

    /**
     * Returns the new ticket (queue entry) of each queue. For each queue, the store sends the names of the tickets
     * ahead, if requested, and then that of the new one. A refusal means that a session owns the queue or a key above
     * it.
     */
    static List<Ticket> ofEnqueue(List<Key> queues, SessionId owner, Exchange.Result result) {
        throwIfFailed(result);
        if (result instanceof Exchange.Result.Refused refused) {
            throw CommitFailedException.parentIsOwned(refused.index(), queues.get(refused.index()));
        }
        Exchange.Result.Enqueued enqueued = (Exchange.Result.Enqueued) result;
        List<Ticket> tickets = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            Key queue = queues.get(i);
            List<QueueEntry> line = entriesOf(queue, enqueued.queues().get(i));
            int last = line.size() - 1;
            tickets.add(new Ticket(queue, line.get(last), enqueued.revision(), owner, line.subList(0, last)));
        }
        return List.copyOf(tickets);
    }

    static EnqueueAttempt ofAttempt(List<Key> queues, SessionId owner, Exchange.Result result) {
        return result instanceof Exchange.Result.Occupied occupied
                ? new EnqueueAttempt(
                        List.of(),
                        IntStream.range(0, queues.size())
                                .mapToObj(i -> entriesOf(
                                        queues.get(i), occupied.queues().get(i)))
                                .toList())
                : new EnqueueAttempt(ofEnqueue(queues, owner, result), List.of());
    }

    private static List<QueueEntry> entriesOf(Key queue, List<TicketName> names) {
        return names.stream()
                .map(name -> new QueueEntry(queue.child(name.toString()), name))
                .toList();
    }

    private static void throwIfFailed(Exchange.Result result) {
        if (result instanceof Exchange.Result.Failed failed) {
            throw failed.cause();
        }
    }

    /** Returns the listing of a parent from the entries of the parent and its children, which are ordered by key. */
    static Listing ofList(Key parent, Listing.Content content, List<Entry> entries) {
        List<Entry> children = entries.stream()
                .filter(entry -> !entry.key().equals(parent))
                .sorted(Comparator.comparingLong(Entry::createRevision))
                .toList();
        if (content == Listing.Content.NAMES && children.size() > Listing.MAX_NAMES) {
            throw Listing.tooManyNames(parent);
        }
        return new Listing(
                parent,
                // Whether the parent exists: the root always does, any other one if its entry was filtered out.
                parent.isRoot() || children.size() < entries.size(),
                children.stream().map(Entry::key).toList(),
                content == Listing.Content.ENTRIES ? children : List.of());
    }
}
