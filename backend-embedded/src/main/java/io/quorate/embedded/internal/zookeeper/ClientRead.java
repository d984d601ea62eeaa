package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.AccessList.Grant;
import io.quorate.embedded.internal.tree.txn.AccessList.Identity;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Answers one read request of a ZooKeeper client, such as {@code getData}, from the present state of its member, and
 * sets the watch that it asks for. Confined to the ensemble's loop.
 */
final class ClientRead {

    /**
     * A multiple read ends with an error when its reply has more bytes. ZooKeeper's clients accept no more by default.
     */
    private static final int MAX_MULTI_BYTES = 4 << 20;

    /** The assumed size of the name of a child. */
    private static final int NAME_BYTES = 64;

    private final ClientConnection client;
    private final Identities identities;
    private final PortWatches watches;
    private final ClientTreeView tree;

    /**
     * Creates the handler of one request.
     *
     * @param identities the client's identities when it sent the request, and the subtrees to which they admit it
     */
    ClientRead(ClientConnection client, Identities identities, PortWatches watches, ClientTreeView tree) {
        this.client = client;
        this.identities = identities;
        this.watches = watches;
        this.tree = tree;
    }

    /** Returns whether {@link #answer} knows the requests of a type. */
    static boolean isRead(int type) {
        return switch (type) {
            case OpCode.EXISTS,
                    OpCode.GET_DATA,
                    OpCode.GET_CHILDREN,
                    OpCode.GET_CHILDREN_2,
                    OpCode.GET_ACL,
                    OpCode.MULTI_READ,
                    OpCode.GET_EPHEMERALS,
                    OpCode.GET_ALL_CHILDREN_NUMBER,
                    OpCode.WHO_AM_I,
                    OpCode.SET_WATCHES,
                    OpCode.SET_WATCHES_2,
                    OpCode.ADD_WATCH,
                    OpCode.CHECK_WATCHES,
                    OpCode.REMOVE_WATCHES,
                    OpCode.RECONFIG -> true;
            default -> false;
        };
    }

    /**
     * Estimates the work of a read in the bytes that it examines. A read that may visit many nodes counts as the
     * largest reply.
     */
    static long cost(int type, RecordInput input, ClientTreeView tree) {
        return switch (type) {
            case OpCode.MULTI_READ,
                    OpCode.GET_EPHEMERALS,
                    OpCode.GET_ALL_CHILDREN_NUMBER,
                    OpCode.SET_WATCHES,
                    OpCode.SET_WATCHES_2 -> MAX_MULTI_BYTES;
            case OpCode.EXISTS, OpCode.GET_ACL -> cost(input, tree, stat -> 0);
            case OpCode.GET_DATA -> cost(input, tree, Stat::dataLength);
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 ->
                cost(input, tree, stat -> (long) NAME_BYTES * stat.children());
            default -> 0;
        };
    }

    private static long cost(RecordInput input, ClientTreeView tree, ToLongFunction<Stat> content) {
        try {
            String path = input.text();
            return tree.stat(path)
                    .map(stat -> content.applyAsLong(stat) + tree.access(path).sizeInBytes())
                    .orElse(0L);
        } catch (MalformedDataException e) {
            // The answer reports the error.
            return 0;
        }
    }

    /** Writes the body of the reply, and returns its error code. After an error the caller discards the body. */
    int answer(int type, RecordInput input, RecordOutput output) {
        return switch (type) {
            case OpCode.EXISTS -> exists(input, output);
            case OpCode.GET_DATA -> data(input.text(), input.flag(), output);
            case OpCode.GET_CHILDREN -> children(input.text(), input.flag(), false, output);
            case OpCode.GET_CHILDREN_2 -> children(input.text(), input.flag(), true, output);
            case OpCode.GET_ACL -> acl(input.text(), output);
            case OpCode.MULTI_READ -> multi(input, output);
            case OpCode.GET_EPHEMERALS -> ephemerals(input.text(), output);
            case OpCode.GET_ALL_CHILDREN_NUMBER -> descendants(input.text(), output);
            case OpCode.WHO_AM_I -> whoAmI(output);
            case OpCode.SET_WATCHES -> watches.set(input, false, client, tree);
            case OpCode.SET_WATCHES_2 -> watches.set(input, true, client, tree);
            case OpCode.ADD_WATCH -> watches.add(input, output, client);
            case OpCode.CHECK_WATCHES -> watches.check(input, client);
            case OpCode.REMOVE_WATCHES -> watches.remove(input, client);
            case OpCode.RECONFIG -> ErrorCode.RECONFIG_DISABLED;
            default -> ErrorCode.UNIMPLEMENTED;
        };
    }

    private int exists(RecordInput input, RecordOutput output) {
        String path = input.text();
        if (path.indexOf('\0') >= 0) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        boolean watch = input.flag();
        int error = stat(path, output);
        // Unlike other reads, this one also watches a missing node, for its creation.
        if (watch && error != ErrorCode.NO_AUTH) {
            watches.watchData(path, client);
        }
        return error;
    }

    /**
     * Returns the error of a read, if there is one. The client must have one of the permissions, given as a bit mask. A
     * path outside its subtrees is denied whether or not the node exists.
     */
    private int check(String path, Optional<Stat> found, int permissions) {
        if (!identities.subtrees().shows(path)) {
            return ErrorCode.NO_AUTH;
        } else if (found.isEmpty()) {
            return ErrorCode.NO_NODE;
        }
        return identities.may(permissions, tree.access(path)) ? ErrorCode.OK : ErrorCode.NO_AUTH;
    }

    private int stat(String path, RecordOutput output) {
        Optional<Stat> found = tree.stat(path);
        found.ifPresent(output::stat);
        return check(path, found, AccessList.READ);
    }

    private int data(String path, boolean watch, RecordOutput output) {
        Optional<Stat> found = tree.stat(path);
        int error = check(path, found, AccessList.READ);
        if (error == ErrorCode.OK) {
            output.buffer(tree.data(path));
            output.stat(found.orElseThrow());
            if (watch) {
                watches.watchData(path, client);
            }
        }
        return error;
    }

    private int children(String path, boolean watch, boolean withStat, RecordOutput output) {
        Optional<Stat> found = tree.stat(path);
        int error = check(path, found, AccessList.READ);
        if (error == ErrorCode.OK) {
            output.texts(tree.children(path));
            if (withStat) {
                output.stat(found.orElseThrow());
            }
            if (watch) {
                watches.watchChildren(path, client);
            }
        }
        return error;
    }

    /** Only clients that may change the access list see the hashes of the passwords in it. */
    private int acl(String path, RecordOutput output) {
        Optional<Stat> found = tree.stat(path);
        int error = check(path, found, AccessList.READ | AccessList.ADMIN);
        if (error == ErrorCode.OK) {
            AccessList access = tree.access(path);
            boolean admin = identities.may(AccessList.ADMIN, access);
            output.access(access.grants().stream()
                    .map(grant -> admin
                            ? grant
                            : new Grant(grant.permissions(), grant.to().masked()))
                    .toList());
            output.stat(found.orElseThrow());
        }
        return error;
    }

    /** Each item has an error of its own. */
    private int multi(RecordInput input, RecordOutput output) {
        for (MultiHeader header = MultiHeader.read(input); !header.done(); header = MultiHeader.read(input)) {
            int type = header.type();
            if (type != OpCode.GET_DATA && type != OpCode.GET_CHILDREN) {
                throw new MalformedDataException("a multiple read cannot have an item of type " + type);
            }
            int begin = output.position();
            MultiHeader.write(output, type, ErrorCode.OK);
            int error = answer(type, input, output);
            if (error != ErrorCode.OK) {
                output.cut(begin);
                MultiHeader.writeError(output, error);
            }
            if (output.pending() > MAX_MULTI_BYTES) {
                throw new LimitReachedException(
                        LimitLog.Reached.ofSize(MAX_MULTI_BYTES, "bytes in the reply to a multiRead"));
            }
        }
        MultiHeader.writeEnd(output);
        return ErrorCode.OK;
    }

    private int ephemerals(String prefix, RecordOutput output) {
        boolean all = prefix.isBlank() || prefix.trim().equals("/");
        List<String> paths = tree.ephemerals(client.session());
        output.texts(
                paths.stream().filter(path -> all || path.startsWith(prefix)).toList());
        return ErrorCode.OK;
    }

    private int descendants(String path, RecordOutput output) {
        int error = check(path, tree.stat(path), AccessList.READ);
        if (error == ErrorCode.OK) {
            output.int32(tree.descendants(path));
        }
        return error;
    }

    private int whoAmI(RecordOutput output) {
        output.int32(identities.all().size());
        for (Identity identity : identities.all()) {
            boolean user = identity.scheme().equals("digest");
            output.text(identity.scheme());
            output.text(user ? identity.name().split(":", 2)[0] : identity.name());
        }
        return ErrorCode.OK;
    }
}
