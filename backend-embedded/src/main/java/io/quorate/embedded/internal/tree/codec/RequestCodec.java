package io.quorate.embedded.internal.tree.codec;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes requests as members send them to their leader. Each request has exactly one form: a type code, and then its
 * fields. The codes are part of the wire format. A bound on a string of n characters is 3n bytes of UTF-8. Stateless.
 *
 * <p>A commit of an embedded session consists of guards ({@code GUARD_*}) and operations ({@code OP_*}). A batch of a
 * ZooKeeper client consists of tree operations ({@code TREE_*}). Each group numbers its codes separately.
 */
public final class RequestCodec {

    private static final int OPEN_SESSION = 1;
    private static final int CLOSE_SESSION = 2;
    private static final int REAP = 3;
    private static final int WRITE = 4;
    private static final int ENQUEUE = 5;
    private static final int DEQUEUE = 6;
    private static final int CLAIM = 8;
    private static final int BATCH = 9;

    private static final int GUARD_EXISTS = 1;
    private static final int GUARD_UNCHANGED = 2;
    private static final int GUARD_HELD_BY = 3;

    private static final int OP_CREATE = 1;
    private static final int OP_CREATE_OWNED = 2;
    private static final int OP_UPDATE = 3;
    private static final int OP_DELETE = 4;

    private static final int TREE_CREATE = 1;
    private static final int TREE_UPDATE = 2;
    private static final int TREE_DELETE = 3;
    private static final int TREE_CHECK = 4;
    private static final int TREE_PERMIT = 5;

    private static final int MAX_TICKET_TEXT = 64;

    private RequestCodec() {}

    // ---- writing

    /** Writes a request. */
    public static void write(BinaryOutput output, Request request) {
        switch (request) {
            case Request.Operation operation -> writeOperation(output, operation);
            case Request.OpenSession open -> {
                output.octet(OPEN_SESSION);
                output.raw(open.password());
                output.number(open.timeoutMillis());
                output.text(open.ownerName());
            }
            case Request.CloseSession close -> {
                output.octet(CLOSE_SESSION);
                output.number(close.session());
                output.flag(close.expired());
            }
            case Request.Reap reap -> {
                output.octet(REAP);
                output.number(reap.paths().size());
                reap.paths().forEach(output::text);
            }
            case Request.Claim claim -> {
                output.octet(CLAIM);
                output.number(claim.session());
                output.fixed(claim.connection());
            }
            case Request.Batch batch -> {
                output.octet(BATCH);
                output.number(batch.session());
                output.fixed(batch.connection());
                output.number(batch.client().size());
                batch.client().forEach(identity -> AccessListCodec.write(output, identity));
                output.number(batch.ops().size());
                batch.ops().forEach(op -> writeTreeOp(output, op));
            }
            default -> throw new IllegalArgumentException("members never send " + request);
        }
    }

    private static void writeOperation(BinaryOutput output, Request.Operation operation) {
        switch (operation) {
            case Request.Write write -> {
                begin(output, WRITE, write);
                writeCommit(output, write.commit());
            }
            case Request.Enqueue enqueue -> {
                begin(output, ENQUEUE, enqueue);
                output.number(enqueue.queues().size());
                enqueue.queues().forEach(queue -> output.text(queue.toString()));
                output.text(enqueue.label());
                output.text(enqueue.id());
                output.data(NodeChange.dataOf(enqueue.value()));
            }
            case Request.Dequeue dequeue -> {
                begin(output, DEQUEUE, dequeue);
                output.text(dequeue.ticket().toString());
            }
            default -> throw new IllegalArgumentException("members never send " + operation);
        }
    }

    private static void begin(BinaryOutput output, int type, Request.Operation operation) {
        output.octet(type);
        output.number(operation.session());
        output.number(operation.operation());
        output.number(operation.acknowledged());
    }

    private static void writeCommit(BinaryOutput output, Commit commit) {
        output.number(commit.guards().size());
        commit.guards().forEach(guard -> writeGuard(output, guard));
        output.number(commit.ops().size());
        commit.ops().forEach(op -> writeOp(output, op));
    }

    private static void writeGuard(BinaryOutput output, Guard guard) {
        switch (guard) {
            case Guard.Exists exists -> begin(output, GUARD_EXISTS, exists.key());
            case Guard.Unchanged unchanged -> {
                begin(output, GUARD_UNCHANGED, unchanged.key());
                output.signed(unchanged.modRevision());
            }
            case Guard.HeldBy held -> {
                begin(output, GUARD_HELD_BY, held.key());
                output.signed(held.revision());
            }
            default -> throw new IllegalArgumentException("a commit splits this guard into simple ones: " + guard);
        }
    }

    private static void writeOp(BinaryOutput output, Op op) {
        if (op instanceof Op.Create create) {
            begin(output, create.lifetime() == Op.Lifetime.SESSION ? OP_CREATE_OWNED : OP_CREATE, create.key());
            output.data(NodeChange.dataOf(create.value()));
        } else if (op instanceof Op.Update update) {
            begin(output, OP_UPDATE, update.key());
            output.data(NodeChange.dataOf(update.value()));
            output.signed(update.expectedRevision());
        } else if (op instanceof Op.Delete delete) {
            begin(output, OP_DELETE, delete.key());
            output.signed(delete.expectedRevision());
        }
    }

    private static void writeTreeOp(BinaryOutput output, TreeOp op) {
        if (op instanceof TreeOp.Create create) {
            begin(output, TREE_CREATE, op.path());
            output.data(NodeChange.dataOf(create.value()));
            output.octet(create.mode().number());
            output.number(create.ttlMillis());
            AccessListCodec.write(output, create.access());
        } else if (op instanceof TreeOp.Update update) {
            begin(output, TREE_UPDATE, op.path());
            output.data(NodeChange.dataOf(update.value()));
            output.signed(update.version());
        } else if (op instanceof TreeOp.Delete delete) {
            begin(output, TREE_DELETE, op.path());
            output.signed(delete.version());
        } else if (op instanceof TreeOp.Check check) {
            begin(output, TREE_CHECK, op.path());
            output.signed(check.version());
        } else if (op instanceof TreeOp.Permit permit) {
            begin(output, TREE_PERMIT, op.path());
            AccessListCodec.write(output, permit.access());
            output.signed(permit.version());
        }
    }

    /** Writes the type of a guard or operation, and its key or path. */
    private static void begin(BinaryOutput output, int type, Object key) {
        output.octet(type);
        output.text(key.toString());
    }

    // ---- reading

    /** Reads a request. */
    public static Request read(BinaryInput input) {
        try {
            return readChecked(input);
        } catch (IllegalArgumentException | InvalidKeyException e) {
            // The constructors of keys, commits and requests refuse invalid content.
            throw new MalformedDataException("invalid request: " + e.getMessage(), e);
        }
    }

    private static Request readChecked(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case OPEN_SESSION ->
                new Request.OpenSession(
                        input.raw(Txn.OpenSession.PASSWORD_BYTES),
                        input.count(Integer.MAX_VALUE),
                        input.text(Request.OpenSession.MAX_OWNER_NAME * 3));
            case CLOSE_SESSION -> new Request.CloseSession(input.positive(), input.flag());
            case REAP -> new Request.Reap(input.list(TreeLimits.HARD_TXN_BYTES, BinaryInput::path));
            case CLAIM -> new Request.Claim(input.positive(), input.fixed());
            case BATCH ->
                new Request.Batch(
                        input.positive(),
                        input.fixed(),
                        input.list(TreeLimits.HARD_COMMIT_SIZE, AccessListCodec::readIdentity),
                        input.list(TreeLimits.HARD_COMMIT_SIZE, RequestCodec::readTreeOp));
            case WRITE, ENQUEUE, DEQUEUE -> readOperation(input, type);
            default -> throw new MalformedDataException("no request has the type " + type);
        };
    }

    private static Request.Operation readOperation(BinaryInput input, int type) {
        long session = input.positive();
        long operation = input.positive();
        long acknowledged = input.index();
        return switch (type) {
            case WRITE -> new Request.Write(session, operation, acknowledged, readCommit(input));
            case ENQUEUE ->
                new Request.Enqueue(
                        session,
                        operation,
                        acknowledged,
                        input.list(TreeLimits.HARD_COMMIT_SIZE, RequestCodec::readKey),
                        input.text(MAX_TICKET_TEXT),
                        input.text(MAX_TICKET_TEXT),
                        readValue(input));
            default -> new Request.Dequeue(session, operation, acknowledged, readKey(input));
        };
    }

    private static Commit readCommit(BinaryInput input) {
        List<Guard> guards = input.list(TreeLimits.HARD_COMMIT_SIZE, RequestCodec::readGuard);
        return new Commit(guards, input.list(TreeLimits.HARD_COMMIT_SIZE, RequestCodec::readOp));
    }

    private static Guard readGuard(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case GUARD_EXISTS -> new Guard.Exists(readKey(input));
            case GUARD_UNCHANGED -> new Guard.Unchanged(readKey(input), input.signed());
            case GUARD_HELD_BY -> new Guard.HeldBy(readKey(input), input.signed());
            default -> throw new MalformedDataException("no guard has the type " + type);
        };
    }

    private static Op readOp(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case OP_CREATE -> new Op.Create(readKey(input), readValue(input), Op.Lifetime.PERSISTENT);
            case OP_CREATE_OWNED -> new Op.Create(readKey(input), readValue(input), Op.Lifetime.SESSION);
            case OP_UPDATE -> new Op.Update(readKey(input), readValue(input), input.signed());
            case OP_DELETE -> new Op.Delete(readKey(input), input.signed());
            default -> throw new MalformedDataException("no operation has the type " + type);
        };
    }

    private static TreeOp readTreeOp(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case TREE_CREATE -> readTreeCreate(input);
            case TREE_UPDATE -> new TreeOp.Update(input.pathOrRoot(), readValue(input), input.signedInt());
            case TREE_DELETE -> new TreeOp.Delete(input.path(), input.signedInt());
            case TREE_CHECK -> new TreeOp.Check(input.pathOrRoot(), input.signedInt());
            case TREE_PERMIT -> new TreeOp.Permit(input.pathOrRoot(), AccessListCodec.read(input), input.signedInt());
            default -> throw new MalformedDataException("no operation of a batch has the type " + type);
        };
    }

    private static TreeOp readTreeCreate(BinaryInput input) {
        String path = input.text(TreeOp.MAX_PATH_BYTES);
        Bytes value = readValue(input);
        CreateMode mode = input.constant(CreateMode.values(), "create mode");
        // A sequential path may end in a slash, since its number follows. The root passes, for the leader to refuse.
        if (!path.equals(Paths.ROOT) && !Paths.isWalkable(mode.isSequential() ? path + '0' : path)) {
            throw new MalformedDataException("a node to be created has no valid path");
        }
        return new TreeOp.Create(path, value, mode, input.index(), AccessListCodec.read(input));
    }

    private static Key readKey(BinaryInput input) {
        String text = input.text(Key.MAX_BYTES);
        Key key = Key.of(text);
        if (!key.toString().equals(text)) {
            throw new MalformedDataException("a key must begin with a slash");
        }
        return key;
    }

    private static @Nullable Bytes readValue(BinaryInput input) {
        byte[] data = input.data();
        return data == null ? null : Bytes.of(data);
    }
}
