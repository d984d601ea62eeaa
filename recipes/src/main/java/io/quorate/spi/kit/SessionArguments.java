package io.quorate.spi.kit;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.TooLargeException;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the arguments of a {@link Session}'s operations, before anything is sent.
 *
 * <p>A key must also fit the grammar together with the session's namespace. Otherwise a check throws
 * {@link InvalidKeyException}. Immutable.
 */
@ForAuthors
public final class SessionArguments {

    /** The end of the longest name that a ticket can have after its label. */
    private static final String LONGEST_SUFFIX = "-" + "0".repeat(32) + "-" + "0".repeat(11);

    private final SessionId session;
    private final Key namespace;
    private final Capabilities capabilities;

    /** Creates the checks of one session. */
    public SessionArguments(SessionId session, SessionOptions options, Capabilities capabilities) {
        this.session = requireNonNull(session, "session");
        this.namespace = options.namespace();
        this.capabilities = requireNonNull(capabilities, "capabilities");
    }

    /** Checks the key of {@link Session#get}, which must not be the root. */
    public void checkGet(Key key) {
        refuseRoot(key, "read");
        checkKey(key);
    }

    /** Checks the key of {@link Session#list} or {@link Session#snapshot}, which may be the root. */
    public void checkKey(Key key) {
        if (!key.isRoot() && !namespace.isRoot()) {
            namespace.resolve(key.toString());
        }
    }

    /**
     * Checks the argument of {@link Session#commit}.
     *
     * @throws TooLargeException if the commit exceeds the capabilities
     */
    public void checkCommit(Commit commit) {
        capabilities.check(commit);
        commit.guards().forEach(guard -> checkKey(guard.key()));
        commit.ops().forEach(op -> checkKey(op.key()));
    }

    /**
     * Checks the arguments of {@link Session#enqueueAll}. Each queue must leave room for the keys of its tickets.
     *
     * @throws IllegalArgumentException if the label is malformed, or if there is no queue or one occurs twice
     * @throws TooLargeException if the value or the number of queues exceeds the capabilities
     */
    public void checkEnqueue(List<Key> queues, String label, @Nullable Bytes value) {
        capabilities.check(queues);
        TicketName.checkLabel(label);
        for (Key queue : queues) {
            refuseRoot(queue, "used as a queue");
            TicketName.refuseReserved(queue);
            capabilities.check(queue, value);
            checkKey(queue.child(label + LONGEST_SUFFIX));
        }
    }

    /**
     * Checks the argument of {@link Session#dequeue}.
     *
     * @throws IllegalArgumentException if the ticket belongs to another session
     */
    public void checkDequeue(Ticket ticket) {
        if (!ticket.owner().equals(session)) {
            throw new IllegalArgumentException(printable(
                    "the ticket " + ticket.key() + " belongs to session " + ticket.owner() + ", not to " + session));
        }
    }

    /** Checks the arguments of {@link Session#watch}. Only a subtree may begin at the root. */
    public void checkWatch(Key key, Watch.Scope scope) {
        if (scope != Watch.Scope.SUBTREE) {
            refuseRoot(key, "watched with this scope");
        }
        checkKey(key);
    }

    private static void refuseRoot(Key key, String what) {
        if (key.isRoot()) {
            throw new InvalidKeyException("/", "the root cannot be " + what, 0);
        }
    }
}
