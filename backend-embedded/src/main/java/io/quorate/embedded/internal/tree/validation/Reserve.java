package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a part of the state's limits from the clients of ZooKeeper ports, so that the members' own clients can always
 * work.
 *
 * <p>Port clients cannot use the last eighth of the sessions, nodes, children and bytes. The eighth of the sessions
 * before that is only for addresses with few sessions, so that one machine cannot lock out the others. The leader never
 * ends a session to make room: its client may hold a lease.
 */
final class Reserve {

    private static final int PARTS = 8;

    /** The number of sessions that an address may have when sessions are scarce. */
    private static final int FEW_SESSIONS = 4;

    /** The number of sessions by owner name, which contains the address of a port client. */
    private final Map<String, Integer> portSessions = new HashMap<>();

    /** Returns the limits for the writes of port clients. */
    static TreeLimits leftOf(TreeLimits all) {
        return new TreeLimits(
                all.dataBytes(),
                all.commitSize(),
                all.txnBytes(),
                all.children() - all.children() / PARTS,
                all.nodes() - all.nodes() / PARTS,
                all.totalBytes() - all.totalBytes() / PARTS,
                all.sessions(),
                all.ephemerals(),
                all.ephemeralPathBytes(),
                all.results());
    }

    /** Returns how many sessions the ensemble may have after an owner has opened one. */
    int sessionsFor(String ownerName, int limit) {
        if (!SessionView.isOfPort(ownerName)) {
            return limit;
        }
        int reserved = portSessions.getOrDefault(ownerName, 0) < FEW_SESSIONS ? 1 : 2;
        return limit - reserved * (limit / PARTS);
    }

    void opened(String ownerName) {
        if (SessionView.isOfPort(ownerName)) {
            portSessions.merge(ownerName, 1, Integer::sum);
        }
    }

    void closed(String ownerName) {
        portSessions.computeIfPresent(ownerName, (unused, count) -> count == 1 ? null : count - 1);
    }
}
