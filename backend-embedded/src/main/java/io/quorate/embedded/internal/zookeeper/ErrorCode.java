package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.Result;

/** The error codes in replies to ZooKeeper clients, with the numbers of ZooKeeper's protocol. */
final class ErrorCode {

    static final int OK = 0;
    static final int SYSTEM_ERROR = -1;
    static final int RUNTIME_INCONSISTENCY = -2;
    static final int MARSHALLING_ERROR = -5;
    static final int UNIMPLEMENTED = -6;
    static final int BAD_ARGUMENTS = -8;
    static final int NO_NODE = -101;
    static final int NO_AUTH = -102;
    static final int BAD_VERSION = -103;
    static final int NO_CHILDREN_FOR_EPHEMERALS = -108;
    static final int NODE_EXISTS = -110;
    static final int NOT_EMPTY = -111;
    static final int INVALID_ACL = -114;
    static final int AUTH_FAILED = -115;
    static final int NO_WATCHER = -121;
    static final int RECONFIG_DISABLED = -123;
    static final int QUOTA_EXCEEDED = -125;

    private ErrorCode() {}

    /** Returns the code of a failure. A limit of the engine has none of its own that all clients know. */
    static int of(Result failure) {
        if (!(failure instanceof Result.Failed failed)) {
            return BAD_ARGUMENTS;
        }
        return switch (failed.reason()) {
            case KEY_EXISTS -> NODE_EXISTS;
            case NO_SUCH_KEY -> NO_NODE;
            case NOT_EMPTY -> NOT_EMPTY;
            case SESSION_OWNED_HAS_NO_CHILDREN -> NO_CHILDREN_FOR_EPHEMERALS;
            case NOT_PERMITTED -> NO_AUTH;
            default -> BAD_VERSION;
        };
    }
}
