package io.quorate.embedded.internal.tree;

import io.quorate.Op;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the nodes and sessions of the next few writes into the processor's cache. It changes nothing, and no result
 * depends on it.
 *
 * <p>In a large state, a write waits for the main memory several times, because each object names the next one. A short
 * loop over many writes lets the processor wait for all of them at once (group prefetching: Chen, Ailamaki, Gibbons,
 * Mowry: "Improving Hash Join Performance through Prefetching", ICDE 2004). Java has no prefetch instruction, so the
 * loops read fields and add them up.
 *
 * <p>Confined to the member's thread.
 */
public final class Prefetcher {

    /** The number of writes to load at a time. */
    public static final int GROUP = 64;

    /** More nodes than this would push the first ones out of the cache, so further paths are ignored. */
    private static final int MAX_PATHS = 4 * GROUP;

    /** A state with fewer nodes and sessions than this stays in the cache. */
    private static final int MIN_STATE = 256;

    private final int[] hashes = new int[MAX_PATHS];
    private final long[] sessions = new long[GROUP];
    private int pathCount;
    private int sessionCount;

    /** The sum of everything that was read. Without it, the compiler would drop the reads. */
    @SuppressWarnings("UnusedVariable")
    private long sink;

    /** Returns whether a state is large enough to be worth the effort. */
    public static boolean helps(StateMachine state) {
        return state.nodes() + state.sessions.all().size() >= MIN_STATE;
    }

    /** Notes a transaction that will be applied soon. */
    public void add(Txn txn) {
        if (txn instanceof Txn.Write write) {
            addSession(write.session());
            List<NodeChange> changes = write.changes();
            for (int i = 0; i < changes.size() && pathCount < MAX_PATHS; i++) {
                hashes[pathCount++] = changes.get(i).path().hashCode();
            }
        }
    }

    /** Notes a request that will be validated soon. */
    public void add(Request request) {
        if (request instanceof Request.Write write) {
            addSession(write.session());
            List<Op> ops = write.commit().ops();
            for (int i = 0; i < ops.size() && pathCount < MAX_PATHS; i++) {
                hashes[pathCount++] = ops.get(i).key().toString().hashCode();
            }
        }
    }

    private void addSession(long session) {
        if (sessionCount < GROUP && (sessionCount == 0 || sessions[sessionCount - 1] != session)) {
            sessions[sessionCount++] = session;
        }
    }

    /** Loads what was noted since the last call. */
    public void load(StateMachine state) {
        sink += loadNodes(state.tree.byPath) + loadSessions(state.sessions);
        pathCount = 0;
        sessionCount = 0;
    }

    /**
     * Each loop takes one step from the slot towards the value, so that the processor has many independent reads before
     * it.
     */
    private long loadNodes(NodeIndex index) {
        long sum = 0;
        for (int i = 0; i < pathCount; i++) {
            sum += index.touch(hashes[i]);
        }
        List<Znode> nodes = new ArrayList<>(pathCount);
        for (int i = 0; i < pathCount; i++) {
            Znode node = index.candidate(hashes[i]);
            if (node != null) {
                nodes.add(node);
            }
        }
        for (Znode node : nodes) {
            // A node spans up to three cache lines.
            sum += node.pathHash + node.owner + node.childCount();
        }
        for (Znode node : nodes) {
            sum += node.name.length() + node.dataLength() + (node.parent == null ? 0 : node.parent.name.length());
        }
        for (Znode node : nodes) {
            byte[] value = node.array;
            if (value != null && value.length > 0) {
                sum += value[value.length / 2] + value[value.length - 1];
            }
        }
        return sum;
    }

    private long loadSessions(SessionTable table) {
        long sum = 0;
        for (int i = 0; i < sessionCount; i++) {
            SessionRecord session = table.find(sessions[i]);
            sum += session == null ? 0 : session.touch();
        }
        return sum;
    }
}
