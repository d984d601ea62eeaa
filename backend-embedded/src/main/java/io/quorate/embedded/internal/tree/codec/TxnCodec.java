package io.quorate.embedded.internal.tree.codec;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes transactions as a version, a type and the fields. Each transaction has exactly one form.
 *
 * <p>Not thread-safe: an encoder reuses its buffer.
 */
public final class TxnCodec {

    /** The first byte. Another version needs another {@linkplain ZabConfig#NEWEST_FORMAT format}. */
    static final int VERSION = 3;

    private static final int NO_OP = 0;
    private static final int OPEN_SESSION = 1;
    private static final int CLOSE_SESSION = 2;
    private static final int WRITE = 3;
    private static final int REAP = 4;

    private static final int CREATED = 0;
    private static final int UPDATED = 1;
    private static final int DELETED = 2;
    private static final int PERMITTED = 3;
    // The type byte of a created node also holds two flags, and the node's kind in bits 4 and 5. SEQUENTIAL means that
    // the node advances its parent's sequence counter, and RESTRICTED that an access list follows.
    private static final int SEQUENTIAL = 8;
    private static final int KIND_SHIFT = 4;
    private static final int RESTRICTED = 64;

    private final BinaryOutput output = new BinaryOutput(512);

    /** Creates an encoder. */
    public TxnCodec() {}

    /** Returns the bytes of a transaction in a new array. */
    public byte[] encode(Txn txn) {
        output.clear();
        write(txn);
        return output.toByteArray();
    }

    /** Reads a transaction that takes all remaining bytes of the buffer. */
    public static Txn decode(ByteBuffer buffer) {
        if (buffer.remaining() > TreeLimits.HARD_TXN_BYTES) {
            throw new MalformedDataException("a transaction has at most " + TreeLimits.HARD_TXN_BYTES
                    + " bytes, but this one has " + buffer.remaining());
        }
        BinaryInput input = new BinaryInput(buffer);
        int version = input.octet();
        if (version != VERSION) {
            throw new MalformedDataException(
                    "a transaction of version " + version + " needs another release: this one reads " + VERSION);
        }
        Txn txn = read(input);
        input.end();
        return txn;
    }

    private void write(Txn txn) {
        output.octet(VERSION);
        switch (txn) {
            case Txn.Write write -> writeWrite(write);
            case Txn.OpenSession open -> {
                output.octet(OPEN_SESSION);
                writeOpenSession(output, open);
            }
            case Txn.CloseSession close -> {
                output.octet(CLOSE_SESSION);
                output.number(close.session());
                output.flag(close.expired());
                output.signed(close.timeMillis());
                writePaths(close.changes());
            }
            case Txn.Reap reap -> {
                output.octet(REAP);
                output.signed(reap.timeMillis());
                writePaths(reap.changes());
            }
            default -> output.octet(NO_OP);
        }
    }

    private void writeWrite(Txn.Write write) {
        output.octet(WRITE);
        output.number(write.session());
        output.number(write.operation());
        output.number(write.acknowledged());
        output.signed(write.timeMillis());
        output.number(write.changes().size());
        for (NodeChange change : write.changes()) {
            writeChange(change);
        }
        // The result follows the changes, so that it need not repeat their paths.
        AnswerCodec.writeResult(output, write.result(), write.changes());
    }

    private void writeChange(NodeChange change) {
        switch (change) {
            case NodeChange.Created created -> {
                output.octet(CREATED
                        | (created.sequential() ? SEQUENTIAL : 0)
                        | (created.access().isOpen() ? 0 : RESTRICTED)
                        | (created.kind().number() << KIND_SHIFT));
                output.text(created.path());
                output.data(created.data());
                if (created.kind() == NodeKind.TTL) {
                    output.number(created.ttlMillis());
                }
                if (!created.access().isOpen()) {
                    AccessListCodec.write(output, created.access());
                }
            }
            case NodeChange.Updated updated -> {
                output.octet(UPDATED);
                output.text(updated.path());
                output.data(updated.data());
            }
            case NodeChange.Permitted permitted -> {
                output.octet(PERMITTED);
                output.text(permitted.path());
                AccessListCodec.write(output, permitted.access());
            }
            default -> {
                output.octet(DELETED);
                output.text(change.path());
            }
        }
    }

    /** Writes the content of the transaction, which a snapshot keeps as long as the session is open. */
    public static void writeOpenSession(BinaryOutput output, Txn.OpenSession open) {
        output.raw(open.password());
        output.number(open.timeoutMillis());
        output.text(open.ownerName());
        output.signed(open.timeMillis());
    }

    private void writePaths(List<NodeChange> deletions) {
        output.number(deletions.size());
        for (NodeChange deletion : deletions) {
            output.text(deletion.path());
        }
    }

    private static Txn read(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case NO_OP -> new Txn.NoOp();
            case OPEN_SESSION -> readOpenSession(input);
            case CLOSE_SESSION ->
                new Txn.CloseSession(input.positive(), input.flag(), input.signed(), readDeletions(input));
            case WRITE -> readWrite(input);
            case REAP -> new Txn.Reap(input.signed(), readDeletions(input));
            default -> throw new MalformedDataException("no transaction has the type " + type);
        };
    }

    public static Txn.OpenSession readOpenSession(BinaryInput input) {
        byte[] password = input.raw(Txn.OpenSession.PASSWORD_BYTES);
        int timeoutMillis = input.count(Integer.MAX_VALUE);
        String ownerName = input.text(Request.OpenSession.MAX_OWNER_NAME * 3);
        if (timeoutMillis == 0 || ownerName.isEmpty() || ownerName.length() > Request.OpenSession.MAX_OWNER_NAME) {
            throw new MalformedDataException("a session needs a timeout and an owner name");
        }
        return new Txn.OpenSession(password, timeoutMillis, ownerName, input.signed());
    }

    private static Txn readWrite(BinaryInput input) {
        long session = input.positive();
        long operation = input.positive();
        long acknowledged = input.number();
        if (acknowledged < 0 || acknowledged >= operation) {
            throw new MalformedDataException(
                    "operation " + operation + " cannot follow the acknowledgement of " + acknowledged);
        }
        long timeMillis = input.signed();
        List<NodeChange> changes = input.list(TreeLimits.HARD_TXN_BYTES, TxnCodec::readChange);
        Result result = AnswerCodec.readResult(input, changes);
        return new Txn.Write(session, operation, acknowledged, timeMillis, changes, result);
    }

    private static NodeChange readChange(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case UPDATED -> new NodeChange.Updated(input.pathOrRoot(), input.data());
            case DELETED -> new NodeChange.Deleted(input.path());
            case PERMITTED -> new NodeChange.Permitted(input.pathOrRoot(), AccessListCodec.read(input));
            default -> readCreated(input, type);
        };
    }

    private static NodeChange readCreated(BinaryInput input, int type) {
        if ((type & ~SEQUENTIAL & ((1 << KIND_SHIFT) - 1)) != CREATED) {
            throw new MalformedDataException("no change has the type " + type);
        }
        NodeKind kind = NodeKind.of((type & ~RESTRICTED) >>> KIND_SHIFT);
        String path = input.path();
        byte[] data = input.data();
        long ttlMillis = kind == NodeKind.TTL ? input.positive() : 0;
        AccessList access = (type & RESTRICTED) == 0 ? AccessList.OPEN : AccessListCodec.readRestricted(input);
        return new NodeChange.Created(path, data, kind, ttlMillis, (type & SEQUENTIAL) != 0, access);
    }

    private static List<NodeChange> readDeletions(BinaryInput input) {
        return input.list(TreeLimits.HARD_TXN_BYTES, each -> new NodeChange.Deleted(each.path()));
    }
}
