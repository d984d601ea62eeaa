package io.quorate.embedded.internal.tree;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.internal.tree.txn.Hashes;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Snapshot;
import io.quorate.spi.TicketName;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state at one index: the tree of nodes and the table of sessions.
 *
 * <p>Members that have applied the same transactions have equal states and equal {@linkplain #digest digests}. Confined
 * to the member's thread. Reads return immutable objects, which other threads may use. The exceptions are
 * {@link #node}, {@link #sessionRecord} and {@link #sessionRecords}, which return the live objects.
 *
 * <p>A <i>queue</i> is a node whose children are <i>tickets</i>: ephemeral nodes with a {@link TicketName}, by which
 * sessions wait for a lock in creation order. A node's {@code czxid}, {@code mzxid} and {@code pzxid} are the log
 * indexes of its creation, its last update, and the last change of its children. A session's id is the index that
 * opened it.
 */
public final class StateMachine {

    final ZnodeTree tree;
    final SessionTable sessions;
    private MembershipState membership;
    private long appliedIndex;
    /** Counts the snapshots. Each marks the nodes that it has written with its number. */
    private int snapshots;

    /** The nodes that the last transaction has changed; {@code null} until the first caller asks. */
    private @Nullable List<ChangedNode> changed;

    /** Creates the state at index 0, which contains the root and no session. */
    public StateMachine() {
        this(0, new ZnodeTree(), new SessionTable(), MembershipState.EMPTY);
        tree.add(tree.root);
    }

    StateMachine(long appliedIndex, ZnodeTree tree, SessionTable sessions, MembershipState membership) {
        this.appliedIndex = appliedIndex;
        this.tree = tree;
        this.sessions = sessions;
        this.membership = membership;
    }

    // ---- changes

    /**
     * Applies the transaction at the next index.
     *
     * @throws IllegalStateException if the index is not the next one, or if the transaction does not fit the state. In
     *     this case the state has diverged from the leader's, and the member must halt.
     */
    public void apply(long index, Txn txn) {
        if (index != appliedIndex + 1) {
            throw new IllegalStateException("index " + index + " does not follow " + appliedIndex);
        }
        if (changed != null) {
            changed = new ArrayList<>(0);
        }
        if (txn instanceof Txn.Write write) {
            applyWrite(index, write);
        } else if (txn instanceof Txn.OpenSession open) {
            sessions.add(new SessionRecord(index, open, 0));
        } else {
            txn.changes().forEach(deletion -> delete(index, deletion.path()));
            if (txn instanceof Txn.CloseSession close) {
                close(sessions.get(close.session()));
            }
        }
        appliedIndex = index;
    }

    /** Replaces what the log says about the ensemble. Call this right after the record that changes it was applied. */
    public void setMembership(MembershipState changed) {
        membership = changed;
    }

    private void applyWrite(long index, Txn.Write write) {
        SessionRecord session = sessions.get(write.session());
        List<NodeChange> changes = write.changes();
        for (int i = 0; i < changes.size(); i++) {
            applyChange(index, write.timeMillis(), session, changes.get(i));
        }
        tree.endTransaction(index);
        sessions.remember(session, write.operation(), write.acknowledged(), index, write.result());
    }

    private void applyChange(long index, long timeMillis, SessionRecord session, NodeChange change) {
        switch (change) {
            case NodeChange.Created created -> noteChanged(create(index, timeMillis, session, created), false);
            case NodeChange.Updated updated -> noteChanged(tree.update(index, timeMillis, updated), false);
            case NodeChange.Permitted permitted -> noteChanged(tree.permit(permitted), false);
            default -> delete(index, change.path());
        }
    }

    private void noteChanged(Znode node, boolean deleted) {
        if (changed != null) {
            changed.add(ChangedNode.of(node, deleted));
        }
    }

    private Znode create(long index, long timeMillis, SessionRecord session, NodeChange.Created created) {
        if (created.kind() != NodeKind.EPHEMERAL) {
            return tree.create(index, timeMillis, created, created.ttlMillis());
        }
        Znode node = tree.create(index, timeMillis, created, session.id);
        session.ephemerals.add(node);
        session.ephemeralPathBytes += Paths.utf8Length(created.path());
        return node;
    }

    private void delete(long index, String path) {
        Znode node = tree.delete(index, path);
        noteChanged(node, true);
        if (node.isEphemeral()) {
            SessionRecord owner = sessions.get(node.owner);
            owner.ephemerals.remove(node);
            owner.ephemeralPathBytes -= Paths.utf8Length(path);
        }
    }

    private void close(SessionRecord session) {
        if (!session.ephemerals.isEmpty()) {
            throw new IllegalStateException("session " + session.id
                    + " was closed, but still owns nodes: this member's state has diverged and it must halt");
        }
        sessions.remove(session);
    }

    /** Returns the node of each change of the last transaction. The first call only turns the recording on. */
    public List<ChangedNode> changedNodes() {
        if (changed == null) {
            changed = List.of();
        }
        return changed;
    }

    // ---- positions and totals

    /** Returns the index of the last applied transaction. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the digest of the whole replicated state, including the index. */
    public long digest() {
        return Hashes.mix(appliedIndex) + tree.digest() + sessions.digest() + Digest.membership(membership);
    }

    /** Returns the number of nodes, including the root. */
    public long nodes() {
        return tree.nodes;
    }

    /** Returns the estimated heap of all nodes in bytes. It is equal on all members. */
    public long totalBytes() {
        return tree.bytes;
    }

    /** Returns the ensemble's members, disks and format. The state keeps them, because old records are deleted. */
    public MembershipState membership() {
        return membership;
    }

    // ---- sessions

    /** Returns a session, or empty if it is not open. */
    public Optional<SessionView> session(long id) {
        return Optional.ofNullable(sessions.find(id)).map(SessionRecord::view);
    }

    /** Returns all open sessions, oldest first unless the state was loaded from a snapshot. */
    public List<SessionView> sessions() {
        return sessions.all().stream().map(SessionRecord::view).toList();
    }

    /** Returns whether the session is open and has this password. The time does not depend on the password. */
    public boolean authenticates(long session, byte[] password) {
        SessionRecord record = sessions.find(session);
        return record != null && MessageDigest.isEqual(record.opening.password(), password);
    }

    /** Returns the stored answer of an applied operation, or empty if the operation is unknown or acknowledged. */
    public Optional<ValidationResult.Answer> answer(long session, long operation) {
        return Optional.ofNullable(sessions.find(session)).flatMap(record -> record.answer(operation));
    }

    // ---- reading

    /** Returns an entry, or empty if it does not exist. */
    public Optional<Entry> get(Key key) {
        Znode node = tree.find(key.toString());
        return node == null ? Optional.empty() : Optional.of(entry(key, node));
    }

    /** Returns the direct children of a key in creation order. */
    public Listing list(Key parent, Listing.Content content) {
        Znode node = tree.find(parent.toString());
        List<Key> keys = new ArrayList<>();
        List<Entry> entries = new ArrayList<>();
        for (Znode child = node == null ? null : node.firstChild(); child != null; child = child.next) {
            Key key = key(parent, child);
            if (key != null) {
                keys.add(key);
                if (content == Listing.Content.ENTRIES) {
                    entries.add(entry(key, child));
                }
            }
        }
        return new Listing(parent, node != null, keys, entries);
    }

    /** Visits an entry and all entries below it. Parents come before their children, which come in creation order. */
    public void visit(Key prefix, Consumer<Entry> visitor) {
        Znode top = tree.find(prefix.toString());
        if (top != null) {
            visit(prefix, top, visitor);
        }
    }

    private static void visit(Key key, Znode node, Consumer<Entry> visitor) {
        visitor.accept(entry(key, node));
        for (Znode child = node.firstChild(); child != null; child = child.next) {
            Key below = key(key, child);
            if (below != null) {
                visit(below, child, visitor);
            }
        }
    }

    /**
     * Returns the key of a child, or {@code null} if it has none: ZooKeeper clients may use names that no key can have.
     */
    private static @Nullable Key key(Key parent, Znode child) {
        QueueEntry place = child.place;
        if (place != null) {
            return place.key();
        }
        try {
            return parent.child(child.name);
        } catch (InvalidKeyException e) {
            return null;
        }
    }

    /** Returns all entries of a subtree, without the root of the tree, which is not an entry. */
    public Snapshot snapshot(Key prefix) {
        List<Entry> entries = new ArrayList<>();
        visit(prefix, entry -> {
            if (!entry.key().isRoot()) {
                entries.add(entry);
            }
        });
        entries.sort((a, b) -> a.key().compareTo(b.key()));
        return new Snapshot(prefix, appliedIndex, entries);
    }

    /** Returns the tickets of a queue that were created before an index, in FIFO order. */
    public List<QueueEntry> queue(Key queue, long index) {
        List<QueueEntry> places = new ArrayList<>();
        Znode node = tree.find(queue.toString());
        Znode child = node == null ? null : node.firstChild();
        for (; child != null && child.czxid < index; child = child.next) {
            QueueEntry place = place(queue, child);
            if (place != null) {
                places.add(place);
            }
        }
        return places;
    }

    /**
     * Returns the name of a child of a queue that may stand for a holder that {@link #queue} does not list, such as the
     * lock node of another program. The names of the recipes' notes begin with a tilde.
     */
    public Optional<String> foreignChild(Key queue) {
        Znode node = tree.find(queue.toString());
        for (Znode child = node == null ? null : node.firstChild(); child != null; child = child.next) {
            boolean known = place(queue, child) != null
                    || child.name.startsWith("~")
                    || (!child.isEphemeral() && TicketName.isReserved(child.name));
            if (!known) {
                return Optional.of(child.name);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the first ticket in the queue of {@code ticket}, which itself may have left. Returns empty if the queue
     * has no tickets, or if the key is not that of a ticket.
     */
    public Optional<QueueEntry> firstBeside(Key ticket) {
        if (!TicketName.isReserved(ticket.name())) {
            return Optional.empty();
        }
        Key queue = ticket.parent().orElseThrow();
        Znode node = tree.find(queue.toString());
        Znode child = node == null ? null : node.firstChild();
        while (child != null && place(queue, child) == null) {
            child = child.next;
        }
        return child == null ? Optional.empty() : Optional.ofNullable(child.place);
    }

    /** Returns the place of a child, or {@code null} if that is no ticket. */
    private static @Nullable QueueEntry place(Key queue, Znode child) {
        // The node caches its place because every later ticket of the queue asks for it.
        if (child.place == null && child.isEphemeral() && TicketName.isReserved(child.name)) {
            Key ticket = key(queue, child);
            child.place = ticket == null ? null : place(ticket);
        }
        return child.place;
    }

    /** Returns the place of a ticket in its queue. */
    public static QueueEntry place(Key ticket) {
        return new QueueEntry(ticket, TicketName.parse(ticket.name()).orElseThrow());
    }

    private static Entry entry(Key key, Znode node) {
        byte[] data = node.data();
        return new Entry(
                key,
                data == null ? null : Bytes.of(data),
                node.czxid,
                node.mzxid,
                node.isEphemeral() ? new SessionId(node.owner) : null,
                Instant.ofEpochMilli(node.ctime));
    }

    // ---- reaping

    /**
     * Returns nodes that the leader may remove: containers that lost their last child, and childless nodes whose time
     * to live has passed. The leader calls this periodically and proposes a {@link Request.Reap}.
     *
     * @param lastIndex containers are returned only if their last child was deleted up to this index
     * @param nowMillis the wall clock
     * @param max the largest number of paths to return
     */
    public List<String> reapable(long lastIndex, long nowMillis, int max) {
        List<String> paths = new ArrayList<>();
        // Oldest first, except after a snapshot was loaded. That only delays a removal.
        for (Znode node : tree.spentContainers) {
            if (paths.size() >= max || node.pzxid > lastIndex) {
                break;
            }
            paths.add(node.path());
        }
        for (Znode node : tree.ttlNodes) {
            if (paths.size() >= max) {
                return paths;
            }
            if (node.hasOutlived(nowMillis)) {
                paths.add(node.path());
            }
        }
        return paths;
    }

    /** Returns up to {@code max} containers that never had a child and were last modified before a time. */
    public List<String> unusedContainers(long beforeMillis, int max) {
        return tree.unusedContainers.stream()
                .filter(node -> node.mtime < beforeMillis)
                .limit(max)
                .map(Znode::path)
                .toList();
    }

    // ---- for the leader's validation: the state's own objects, which change with the next transaction

    /** Returns the node at a path, or {@code null}. */
    public @Nullable Znode node(String path) {
        return tree.find(path);
    }

    /** Returns an open session, or {@code null}. */
    public @Nullable SessionRecord sessionRecord(long id) {
        return sessions.find(id);
    }

    /** Returns all open sessions. */
    public Collection<SessionRecord> sessionRecords() {
        return sessions.all();
    }

    // ---- snapshots

    /**
     * Begins a snapshot of the current state, which may change while the snapshot is written.
     *
     * @throws IllegalStateException if another snapshot is in progress
     */
    public SnapshotWriter beginSnapshot() {
        if (tree.snapshot != null) {
            throw new IllegalStateException("a snapshot is in progress: finish or close it first");
        }
        SnapshotWriter writer = new SnapshotWriter(this, ++snapshots);
        observe(writer);
        return writer;
    }

    void observe(@Nullable SnapshotWriter writer) {
        tree.snapshot = writer;
        sessions.snapshot = writer;
    }

    // ---- checking

    /**
     * Compares all totals, sets and links with the nodes and sessions. Takes time in proportion to the whole state.
     *
     * @throws IllegalStateException if an invariant is violated; the member must halt
     */
    public void checkInvariants() {
        new Invariants(this).check();
    }
}
