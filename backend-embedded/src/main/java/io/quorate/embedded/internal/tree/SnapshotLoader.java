package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.codec.AccessListCodec;
import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.tree.codec.BinaryInput;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rebuilds the state from the chunks of a snapshot in order, and compares its digest with the one in the header.
 *
 * <p>Call {@link #accept} for each chunk and then {@link #finish}, on one thread. The writer saves a node early (<i>out
 * of turn</i>) if it is about to change, so a child may precede its parent or older siblings. Do not use the loader
 * after an exception. It allocates no memory for content that a chunk only claims to have.
 */
public final class SnapshotLoader {

    private final ZnodeTree tree = new ZnodeTree();
    private final Znode root = tree.root;
    private final SessionTable sessions = new SessionTable();
    private final Map<Integer, Long> disks = new TreeMap<>();
    private MemberList members = MemberList.UNCHANGED;
    private int format = ZabConfig.OLDEST_FORMAT;

    /** Parents some of whose children came out of turn. To sort all children would double the time of loading. */
    private final Set<Children> unsorted = new LinkedHashSet<>();

    private boolean begun;
    private boolean ended;
    private long index;
    private long digest;
    private long nodesRead;

    /** Creates a loader that expects the first chunk. */
    public SnapshotLoader() {
        // UNREAD as the index of a node's creation marks a node whose record is still to come.
        root.czxid = Znode.UNREAD;
    }

    /** Reads the next chunk, from the buffer's position to its limit. */
    public void accept(ByteBuffer chunk) {
        BinaryInput input = new BinaryInput(chunk);
        while (!input.isAtEnd()) {
            if (ended) {
                throw new MalformedDataException("bytes follow the end of the snapshot");
            }
            read(input, input.octet());
        }
    }

    /**
     * Returns the state after the last chunk.
     *
     * @throws MalformedDataException if the snapshot is incomplete or inconsistent, or its digest differs from the
     *     header's
     */
    public StateMachine finish() {
        if (!ended) {
            throw new MalformedDataException("the snapshot is cut short after " + nodesRead + " nodes");
        }
        // The records of nodes that changed during the snapshot came out of turn.
        unsorted.forEach(Children::sort);
        count();
        StateMachine state = new StateMachine(index, tree, sessions, new MembershipState(members, disks, format));
        if (state.digest() != digest) {
            throw new MalformedDataException(
                    "the digest of the snapshot at index " + index + " does not match its header");
        }
        try {
            state.checkInvariants();
        } catch (IllegalStateException e) {
            throw new MalformedDataException("the snapshot at index " + index + " is inconsistent", e);
        }
        return state;
    }

    private void read(BinaryInput input, int type) {
        if (begun != (type != SnapshotWriter.HEADER)) {
            throw new MalformedDataException("a snapshot begins with one header");
        }
        switch (type) {
            case SnapshotWriter.HEADER -> readHeader(input);
            case SnapshotWriter.SESSION -> readSession(input);
            case SnapshotWriter.NODE -> readNode(input);
            case SnapshotWriter.END -> readEnd(input);
            case SnapshotWriter.DISK -> readDisk(input);
            case SnapshotWriter.MEMBERS -> members = input.members();
            case SnapshotWriter.FORMAT -> format = input.count(Integer.MAX_VALUE);
            default -> throw new MalformedDataException("no record of a snapshot has the type " + type);
        }
    }

    private void readHeader(BinaryInput input) {
        if (input.fixed() != SnapshotWriter.MAGIC) {
            throw new MalformedDataException("the bytes are not a snapshot");
        }
        int version = input.octet();
        if (version != SnapshotWriter.VERSION) {
            throw new MalformedDataException("a snapshot of version " + version
                    + " needs another release: this one reads " + SnapshotWriter.VERSION);
        }
        begun = true;
        index = input.number();
        digest = input.fixed();
    }

    private void readEnd(BinaryInput input) {
        long nodes = input.number();
        long sessionCount = input.number();
        int sessionsRead = sessions.all().size();
        if (nodes != nodesRead || sessionCount != sessionsRead) {
            throw new MalformedDataException("the snapshot has " + nodes + " nodes and " + sessionCount
                    + " sessions, but " + nodesRead + " and " + sessionsRead + " were read");
        }
        ended = true;
    }

    private void readDisk(BinaryInput input) {
        int member = input.count(Integer.MAX_VALUE);
        if (disks.put(member, input.fixed()) != null) {
            throw new MalformedDataException("the disk of member " + member + " occurs twice");
        }
    }

    private void readSession(BinaryInput input) {
        long id = input.positive();
        Txn.OpenSession opening = TxnCodec.readOpenSession(input);
        long acknowledged = input.number();
        if (acknowledged < 0 || acknowledged >= Long.MAX_VALUE - TreeLimits.HARD_RESULTS) {
            throw new MalformedDataException("session " + id + " has acknowledged " + acknowledged);
        }
        SessionRecord session = new SessionRecord(id, opening, acknowledged);
        for (int left = input.count(TreeLimits.HARD_RESULTS); left > 0; left--) {
            session.addAnswer(input.positive(), AnswerCodec.readResult(input));
        }
        if (sessions.find(session.id) != null) {
            throw new MalformedDataException("session " + session.id + " occurs twice");
        }
        sessions.add(session);
    }

    private void readNode(BinaryInput input) {
        String path = input.pathOrRoot();
        Znode node = place(path);
        if (node.czxid != Znode.UNREAD) {
            throw new MalformedDataException(path + " occurs twice");
        }
        int kind = input.octet();
        node.kind = NodeKind.of(kind & ~SnapshotWriter.RESTRICTED);
        node.owner = input.number();
        node.czxid = input.number();
        node.mzxid = input.number();
        node.pzxid = input.number();
        node.ctime = input.signed();
        node.mtime = input.signed();
        node.version = input.signedInt();
        node.aversion = input.signedInt();
        int cversion = input.signedInt();
        int sequence = input.signedInt();
        if (cversion != 0 || sequence != 0) {
            node.childrenForChange().cversion = cversion;
            node.childrenForChange().sequence = sequence;
        }
        node.array = input.data();
        if ((kind & SnapshotWriter.RESTRICTED) != 0) {
            node.access = AccessListCodec.readRestricted(input);
            node.shareAccess();
        }
        if (node.czxid < 0) {
            throw new MalformedDataException(path + " was created at " + node.czxid);
        }
        nodesRead++;
        // The node is out of turn if a placeholder for it already had later siblings, or if its predecessor is younger.
        if (node.parent != null
                && node.parent.children != null
                && (node.next != null
                        || (node.previous != null && Children.CREATION_ORDER.compare(node.previous, node) > 0))) {
            unsorted.add(node.parent.children);
        }
    }

    /** Returns the node of a path. It creates missing parents, whose records are still to come. */
    private Znode place(String path) {
        Znode present = tree.find(path);
        if (present != null) {
            return present;
        }
        Znode parent = place(Paths.parent(path));
        Znode child = new Znode(parent, Paths.name(path), NodeKind.PERSISTENT);
        tree.byPath.add(path, child);
        child.czxid = Znode.UNREAD;
        parent.childrenForChange().append(child);
        return child;
    }

    /** Adds every node to the totals and to its session, now that all records are read. */
    private void count() {
        for (Znode node = root; node != null; node = ZnodeTree.following(node, true)) {
            if (node.czxid == Znode.UNREAD) {
                throw new MalformedDataException("the snapshot lacks " + node.path());
            }
            tree.add(node);
            if (node.isEphemeral()) {
                SessionRecord session = sessions.find(node.owner);
                if (session == null) {
                    throw new MalformedDataException(
                            node.path() + " belongs to session " + node.owner + ", which the snapshot lacks");
                }
                session.ephemerals.add(node);
                session.ephemeralPathBytes += Paths.utf8Length(node.path());
            }
        }
    }
}
