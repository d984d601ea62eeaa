package io.quorate.lock;

import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeHost;
import java.util.SortedMap;
import java.util.concurrent.locks.Lock;

/**
 * A fair and fenced lock between processes.
 *
 * <p>The backend decides the order of the waiters. An uncontended acquisition is one round trip, a hand-over one
 * notification. This object holds nothing: it is a name with methods, cheap to create and safe for use by many threads.
 * Each acquisition returns its own lease, so the lock is not re-entrant; see {@link #asJavaLock()}.
 */
public interface DistributedLock extends Acquirable<LockLease>, Contended {

    /** The key above the queues of all locks. */
    Key ROOT = Key.of("/locks");

    /** Watches the holders and waiters of all locks, by their names. For tools. */
    static Watcher<SortedMap<String, QueueView>> watchAll(RecipeHost host) {
        return WaitQueue.watchAll(host, ROOT, GrantRule.FIRST_ONLY);
    }

    /**
     * Returns a new view of this lock as a {@link Lock}: owned by a thread, without conditions, and re-entrant through
     * the same view only.
     *
     * <p>The threads of this process compete locally for the view, and only the winner joins the queue in the backend.
     * So create one view and share it. {@code unlock} throws {@link io.quorate.OwnershipLostException} if the lease was
     * lost in the meantime: another holder may have worked at the same time. Use the leases of this interface for
     * fencing and guarded writes.
     */
    Lock asJavaLock();
}
