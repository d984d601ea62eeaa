package io.quorate.embedded.internal.zookeeper;

import io.quorate.Bytes;
import io.quorate.embedded.internal.tree.ChangedNode;
import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.tree.txn.ZooKeeperBackendNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses a write request of a ZooKeeper client, a single operation or a {@code multi}, into operations for the leader,
 * and encodes the reply from the result. Immutable.
 *
 * <p>Some operations are invalid whatever the state is, but an earlier one in the same {@code multi} may fail first. So
 * the leader gets a placeholder that always fails, and decides which error comes first.
 */
final class ClientWrite {

    // The position in this list is the value of ZooKeeper's create flags.
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.PERSISTENT_SEQUENTIAL,
            CreateMode.EPHEMERAL_SEQUENTIAL,
            CreateMode.CONTAINER,
            CreateMode.TTL,
            CreateMode.TTL_SEQUENTIAL);

    /** ZooKeeper's limit of about 34 years. */
    private static final long MAX_TTL_MILLIS = (1L << 40) - 1;

    /** Fails always, because the state holds none of ZooKeeper's own nodes. */
    private static final TreeOp FAILING = new TreeOp.Check(NodePath.ZOOKEEPER, TreeOp.ANY_VERSION);

    /** The most heap for the access lists of one write. Each {@code auth} entry expands to all identities. */
    private static final int MAX_ACCESS_BYTES = 8 << 20;

    /** An operation, the error that it fails with whatever the state is, and the limit that causes this error. */
    private record Item(int type, TreeOp op, int error, LimitLog.@Nullable Reached limit) {

        Item(int type, TreeOp op) {
            this(type, op, ErrorCode.OK, null);
        }

        Item(int type, int error) {
            this(type, error, null);
        }

        Item(int type, int error, LimitLog.@Nullable Reached limit) {
            this(type, FAILING, error, limit);
        }
    }

    private final boolean multi;
    private final List<Item> items;

    private ClientWrite(boolean multi, List<Item> items) {
        this.multi = multi;
        this.items = items;
    }

    /** Returns whether requests of a type are writes. */
    static boolean isWrite(int type) {
        return switch (type) {
            case OpCode.CREATE,
                    OpCode.CREATE_2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.SET_DATA,
                    OpCode.SET_ACL,
                    OpCode.MULTI -> true;
            default -> false;
        };
    }

    // ---- reading

    /**
     * Reads a request.
     *
     * @param client what the client has proven to be
     * @throws MalformedDataException if the bytes are not a valid request
     * @throws LimitReachedException if its access lists take too much memory
     */
    static ClientWrite read(int type, RecordInput input, Identities client) {
        if (type != OpCode.MULTI) {
            Item item = type == OpCode.SET_ACL ? readPermit(input, client) : readItem(type, input, client);
            return new ClientWrite(false, List.of(confine(item, client.subtrees())));
        }
        List<Item> items = new ArrayList<>();
        long accessBytes = 0;
        for (MultiHeader header = MultiHeader.read(input); !header.done(); header = MultiHeader.read(input)) {
            Item item = readItem(header.type(), input, client);
            accessBytes +=
                    item.op() instanceof TreeOp.Create create ? create.access().sizeInBytes() : 0;
            if (accessBytes > MAX_ACCESS_BYTES) {
                throw new LimitReachedException(
                        LimitLog.Reached.ofSize(MAX_ACCESS_BYTES, "bytes in the access lists of one multi"));
            }
            items.add(confine(item, client.subtrees()));
        }
        return new ClientWrite(true, items);
    }

    /** Refuses an operation outside the client's subtrees. A check needs only the right to see the node. */
    private static Item confine(Item item, Subtrees subtrees) {
        String path = item.op().path();
        if (item.op() instanceof TreeOp.Create create && create.mode().isSequential()) {
            // The leader completes the name, so only the parent is known.
            path = path.substring(0, Math.max(1, path.lastIndexOf('/')));
        }
        boolean allowed = item.op() instanceof TreeOp.Check ? subtrees.shows(path) : subtrees.contains(path);
        return allowed || item.error() != ErrorCode.OK ? item : new Item(item.type(), ErrorCode.NO_AUTH);
    }

    private static Item readItem(int type, RecordInput input, Identities client) {
        return switch (type) {
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
                readCreate(type, input, client);
            case OpCode.DELETE -> {
                String path = input.text();
                int version = input.int32();
                if (path.equals("/") || ClientTreeView.PREDEFINED.containsKey(path) || path.indexOf('/') < 0) {
                    yield new Item(type, ErrorCode.BAD_ARGUMENTS);
                }
                yield NodePath.isValid(path)
                        ? new Item(type, new TreeOp.Delete(path, version))
                        : new Item(type, ErrorCode.NO_NODE);
            }
            case OpCode.SET_DATA -> {
                String path = input.text();
                Bytes value = value(input);
                int version = input.int32();
                int error = NodePath.isZooKeepers(path) ? ErrorCode.NO_AUTH : ErrorCode.BAD_ARGUMENTS;
                yield NodePath.isValid(path) && !NodePath.isZooKeepers(path) && !isTooLong(value)
                        ? new Item(type, new TreeOp.Update(path, value, version))
                        : new Item(type, error, exceeded(path, value));
            }
            case OpCode.CHECK -> {
                String path = input.text();
                int version = input.int32();
                yield NodePath.isValid(path)
                        ? new Item(type, new TreeOp.Check(path, version))
                        : new Item(type, ErrorCode.BAD_ARGUMENTS, NodePath.exceededBy(path));
            }
            default -> throw new MalformedDataException("a multiple write cannot have an item of type " + type);
        };
    }

    private static Item readPermit(RecordInput input, Identities client) {
        String path = input.text();
        List<AccessList.Grant> asked = input.access();
        Optional<AccessList> access = client.resolve(asked);
        int version = input.int32();
        if (!NodePath.isValid(path)) {
            return new Item(OpCode.SET_ACL, ErrorCode.BAD_ARGUMENTS, NodePath.exceededBy(path));
        } else if (access.isEmpty()) {
            return new Item(OpCode.SET_ACL, ErrorCode.INVALID_ACL, client.exceededBy(asked));
        }
        return NodePath.isZooKeepers(path)
                ? new Item(OpCode.SET_ACL, ErrorCode.NO_AUTH)
                : new Item(OpCode.SET_ACL, new TreeOp.Permit(path, access.get(), version));
    }

    private static Item readCreate(int type, RecordInput input, Identities client) {
        String path = input.text();
        Bytes value = value(input);
        List<AccessList.Grant> asked = input.access();
        Optional<AccessList> access = client.resolve(asked);
        int flags = input.int32();
        long ttlMillis = type == OpCode.CREATE_TTL ? input.int64() : 0;
        if (flags < 0 || flags >= MODES.size() || path.indexOf('/') < 0 || isTooLong(value)) {
            return new Item(type, ErrorCode.BAD_ARGUMENTS, exceeded(path, value));
        }
        CreateMode mode = type == OpCode.CREATE_CONTAINER ? CreateMode.CONTAINER : MODES.get(flags);
        if (mode.kind() == NodeKind.TTL ? ttlMillis <= 0 || ttlMillis > MAX_TTL_MILLIS : type == OpCode.CREATE_TTL) {
            return new Item(type, ErrorCode.BAD_ARGUMENTS);
        }
        if (access.isEmpty()) {
            return new Item(type, ErrorCode.INVALID_ACL, client.exceededBy(asked));
        }
        if (NodePath.isZooKeepers(path)) {
            return new Item(type, path.equals(NodePath.ZOOKEEPER) ? ErrorCode.NODE_EXISTS : ErrorCode.NO_AUTH);
        }
        return NodePath.isValid(mode.isSequential() ? path + '0' : path)
                ? new Item(type, new TreeOp.Create(path, value, mode, ttlMillis, access.get()))
                : new Item(type, ErrorCode.BAD_ARGUMENTS, NodePath.exceededBy(mode.isSequential() ? path + '0' : path));
    }

    private static LimitLog.@Nullable Reached exceeded(String path, @Nullable Bytes value) {
        return isTooLong(value)
                ? LimitLog.Reached.ofSize(TreeLimits.HARD_DATA_BYTES, "bytes in one value")
                : NodePath.exceededBy(path);
    }

    /** Returns whether a value is so long that no member takes it. A frame may have slightly more bytes. */
    private static boolean isTooLong(@Nullable Bytes value) {
        return value != null && value.size() > TreeLimits.HARD_DATA_BYTES;
    }

    private static @Nullable Bytes value(RecordInput input) {
        byte[] value = input.buffer();
        return value == null ? null : Bytes.of(value);
    }

    // ---- what the leader is asked for

    List<TreeOp> ops() {
        return items.stream().map(Item::op).toList();
    }

    /** Returns the first limit that an operation exceeds whatever the state is. */
    Optional<LimitLog.Reached> exceededLimit() {
        for (Item item : items) {
            if (item.limit() != null) {
                return Optional.of(item.limit());
            }
        }
        return Optional.empty();
    }

    /** Returns the answer if the first operation fails whatever the state is, or {@code null}. */
    @Nullable
    Answer refusal() {
        return items.isEmpty() || items.get(0).error() == ErrorCode.OK
                ? null
                : failed(0, items.get(0).error());
    }

    /** Returns whether the write may take more memory and disk than it frees. */
    boolean needsRoom() {
        return items.stream().anyMatch(item -> item.type() != OpCode.DELETE && item.type() != OpCode.CHECK);
    }

    // ---- answering

    /**
     * Returns the answer.
     *
     * @param changes on success, one change for each operation that is not a check, in order
     * @param nodes the node of each change, at the same index
     */
    Answer answer(Result result, List<NodeChange> changes, List<ChangedNode> nodes) {
        if (result instanceof Result.LimitExceeded exceeded
                && exceeded.limit().isOfWholeState()
                && items.stream()
                        .anyMatch(
                                item -> ZooKeeperBackendNodes.contains(item.op().path()))) {
            // The write touches the bookkeeping nodes of Quorate's own ZooKeeper client. Only that client gets this
            // code: others may predate ZooKeeper 3.7, and not know it.
            return failed(0, ErrorCode.QUOTA_EXCEEDED);
        }
        if (!(result instanceof Result.Done)) {
            int position = result instanceof Result.Failed failed ? failed.position() : 0;
            int error = items.get(position).error();
            return failed(position, error == ErrorCode.OK ? ErrorCode.of(result) : error);
        }
        return output -> {
            int next = 0;
            for (Item item : items) {
                if (multi) {
                    MultiHeader.write(output, replyType(item.type()), ErrorCode.OK);
                }
                if (!(item.op() instanceof TreeOp.Check)) {
                    write(item.type(), changes.get(next).path(), nodes.get(next).stat(), output);
                    next++;
                }
            }
            if (multi) {
                MultiHeader.writeEnd(output);
            }
            return ErrorCode.OK;
        };
    }

    private static int replyType(int type) {
        return type == OpCode.CREATE_CONTAINER || type == OpCode.CREATE_TTL ? OpCode.CREATE_2 : type;
    }

    private static void write(int type, String path, Optional<Stat> stat, RecordOutput output) {
        if (type == OpCode.DELETE) {
            return;
        }
        if (type != OpCode.SET_DATA && type != OpCode.SET_ACL) {
            output.text(path);
        }
        if (type != OpCode.CREATE) {
            output.stat(path.equals("/") ? ClientTreeView.withZooKeepers(stat.orElseThrow()) : stat.orElseThrow());
        }
    }

    /** A multiple write succeeds as a request even if it fails; the errors are in its items. */
    private Answer failed(int position, int error) {
        if (!multi) {
            return output -> error;
        }
        return output -> {
            for (int i = 0; i < items.size(); i++) {
                int code = i < position ? ErrorCode.OK : ErrorCode.RUNTIME_INCONSISTENCY;
                MultiHeader.writeError(output, i == position ? error : code);
            }
            MultiHeader.writeEnd(output);
            return ErrorCode.OK;
        };
    }
}
