package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.NodeKind;

/**
 * The metadata of a node, with ZooKeeper's names.
 *
 * @param czxid the index of the transaction that created the node
 * @param mzxid the index of the last transaction that created or updated it
 * @param pzxid the index of the last transaction that created or deleted one of its children; at first its
 *     {@code czxid}
 * @param ctime the time of its creation, in milliseconds of the leader's wall clock
 * @param mtime the time of its last update
 * @param version the number of updates; wraps around
 * @param cversion the number of times that a child was created or deleted; wraps around
 * @param aversion the number of changes of its access control list
 * @param ephemeralOwner the session that owns it, or 0
 * @param ttlMillis its time to live in milliseconds, or 0
 * @param dataLength the length of its value in bytes, 0 if it has none
 * @param children the number of its children
 * @param sequence the next number of its sequence counter; wraps around
 */
public record Stat(
        long czxid,
        long mzxid,
        long pzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        long ttlMillis,
        int dataLength,
        int children,
        int sequence,
        NodeKind kind) {}
