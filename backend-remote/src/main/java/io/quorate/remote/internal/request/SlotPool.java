package io.quorate.remote.internal.request;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * The slots of a session. A slot is an ephemeral node, and every commit writes one as its first operation.
 *
 * <p>The write of a slot has three uses. Its result contains the zxid of the commit, which is the revision of the
 * commit. It is a write of the session that a quorum has confirmed (see {@link Renewal}). And it depends on the version
 * of the slot, so that a commit can be sent again if its reply was lost: if the first attempt succeeded, the second one
 * fails at the slot, and the modification zxid of the slot is the revision of the first. The slot comes first in the
 * transaction, because ZooKeeper names only the first operation that fails.
 *
 * <p>Commits in flight use different slots, so that the failure of one does not affect the others. The slot that became
 * free last is used first, so that there are normally one or two. Confined to the event loop.
 */
public final class SlotPool {

    /** The largest number of commits in flight. Further ones wait. */
    public static final int MAX_IN_FLIGHT = 64;

    private final Layout layout;
    private final long session;
    private final AccessLists acl;
    private final Dispatcher dispatcher;
    private final Deque<Slot> free = new ArrayDeque<>();
    private final Set<PendingOperation> waiting = new LinkedHashSet<>();
    /** The number of slots so far. They count from 1, because slot 0 belongs to {@link Renewal}. */
    private int made;

    public SlotPool(Layout layout, long session, AccessLists acl, Dispatcher dispatcher) {
        this.layout = layout;
        this.session = session;
        this.acl = acl;
        this.dispatcher = dispatcher;
    }

    /** One slot, with its state before the commit in flight. Its first commit creates it and leaves version 1. */
    public final class Slot {

        private final String path;
        private boolean exists;
        private int version;

        private Slot(String path) {
            this.path = path;
        }

        public String path() {
            return path;
        }

        /** Returns the first operations of a commit. The result of the last one contains the zxid. */
        public List<Op> write(long order) {
            byte[] data = ByteBuffer.allocate(Long.BYTES).putLong(order).array();
            return exists
                    ? List.of(Op.setData(path, data, version))
                    // The result of a creation within a transaction has no zxid, so a write follows.
                    : List.of(Op.create(path, data, acl.of(path), CreateMode.EPHEMERAL), Op.setData(path, data, 0));
        }

        /** Returns a check that succeeds only after the commit in flight has taken effect. */
        Op written() {
            return Op.check(path, exists ? version + 1 : 1);
        }

        /** Records the version of the slot after a commit. */
        public void at(int newVersion) {
            exists = true;
            version = newVersion;
        }

        /** Returns whether the slot has the version that the commit in flight gives it. */
        public boolean isWritten(int current) {
            return current == (exists ? version + 1 : 1);
        }

        /** Returns whether a reading of the slot shows the state before the commit in flight. */
        public boolean isUnchanged(OpResult read) {
            return read instanceof OpResult.GetDataResult found
                    ? exists && found.getStat().getVersion() == version
                    : !exists && Replies.isNoNode(read);
        }

        /**
         * Records that the slot does not exist. Returns whether it has existed before, which means that an operator
         * deleted it.
         */
        public boolean lost() {
            boolean existed = exists;
            exists = false;
            return existed;
        }
    }

    /** Returns a slot, or null if too many are in use. The operation is then sent again as soon as one is free. */
    public @Nullable Slot acquire(PendingOperation op) {
        Slot slot = free.pollFirst();
        if (slot != null) {
            return slot;
        }
        if (made < MAX_IN_FLIGHT) {
            made++;
            return new Slot(layout.slot(session, made));
        }
        waiting.add(op);
        return null;
    }

    public void release(Slot slot) {
        free.addFirst(slot);
        PendingOperation next = nextWaiting();
        if (next != null && dispatcher.isConnected()) {
            next.send();
        }
    }

    private @Nullable PendingOperation nextWaiting() {
        for (Iterator<PendingOperation> each = waiting.iterator(); each.hasNext(); ) {
            PendingOperation next = each.next();
            each.remove();
            if (!next.done) {
                return next;
            }
        }
        return null;
    }

    public void disconnected() {
        // After the reconnection, all open operations are sent again in issue order.
        waiting.clear();
    }

    public static Optional<Op> written(@Nullable Slot slot) {
        return slot == null ? Optional.empty() : Optional.of(slot.written());
    }
}
