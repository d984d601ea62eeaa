package io.quorate.remote.internal.request;

import com.google.common.collect.TreeMultimap;
import io.quorate.QuorateException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the open operations of a session in issue order, sends them again after a reconnection, and keeps operations on
 * one key in order. Confined to the event loop.
 *
 * <p>An operation is <i>open</i> until its result is known. It is <i>decisive</i> once it has sent the request that
 * decides it, so that later requests on the connection follow that one. The <i>epoch</i> numbers the connections.
 *
 * <p><b>Order.</b> ZooKeeper executes the requests of one connection in order, so operations can be sent without
 * waiting for each other. A later operation could still overtake an earlier one on the same key in three cases:
 *
 * <ul>
 *   <li>The earlier one needs a preparatory read. The later one waits until the earlier one is decisive.
 *   <li>The server refuses the earlier one for a reason that a retry overcomes, while the later one is under way. A
 *       later write carries a check that fails unless the earlier one has taken effect, and is sent again. A later read
 *       is repeated.
 *   <li>The connection breaks, and the later one reaches ZooKeeper's client before the adapter knows of the break. It
 *       then travels on the new connection, ahead of the repetition of the earlier one. The same check catches a write.
 *       The reply to a read is dropped, because it belongs to another epoch.
 * </ul>
 *
 * <p><b>Cost.</b> A write depends on the latest write of each of its keys and on the reads after that one. The latest
 * write depends on all earlier ones, so its check covers them. Without this rule, the cost of a write would grow with
 * the number of writes in flight.
 */
public final class Dispatcher {

    /** The name that stands for all children of a node. No node can have it. */
    private static final String ANY_CHILD = "\0";

    private static final Comparator<PendingOperation> ISSUE_ORDER = Comparator.comparingLong(op -> op.order);

    private final NavigableSet<PendingOperation> open = new TreeSet<>(ISSUE_ORDER);

    /**
     * The open operations by the paths that they write, and by the {@linkplain #children pseudo path} of their parents.
     * The paths are sorted, so that those of a subtree are neighbours.
     */
    private final TreeMultimap<String, PendingOperation> writers = byPath();

    /** The open operations by the paths that they read. */
    private final TreeMultimap<String, PendingOperation> readers = byPath();

    /** The number of open operations that end before the session does. */
    private int unfinished;

    private long nextOrder;
    private long epoch;
    private boolean connected = true;
    private @Nullable QuorateException ended;
    private Runnable whenIdle = () -> {};

    private static TreeMultimap<String, PendingOperation> byPath() {
        return TreeMultimap.create(Comparator.<String>naturalOrder(), ISSUE_ORDER);
    }

    /** Returns the number of the current connection. Replies to requests of an earlier one are void. */
    public long epoch() {
        return epoch;
    }

    public boolean isConnected() {
        return connected;
    }

    /** Accepts an operation and sends it, now or after the next reconnection. */
    public void submit(PendingOperation op) {
        if (ended != null) {
            op.done = true;
            op.end(ended);
            return;
        }
        op.order = nextOrder++;
        open.add(op);
        unfinished += op.isLasting() ? 0 : 1;
        for (String path : op.writes()) {
            writers.put(path, op);
            writers.put(anyChild(path), op);
        }
        op.reads().forEach(path -> readers.put(path, op));
        if (connected) {
            op.send();
        }
    }

    /** Marks an operation as decisive and resumes those that wait for it. */
    public void decisive(PendingOperation op) {
        op.decisive = true;
        resume(op.takeWaiting());
    }

    /**
     * Lets later reads pass an operation that starts again, because it has not taken effect yet. Later writes on the
     * same keys still wait for it.
     */
    public void letPass(PendingOperation op) {
        op.passable = true;
        resume(op.takeWaiting());
    }

    /** Removes an operation whose result is known. */
    public void done(PendingOperation op) {
        if (op.done) {
            return;
        }
        op.done = true;
        open.remove(op);
        unfinished -= op.isLasting() ? 0 : 1;
        for (String path : op.writes()) {
            writers.remove(path, op);
            writers.remove(anyChild(path), op);
        }
        op.reads().forEach(path -> readers.remove(path, op));
        resume(op.takeWaiting());
        if (isIdle()) {
            whenIdle.run();
        }
    }

    /** Returns whether no operation is open except those that last as long as the session. */
    public boolean isIdle() {
        return unfinished == 0;
    }

    /** Returns the number of open operations, without those that last as long as the session. */
    int unfinished() {
        return unfinished;
    }

    /** Sets the action to run each time that the dispatcher becomes idle. */
    public void whenIdle(Runnable action) {
        whenIdle = action;
    }

    private void resume(Collection<PendingOperation> operations) {
        for (PendingOperation op : operations) {
            if (!op.done && connected) {
                op.send();
            }
        }
    }

    /**
     * Returns the earlier open operations that a write must follow, newest first. Operations that are left out have
     * taken effect once these have.
     */
    public List<PendingOperation> ahead(PendingOperation op) {
        NavigableSet<PendingOperation> ahead = new TreeSet<>(ISSUE_ORDER);
        for (String path : op.writes()) {
            NavigableSet<PendingOperation> reading = readers.get(path).headSet(op, false);
            PendingOperation latest = writers.get(path).lower(op);
            if (latest != null) {
                ahead.add(latest);
                // The latest write follows the reads before it.
                reading = reading.tailSet(latest, false);
            }
            ahead.addAll(reading);
        }
        for (String path : op.reads()) {
            PendingOperation latest = writers.get(path).lower(op);
            if (latest != null) {
                ahead.add(latest);
            }
        }
        return List.copyOf(ahead.descendingSet());
    }

    /** Returns the earlier open writes whose effect a read must see, newest first; see {@link #ahead}. */
    public List<PendingOperation> aheadOfRead(PendingOperation op) {
        List<PendingOperation> ahead = new ArrayList<>();
        for (String path : op.reads()) {
            Stream<PendingOperation> newestFirst =
                    effective(writers.get(path).headSet(op, false).descendingSet());
            // Writes of different children do not depend on each other.
            (path.endsWith(ANY_CHILD) ? newestFirst : newestFirst.limit(1)).forEach(ahead::add);
        }
        return ahead;
    }

    /** Returns the earlier open writes that change the given node or one below it. */
    public List<PendingOperation> aheadBelow(PendingOperation op, String prefix) {
        String below = PathMapping.child(prefix, "");
        // The paths below a node lie between its own with a slash and its own with the character after the slash.
        String end = below.substring(0, below.length() - 1) + (char) ('/' + 1);
        return Stream.concat(Stream.of(writers.get(prefix)), writers.asMap().subMap(below, end).values().stream())
                .flatMap(Dispatcher::effective)
                .filter(earlier -> earlier.order < op.order)
                .toList();
    }

    private static Stream<PendingOperation> effective(Collection<PendingOperation> operations) {
        return operations.stream().filter(op -> !op.passable);
    }

    /**
     * Returns whether requests that depend on earlier operations may be sent behind them. If not, the operation is sent
     * again as soon as they may.
     *
     * @param ahead the earlier operations, newest first: when that one has been sent, the others mostly have been, too
     * @param checked whether the request will carry a check for each of them
     */
    public static boolean mayFollow(PendingOperation op, List<PendingOperation> ahead, boolean checked) {
        for (PendingOperation earlier : ahead) {
            if (!earlier.decisive || (checked && earlier.happened().isEmpty())) {
                op.await(earlier);
                return false;
            }
        }
        return true;
    }

    /** Voids all outstanding replies. */
    public void disconnected() {
        epoch++;
        connected = false;
        for (PendingOperation op : open) {
            op.decisive = false;
            op.takeWaiting();
        }
    }

    /** Allows operations to be sent. */
    public void connected() {
        connected = true;
    }

    /** Sends every open operation again, in issue order. */
    public void resendAll() {
        resume(new ArrayList<>(open));
    }

    /** Ends every open operation, and every operation that is submitted from now on. */
    public void end(QuorateException cause) {
        ended = cause;
        connected = false;
        epoch++;
        List<PendingOperation> ending = new ArrayList<>(open);
        open.clear();
        unfinished = 0;
        writers.clear();
        readers.clear();
        for (PendingOperation op : ending) {
            op.done = true;
            op.end(cause);
        }
    }

    /** Returns the pseudo path by which a read depends on all children of a node. */
    public static String children(String parent) {
        return PathMapping.child(parent, ANY_CHILD);
    }

    private static String anyChild(String path) {
        String parent = PathMapping.parent(path);
        return parent == null ? "" : children(parent);
    }
}
