package io.quorate.embedded.internal.tree.txn;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.spi.TicketName;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to the leader, which turns it into a {@link Txn}. Keys are absolute. */
public sealed interface Request {

    /** Returns roughly how many bytes of memory the request takes. */
    default long weight() {
        return ITEM_BYTES;
    }

    /** The estimated memory of a request, a guard or a change, without the value. */
    long ITEM_BYTES = 192;

    private static long sizeOf(@Nullable Bytes value) {
        return value == null ? 0 : value.size();
    }

    /** Returns the bytes of the keys and values of a commit, and a number of bytes for each guard and operation. */
    static long sizeOf(Commit commit, long itemBytes) {
        long size = itemBytes * (commit.guards().size() + commit.ops().size());
        for (Guard guard : commit.guards()) {
            size += guard.key().toString().length();
        }
        for (Op op : commit.ops()) {
            size += op.key().toString().length();
            if (op instanceof Op.Create create) {
                size += sizeOf(create.value());
            } else if (op instanceof Op.Update update) {
                size += sizeOf(update.value());
            }
        }
        return size;
    }

    /**
     * Opens a session.
     *
     * @param password 128 random bits from the member that serves the client
     * @param timeoutMillis the granted timeout, positive
     * @param ownerName the name that people see; 1 to 128 characters
     */
    @SuppressWarnings("ArrayRecordComponent")
    record OpenSession(byte[] password, int timeoutMillis, String ownerName) implements Request {

        /** The greatest length of an owner name. */
        public static final int MAX_OWNER_NAME = 128;

        /** Checks the ranges above. */
        public OpenSession {
            if (password.length != Txn.OpenSession.PASSWORD_BYTES) {
                throw new IllegalArgumentException("a password has " + Txn.OpenSession.PASSWORD_BYTES + " bytes");
            }
            if (timeoutMillis <= 0) {
                throw new IllegalArgumentException("a session timeout must be positive, but is " + timeoutMillis);
            }
            if (ownerName.isEmpty() || ownerName.length() > MAX_OWNER_NAME) {
                throw new IllegalArgumentException("an owner name has 1 to " + MAX_OWNER_NAME + " characters");
            }
            // An unpaired surrogate has no encoding, so the members would store another name than the leader.
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(ownerName)) {
                throw new IllegalArgumentException("an owner name must be well-formed text");
            }
            password = password.clone();
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return "OpenSession[" + ownerName + ", " + timeoutMillis + " ms]";
        }
    }

    /** A request that needs an open session. */
    sealed interface OfSession extends Request {
        /** Returns the id of the session. */
        long session();
    }

    /**
     * Closes a session. Repeating the request changes nothing.
     *
     * @param expired whether the leader expired it; otherwise its client closed it
     */
    record CloseSession(long session, boolean expired) implements OfSession {}

    /** Removes the nodes that {@link StateMachine#reapable} returned, unless they are in use again. */
    record Reap(List<String> paths) implements Request {

        /** Copies the list. */
        public Reap {
            paths = List.copyOf(paths);
        }
    }

    /**
     * A request of a session that does not number its operations. ZooKeeper's clients never repeat a request: after a
     * lost connection they send other ones over the next connection.
     *
     * <p>A request may be under way when its client has lost the connection, and must not take effect after later ones.
     * So the leader refuses what comes over any other connection than the last one that was {@linkplain Claim claimed}.
     */
    sealed interface Unnumbered extends OfSession {

        /** Returns the number of the connection; each has another one. */
        long connection();
    }

    /** Makes a connection the only one from which the leader accepts requests of the session. */
    record Claim(long session, long connection) implements Unnumbered {}

    /**
     * Carries out operations in their order, all or none of them. Without operations it is a sign of life.
     *
     * @param client what the client has proven to be, by which the access lists permit the operations
     */
    record Batch(long session, long connection, List<AccessList.Identity> client, List<TreeOp> ops)
            implements Unnumbered {

        /** Copies the lists. */
        public Batch {
            client = List.copyOf(client);
            ops = List.copyOf(ops);
        }

        @Override
        public long weight() {
            long weight = ITEM_BYTES * (1 + ops.size());
            for (AccessList.Identity identity : client) {
                weight += ITEM_BYTES / 2 + identity.name().length();
            }
            for (TreeOp op : ops) {
                weight += op.path().length();
                if (op instanceof TreeOp.Create create) {
                    weight += sizeOf(create.value()) + create.access().sizeInBytes();
                } else if (op instanceof TreeOp.Update update) {
                    weight += sizeOf(update.value());
                } else if (op instanceof TreeOp.Permit permit) {
                    weight += permit.access().sizeInBytes();
                }
            }
            return weight;
        }
    }

    /**
     * An operation of a session. It takes effect exactly once, however often the client sends it.
     *
     * <p>The client numbers its operations from 1 without gaps, in the order in which they take effect. After a
     * reconnection it first repeats the unanswered ones in order.
     */
    sealed interface Operation extends OfSession {

        /** Returns the number of the operation within the session. */
        long operation();

        /** Returns the number up to which the client has received all results. The members forget these. */
        long acknowledged();
    }

    /** Commits a batch. */
    record Write(long session, long operation, long acknowledged, Commit commit) implements Operation {

        @Override
        public long weight() {
            return ITEM_BYTES + sizeOf(commit, ITEM_BYTES);
        }
    }

    /**
     * Creates a ticket in each of several queues, or in none.
     *
     * @param queues the queues, at least one, all different and not {@link Key#ROOT}; missing queues and parents are
     *     created as containers
     * @param label the label of the tickets, see {@link TicketName}
     * @param id the random id of the tickets, see {@link TicketName}
     * @param value the value of each ticket, or {@code null} for none
     */
    record Enqueue(
            long session,
            long operation,
            long acknowledged,
            List<Key> queues,
            String label,
            String id,
            @Nullable Bytes value)
            implements Operation {

        /** Checks the rules above and copies the list. */
        public Enqueue {
            queues = List.copyOf(queues);
            if (queues.isEmpty() || (queues.size() > 1 && new HashSet<>(queues).size() != queues.size())) {
                throw new IllegalArgumentException("name at least one queue, and none twice");
            }
            if (queues.contains(Key.ROOT)) {
                throw new IllegalArgumentException("the root cannot be a queue");
            }
            // The name checks the label and the id.
            new TicketName(label, id, 0);
        }

        @Override
        public long weight() {
            return ITEM_BYTES * (1 + queues.size()) + sizeOf(value);
        }
    }

    /**
     * Replaces an operation whose content the leader dropped because too many bytes were waiting. It fails with the
     * result {@code why} in its turn, so that later operations keep their numbers. Members never send it.
     */
    record Refused(long session, long operation, long acknowledged, Result why) implements Operation {}

    /** Removes a ticket, if it exists. */
    record Dequeue(long session, long operation, long acknowledged, Key ticket) implements Operation {

        /** Checks that the key is valid for a ticket. */
        public Dequeue {
            if (!TicketName.isReserved(ticket.name())) {
                throw new IllegalArgumentException(printable(ticket + " is not the key of a ticket"));
            }
        }
    }
}
