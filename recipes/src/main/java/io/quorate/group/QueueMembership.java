package io.quorate.group;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.TooLargeException;
import io.quorate.recipe.PersistentTicket;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.spi.Ticket;
import java.util.concurrent.CompletableFuture;

/** A membership that is a ticket in the queue of the group. */
public final class QueueMembership implements Membership {

    private static final String LABEL = "m";

    private final RecipeContext context;
    private final String kind;
    private final String name;
    private final SerialExecutor serialExecutor;
    private final PersistentTicket ticket;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile Subscription registration = () -> {};
    private volatile boolean closed;

    private QueueMembership(RecipeContext context, String kind, String name, Key queue, Bytes data) {
        this.context = context;
        this.kind = kind;
        this.name = name;
        this.serialExecutor = new SerialExecutor(toString(), Runnable::run);
        this.ticket = new PersistentTicket(context, serialExecutor, toString(), queue, LABEL, note(data), () -> {});
    }

    /**
     * Returns a membership that has begun to join.
     *
     * @param kind what the members form, in a word, such as {@code group}
     * @throws TooLargeException if the data is too large
     */
    public static QueueMembership join(RecipeContext context, String kind, String name, Key queue, Bytes data) {
        QueueMembership membership = new QueueMembership(context, kind, name, queue, data);
        membership.registration = context.onClose(() -> {
            membership.close();
            // Its entry goes with the session.
            return CompletableFuture.completedFuture(null);
        });
        membership.serialExecutor.execute(membership.ticket::join);
        return membership;
    }

    private Bytes note(Bytes data) {
        requireNonNull(data, "data");
        if (data.size() > MAX_DATA_BYTES) {
            throw new TooLargeException("bytes in the data of a member of '" + name + "'", MAX_DATA_BYTES, data.size());
        }
        return MemberNote.of(Bytes.utf8(context.ownerName()), data);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public State state() {
        if (closed) {
            return new State.Closed();
        }
        Ticket current = ticket.ticket();
        return current == null ? new State.Joining(ticket.lastFailure()) : new State.Joined(current.revision());
    }

    @Override
    public void update(Bytes data) {
        Bytes note = note(data);
        if (closed) {
            context.ensureOpen();
            throw new IllegalStateException(printable(toString() + " is closed; create another"));
        }
        serialExecutor.execute(() -> ticket.update(note));
    }

    /**
     * Completes when the backend has confirmed the latest data. It never does if the membership is closed before that.
     */
    public CompletableFuture<Void> whenWritten() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        serialExecutor.execute(() -> ticket.whenWritten().thenAccept(written::complete));
        return written;
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (!closed) {
            closed = true;
            registration.close();
            serialExecutor.execute(() -> ticket.close().thenAccept(left::complete));
        }
        return left.copy();
    }

    @Override
    public void close() {
        closeAsync();
    }

    @Override
    public String toString() {
        return printable("membership in " + kind + " '" + name + "'");
    }
}
