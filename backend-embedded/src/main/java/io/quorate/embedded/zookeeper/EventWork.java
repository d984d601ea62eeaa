package io.quorate.embedded.zookeeper;

import io.quorate.embedded.tree.AccessList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits the work for the events of one round of the loop. Events cannot wait for a turn, and their number is the product of changes and
 * watchers. Beyond the limit, the watchers that caused most of the work lose their connections. Confined to the loop.
 */
final class EventWork {

    private static final long MAX_EVENTS = 1_000_000;

    /** A long path or access list counts as a further event for each of so many bytes. */
    private static final int BYTES_PER_EVENT = 512;

    private static final LimitLog.Reached LIMIT = new LimitLog.Reached(
            MAX_EVENTS, "watch events at a time", "use fewer persistent watches on nodes that change often");

    private final LongSupplier roundNanos;
    private Map<Client, Long> byClient = new HashMap<>();
    private long round;
    private long total;

    EventWork(LongSupplier roundNanos) {
        this.roundNanos = roundNanos;
    }

    /** Counts an event, whether or not the client may see it. */
    void count(Client client, String path, AccessList access) {
        if (round != roundNanos.getAsLong()) {
            round = roundNanos.getAsLong();
            byClient = new HashMap<>();
            total = 0;
        }
        long checked =
                (long) access.sizeInBytes() * (1 + client.identities().all().size() / 4);
        long events = 1 + (path.length() + checked) / BYTES_PER_EVENT;
        byClient.merge(client, events, Long::sum);
        total += events;
        if (total > MAX_EVENTS) {
            closeHeaviest();
        }
    }

    private void closeHeaviest() {
        for (Client worst :
                Heaviest.first(byClient.keySet(), Client::address, each -> byClient.getOrDefault(each, 0L))) {
            if (total <= MAX_EVENTS / 8) {
                return;
            }
            total -= byClient.getOrDefault(worst, 0L);
            byClient.remove(worst);
            worst.endAt(LIMIT);
        }
    }
}
