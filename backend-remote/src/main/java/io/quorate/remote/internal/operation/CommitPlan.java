package io.quorate.remote.internal.operation;

import io.quorate.remote.internal.request.AccessLists;
import io.quorate.remote.internal.request.IncarnationStripes;
import io.quorate.remote.internal.request.OwnedPaths;
import io.quorate.remote.internal.request.Requests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of ZooKeeper, as a {@link SlottedWrite} collects it on the event loop. Besides the caller's changes
 * it has checks and bookkeeping, so it records the purpose of each operation, by which the write interprets a refusal.
 *
 * <p>A slot is an ephemeral node of the session that each transaction writes first. A stripe is a shared node that
 * counts the creations of some keys.
 */
final class CommitPlan {

    /** The purpose of an operation. */
    enum Purpose {
        /** Writes the slot of the commit. */
        SLOT,
        /** Requires that an earlier commit on the same key has taken effect. */
        AHEAD,
        /** Requires that no key of a stripe has been created since. */
        STRIPE,
        /** States the expected revisions, and requires that the adapter's nodes have not been deleted. */
        REVISIONS,
        /** Checks a guard. */
        GUARD,
        /** Creates a missing parent for an operation. */
        PARENT,
        /** Makes a change that the caller requested. */
        CHANGE,
        /** Counts a creation. */
        BUMP,
        /** Removes a ticket that the session has released. */
        REMOVAL
    }

    /**
     * One operation's purpose.
     *
     * @param purpose the purpose
     * @param index the position of the guard, change or removal, or the number of the stripe
     */
    record Part(Purpose purpose, int index) {}

    /** The most characters that a server appends to the name of a sequential node. */
    private static final int SEQUENCE_LENGTH = 11;

    private final AccessLists acl;
    private final List<Op> ops = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();
    private final TreeSet<Integer> bumps = new TreeSet<>();
    private long bytes;
    private long ownedBytes;

    CommitPlan(AccessLists acl) {
        this.acl = acl;
    }

    void slot(List<Op> writes) {
        writes.forEach(op -> add(op, Purpose.SLOT, 0, Long.BYTES));
    }

    void ahead(Op check) {
        add(check, Purpose.AHEAD, 0, 0);
    }

    void stripe(int stripe, Op check) {
        add(check, Purpose.STRIPE, stripe, 0);
    }

    /**
     * Writes the expected revisions to slot 0. An embedded ensemble compares them, see {@link ExpectedRevisions}.
     *
     * @param revisions one for each later operation that names a version, in their order
     */
    void revisions(String slotZero, List<Long> revisions) {
        ByteBuffer data = ByteBuffer.allocate(revisions.size() * Long.BYTES);
        revisions.forEach(data::putLong);
        // The overhead of the later operations has room for their revisions.
        add(Op.setData(slotZero, data.array(), -1), Purpose.REVISIONS, 0, 0);
    }

    void guard(int index, String path, int version) {
        add(Op.check(path, version), Purpose.GUARD, index, 0);
    }

    void parent(int index, String path) {
        create(Purpose.PARENT, index, path, null, CreateMode.PERSISTENT);
    }

    void create(int index, String path, byte @Nullable [] data, CreateMode mode) {
        create(Purpose.CHANGE, index, path, data, mode);
    }

    private void create(Purpose purpose, int index, String path, byte @Nullable [] data, CreateMode mode) {
        add(Op.create(path, data, acl.of(path), mode), purpose, index, length(data));
        if (mode.isEphemeral()) {
            ownedBytes += OwnedPaths.size(path) + (mode.isSequential() ? SEQUENCE_LENGTH : 0);
        }
        if (!mode.isSequential()) {
            bumps.add(IncarnationStripes.stripeOf(path));
        }
    }

    void update(int index, String path, byte @Nullable [] data, int version) {
        add(Op.setData(path, data, version), Purpose.CHANGE, index, length(data));
    }

    void delete(int index, String path, int version) {
        add(Op.delete(path, version), Purpose.CHANGE, index, 0);
    }

    void removal(int index, String path) {
        add(Op.delete(path, -1), Purpose.REMOVAL, index, 0);
    }

    /** Adds the counting of all creations. Only removals may follow. */
    void bump(IncarnationStripes stripes) {
        bumps.forEach(stripe -> add(stripes.bump(stripe), Purpose.BUMP, stripe, 0));
    }

    private void add(Op op, Purpose purpose, int index, int dataBytes) {
        ops.add(op);
        parts.add(new Part(purpose, index));
        bytes += Requests.size(op.getPath(), dataBytes);
    }

    private static int length(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }

    List<Op> ops() {
        return ops;
    }

    Part part(int index) {
        return parts.get(index);
    }

    /** Returns the position of the operation whose result contains the zxid. */
    int slotIndex() {
        int index = 0;
        while (index + 1 < parts.size() && parts.get(index + 1).purpose() == Purpose.SLOT) {
            index++;
        }
        return index;
    }

    /** Returns the size of the paths of the entries that the session will own; see {@link OwnedPaths}. */
    long ownedBytes() {
        return ownedBytes;
    }

    /** Returns an upper bound for the size of the request. */
    long bytes() {
        return bytes;
    }
}
