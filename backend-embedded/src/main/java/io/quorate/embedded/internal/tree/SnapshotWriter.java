package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.codec.AccessListCodec;
import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state at one index as a stream of chunks, while the member applies later transactions.
 *
 * <p>The writer walks over the tree one chunk at a time. If a transaction is about to change a node or session that the
 * snapshot still lacks, the writer first saves it out of turn. It skips everything that is newer than the snapshot. So
 * nothing is copied twice, and a transaction at most pays for the records of the nodes that it changes. The order of
 * the records depends on the concurrent transactions, but the loaded state does not.
 *
 * <p>Use it on the thread of the state machine. Call {@link #advance} and {@link #take} until it {@link #isEnded}, or
 * {@link #close} it.
 *
 * <p>The stream consists of a HEADER, the ensemble's DISK, MEMBERS and FORMAT records, the SESSION and NODE records,
 * and an END. {@link SnapshotLoader} reads it. A node's {@code czxid} and a session's id are the log indexes of their
 * creation, which shows whether they are newer than the snapshot.
 */
public final class SnapshotWriter implements AutoCloseable {

    /** The version of the records. Another version needs another {@linkplain ZabConfig#NEWEST_FORMAT format}. */
    static final int VERSION = 2;

    static final long MAGIC = 0x514E_5450_534E_4150L;

    static final int HEADER = 1;
    static final int SESSION = 2;
    static final int NODE = 3;
    static final int END = 4;
    static final int DISK = 5;
    static final int MEMBERS = 6;
    static final int FORMAT = 7;

    /** Marks the kind of a node whose access list follows its value. */
    static final int RESTRICTED = 64;

    private static final int MIN_STEPS = 64;
    private static final int SMALL_RECORD = 32;

    /** The size at which a chunk is cut even without {@link #take}, if transactions save many records. */
    private static final int MAX_CHUNK = 1 << 20;

    private final StateMachine state;
    // Identifies this snapshot. A node or session that is marked with this number has been written.
    private final int number;
    private final long index;
    private final long nodes;
    private final List<SessionRecord> sessions;
    private final BinaryOutput output = new BinaryOutput(1 << 12);
    private final List<byte[]> complete = new ArrayList<>();
    /** The next node of the walk in pre-order; {@code null} after the last one. */
    private @Nullable Znode cursor;

    private int nextSession;
    private boolean ended;

    SnapshotWriter(StateMachine state, int number) {
        this.state = state;
        this.number = number;
        this.index = state.appliedIndex();
        this.nodes = state.nodes();
        this.sessions = List.copyOf(state.sessions.all());
        this.cursor = state.tree.root;
        writeHeader();
    }

    /**
     * Adds records to the current chunk, until the snapshot is complete.
     *
     * @param bytes the approximate number of bytes to add; fewer are added where the walk only meets saved records
     * @return the size of the chunk in bytes
     */
    public int advance(int bytes) {
        if (!ended) {
            fill(output.size() + bytes);
        }
        return output.size();
    }

    /** Returns whether the snapshot is complete or closed. */
    public boolean isEnded() {
        return ended;
    }

    /**
     * Returns the chunks since the last call, and begins the next one. Each exceeds {@value #MAX_CHUNK} bytes by at
     * most one record.
     */
    public List<byte[]> take() {
        cut();
        List<byte[]> chunks = List.copyOf(complete);
        complete.clear();
        return chunks;
    }

    private void cut() {
        complete.add(output.toByteArray());
        output.clear();
    }

    private void fill(int bytes) {
        // Saved records add no bytes, so limit the number of steps, too: one call must not walk over the whole tree.
        int steps = Math.max(MIN_STEPS, (bytes - output.size()) / SMALL_RECORD);
        while (output.size() < bytes && nextSession < sessions.size() && steps-- > 0) {
            write(sessions.get(nextSession++));
        }
        Znode node = cursor;
        while (output.size() < bytes && node != null && steps-- > 0) {
            write(node);
            // All nodes below a new node are new as well.
            node = ZnodeTree.following(node, isIncluded(node));
        }
        cursor = node;
        if (node == null && nextSession == sessions.size()) {
            output.octet(END);
            output.number(nodes);
            output.number(sessions.size());
            close();
        }
    }

    /** Ends the snapshot, complete or not. Idempotent. */
    @Override
    public void close() {
        if (!ended) {
            ended = true;
            state.observe(null);
        }
    }

    /** Saves a node before it changes, because the snapshot contains the state at its index. */
    void beforeChange(Znode node) {
        write(node);
        cutIfLong();
    }

    /** One transaction can delete many large nodes. */
    private void cutIfLong() {
        if (output.size() >= MAX_CHUNK) {
            cut();
        }
    }

    void beforeDelete(Znode node) {
        beforeChange(node);
        if (cursor == node) {
            cursor = ZnodeTree.following(node, false);
        }
    }

    void beforeChange(SessionRecord session) {
        write(session);
        cutIfLong();
    }

    private boolean isIncluded(Znode node) {
        return node.czxid <= index;
    }

    private void writeHeader() {
        output.octet(HEADER);
        output.fixed(MAGIC);
        output.octet(VERSION);
        output.number(index);
        output.fixed(state.digest());
        MembershipState membership = state.membership();
        membership.disks().forEach((member, disk) -> {
            output.octet(DISK);
            output.number(member);
            output.fixed(disk);
        });
        String members = membership.members().text();
        if (!members.isEmpty()) {
            output.octet(MEMBERS);
            output.text(members);
        }
        if (membership.format() != ZabConfig.OLDEST_FORMAT) {
            output.octet(FORMAT);
            output.number(membership.format());
        }
    }

    private void write(SessionRecord session) {
        if (session.snapshot == number || session.id > index) {
            return;
        }
        session.snapshot = number;
        output.octet(SESSION);
        output.number(session.id);
        TxnCodec.writeOpenSession(output, session.opening);
        output.number(session.acknowledged());
        output.number(session.lastOperation() - session.acknowledged());
        for (long operation = session.acknowledged() + 1; operation <= session.lastOperation(); operation++) {
            output.number(session.index(operation));
            AnswerCodec.writeResult(output, session.result(operation));
        }
    }

    private void write(Znode node) {
        if (node.snapshot == number || !isIncluded(node)) {
            return;
        }
        node.snapshot = number;
        Children children = node.children;
        output.octet(NODE);
        output.text(node.path());
        output.octet(node.kind.number() | (node.access.isOpen() ? 0 : RESTRICTED));
        output.number(node.owner);
        output.number(node.czxid);
        output.number(node.mzxid);
        output.number(node.pzxid);
        output.signed(node.ctime);
        output.signed(node.mtime);
        output.signed(node.version);
        output.signed(node.aversion);
        output.signed(children == null ? 0 : children.cversion);
        output.signed(children == null ? 0 : children.sequence);
        output.data(node.array, node.dataLength());
        if (!node.access.isOpen()) {
            AccessListCodec.write(output, node.access);
        }
    }
}
