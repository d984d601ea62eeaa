package io.quorate.embedded.internal.tree;

import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.Hashes;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.spi.QueueEntry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of the tree.
 *
 * <p>It stores only its own path segment. {@link Children} has the fields that only parents need, so that a leaf takes
 * 120 bytes in addition to its name and value. Confined to the member's thread. Change a node only through
 * {@link ZnodeTree}, which keeps the digest and a running snapshot right.
 */
public final class Znode {

    /**
     * The estimated heap of a node without its name and value: the object, two array headers, and its slot in the
     * index.
     */
    static final int OVERHEAD_BYTES = 180;

    /**
     * The additional heap of a node that a session owns: its slots in the owner's set and in a queue, and its whole
     * key.
     */
    static final int OWNED_BYTES = 300;

    /** A path with more bytes counts in the size of its node. */
    private static final int LONG_PATH_BYTES = 2 * Key.MAX_BYTES;

    /** The {@link #czxid} of a node whose record the snapshot loader has not read yet. */
    static final long UNREAD = -1;

    /** How much shorter than the node's array a new value may be, if it is to stay in that array. */
    private static final int MAX_SPARE_BYTES = 32;

    final @Nullable Znode parent;
    final String name;
    final long pathHash;

    /** The characters of the path; 0 for the root. {@link TreeOp#MAX_PATH_BYTES} fits into 16 bits. */
    private final char pathLength;

    NodeKind kind;

    /**
     * The value in its first {@link #dataLength} bytes. {@link #setData} overwrites it, so no other object may keep it.
     */
    byte @Nullable [] array;

    private byte spareBytes;

    // The log indexes of the creation, the last update, and the last creation or deletion of a child.
    long czxid;
    long mzxid;
    long pzxid;
    long ctime;
    long mtime;
    /** The session of an ephemeral node, or the time to live of a TTL node. */
    long owner;

    // The numbers of changes of the value and of the access list.
    int version;
    int aversion;
    AccessList access = AccessList.OPEN;

    /** Whether the tree's sum of hashes lacks the metadata of this node, see {@link ZnodeTree}. */
    boolean unsummed;

    /** Whether the sum also lacks its value. */
    boolean valueUnsummed;

    /** The number of the last snapshot that contains this node. */
    int snapshot;

    @Nullable
    Znode previous;

    @Nullable
    Znode next;

    @Nullable
    Children children;

    /** The cached queue entry of a ticket, see {@link StateMachine#queue}. */
    @Nullable
    QueueEntry place;

    Znode(@Nullable Znode parent, String name, NodeKind kind) {
        this.parent = parent;
        this.name = name;
        this.kind = kind;
        this.pathLength = (char) (parent == null ? 0 : parent.pathLength + 1 + name.length());
        this.pathHash = parent == null ? 0 : Hashes.text(parent.pathHash, name);
    }

    /** Returns the value. The next {@link #setData} may overwrite the array, so a caller must copy what it keeps. */
    byte @Nullable [] data() {
        return array == null || spareBytes == 0 ? array : Arrays.copyOf(array, dataLength());
    }

    int dataLength() {
        return array == null ? 0 : array.length - spareBytes;
    }

    /**
     * Copies a value into the node, and reuses the array if the value is about as long as the last ones. The garbage
     * collector has to track each new array that an old node refers to. In a large state, that would take about a
     * quarter of the processor time.
     */
    void setData(byte @Nullable [] value) {
        if (value == null) {
            array = null;
            return;
        }
        if (array == null) {
            array = value.clone();
        } else if (array.length < value.length || array.length > value.length + MAX_SPARE_BYTES) {
            // The length has changed, so it will probably change again.
            array = Arrays.copyOf(value, value.length + MAX_SPARE_BYTES / 2);
        } else {
            System.arraycopy(value, 0, array, 0, value.length);
        }
        spareBytes = (byte) (array.length - value.length);
    }

    /** Returns whether this node has a path. */
    boolean isAt(String path) {
        int end = path.length();
        for (Znode node = this; node.parent != null; node = node.parent) {
            int slash = end - node.name.length() - 1;
            if (slash < 0 || path.charAt(slash) != '/' || !path.startsWith(node.name, slash + 1)) {
                return false;
            }
            end = slash;
        }
        return end == 0;
    }

    /** Returns the access control list. */
    public AccessList access() {
        return access;
    }

    /** Returns the number of direct children. */
    public int childCount() {
        return children == null ? 0 : children.count;
    }

    @Nullable
    Znode firstChild() {
        return children == null ? null : children.first;
    }

    Children childrenForChange() {
        if (children == null) {
            children = new Children();
        }
        return children;
    }

    String path() {
        if (parent == null) {
            return Paths.ROOT;
        }
        int length = pathLength;
        char[] path = new char[length];
        for (Znode node = this; node.parent != null; node = node.parent) {
            length -= node.name.length();
            node.name.getChars(0, node.name.length(), path, length);
            path[--length] = '/';
        }
        return new String(path);
    }

    /** Returns the size with which this node counts against the limit of the state. */
    public int sizeInBytes() {
        return sizeInBytes(kind, pathLength, name.length(), dataLength(), access);
    }

    /** Returns the size that such a node would have. */
    public static int sizeInBytes(NodeKind kind, String path, byte @Nullable [] data, AccessList access) {
        return sizeInBytes(
                kind, path.length(), path.length() - path.lastIndexOf('/') - 1, data == null ? 0 : data.length, access);
    }

    /**
     * Returns the estimated heap of a node. The path length counts for a node that a session owns. It also counts if it
     * is long, because a snapshot repeats the whole path for each node.
     */
    private static int sizeInBytes(NodeKind kind, int pathLength, int nameLength, int dataLength, AccessList access) {
        int owned = kind == NodeKind.EPHEMERAL ? OWNED_BYTES + pathLength : 0;
        int longPath = owned == 0 && pathLength > LONG_PATH_BYTES ? pathLength - nameLength : 0;
        return OVERHEAD_BYTES + owned + longPath + nameLength + dataLength + access.sizeInBytes();
    }

    /**
     * Uses the access list of the parent or of the previous sibling if it is equal. It mostly is, and one list takes
     * less memory than many.
     */
    void shareAccess() {
        if (parent != null && access.equals(parent.access)) {
            access = parent.access;
        } else if (previous != null && access.equals(previous.access)) {
            access = previous.access;
        }
    }

    /** Returns the version after an update. It is never −1, which stands for any version in a request. */
    public static int nextVersion(int version) {
        return version == -2 ? 0 : version + 1;
    }

    boolean isEphemeral() {
        return kind == NodeKind.EPHEMERAL;
    }

    /** Returns whether this is a container that lost its last child. */
    public boolean isSpentContainer() {
        return kind == NodeKind.CONTAINER && children != null && children.count == 0 && children.cversion != 0;
    }

    /** Returns whether this is a container that never had a child. */
    public boolean isUnusedContainer() {
        return kind == NodeKind.CONTAINER && (children == null || (children.count == 0 && children.cversion == 0));
    }

    /**
     * Returns whether this is a TTL node without children that has been unmodified for longer than its time to live.
     */
    public boolean hasOutlived(long nowMillis) {
        return kind == NodeKind.TTL && childCount() == 0 && nowMillis - mtime > owner;
    }

    /** Returns the node's versions, times and counts, as ZooKeeper reports them. */
    public Stat stat() {
        Children below = children;
        return new Stat(
                czxid,
                mzxid,
                pzxid,
                ctime,
                mtime,
                version,
                below == null ? 0 : below.cversion,
                aversion,
                kind == NodeKind.EPHEMERAL ? owner : 0,
                kind == NodeKind.TTL ? owner : 0,
                dataLength(),
                childCount(),
                below == null ? 0 : below.sequence,
                kind);
    }

    /** Returns a hash that is equal in every run, so that the order of a set never depends on memory addresses. */
    @Override
    @SuppressWarnings("EqualsHashCode") // Nodes are equal only if they are identical.
    public int hashCode() {
        return Long.hashCode(pathHash);
    }
}
