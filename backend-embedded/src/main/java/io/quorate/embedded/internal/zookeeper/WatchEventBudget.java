package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.AccessList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits how much time the ZooKeeper port spends on watch events in one iteration of the ensemble's loop. Unlike
 * requests, events cannot be postponed, and their number is the product of changes and watchers. Beyond the limit, the
 * clients that caused most of the work lose their connections. Confined to that loop.
 *
 * <p>Each watch that a change visits counts as an event, whether or not its client gets one. Above {@link #MAX_EVENTS},
 * the heaviest connections close until an eighth is left. Their work is already done, so a second limit bounds the
 * iteration: above {@link #MAX_SPENT}, each connection with more than {@link #SHARE} events closes. The caller counts
 * first, and then calls {@link #enforce}.
 */
final class WatchEventBudget {

    private static final long MAX_EVENTS = 1_000_000;

    /** The work of an iteration, with that of closed connections, from which each connection gets only its share. */
    private static final long MAX_SPENT = 2 * MAX_EVENTS;

    private static final long SHARE = 100;

    /** A long path or access list counts as a further event for each of so many bytes. */
    private static final int BYTES_PER_EVENT = 512;

    private static final LimitLog.Reached LIMIT = new LimitLog.Reached(
            MAX_EVENTS, "watch events at a time", "use fewer persistent watches on nodes that change often");

    private final LongSupplier iterationNanos;
    private Map<ClientConnection, Long> byClient = new HashMap<>();
    /** The start time of the iteration to which the counts belong. The first count of another iteration resets them. */
    private long iteration;

    /** The work of this iteration without that of the connections that {@link #closeHeaviest} has closed. */
    private long total;

    /** All work of this iteration. */
    private long spent;

    private final List<ClientConnection> beyondShare = new ArrayList<>();

    WatchEventBudget(LongSupplier iterationNanos) {
        this.iterationNanos = iterationNanos;
    }

    /** Counts a watch that a change visits. Closes no connection, so the caller may iterate over watches. */
    void countVisit(ClientConnection client, String path) {
        count(client, 1 + path.length() / BYTES_PER_EVENT);
    }

    /** Counts the check whether a client may read a node. */
    void countCheck(ClientConnection client, AccessList access) {
        long checked =
                (long) access.sizeInBytes() * (1 + client.identities().all().size() / 4);
        if (checked >= BYTES_PER_EVENT) {
            count(client, checked / BYTES_PER_EVENT);
        }
    }

    private void count(ClientConnection client, long events) {
        if (iteration != iterationNanos.getAsLong()) {
            iteration = iterationNanos.getAsLong();
            byClient = new HashMap<>();
            total = 0;
            spent = 0;
        }
        long own = byClient.merge(client, events, Long::sum);
        total += events;
        spent += events;
        if (spent > MAX_SPENT && own > SHARE) {
            beyondShare.add(client);
        }
    }

    /** Closes connections if the counted work exceeds a limit. That removes their watches. */
    void enforce() {
        beyondShare.forEach(client -> client.endAt(LIMIT));
        beyondShare.clear();
        if (total > MAX_EVENTS) {
            closeHeaviest();
        }
    }

    private void closeHeaviest() {
        for (ClientConnection worst : ConsumerRanking.first(
                byClient.keySet(), ClientConnection::address, each -> byClient.getOrDefault(each, 0L))) {
            if (total <= MAX_EVENTS / 8) {
                return;
            }
            total -= byClient.getOrDefault(worst, 0L);
            byClient.remove(worst);
            worst.endAt(LIMIT);
        }
    }
}
