package io.quorate.samples.metrics;

import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.leader.LeadershipEvent;
import io.quorate.lease.LockEvent;
import io.quorate.samples.support.BackendArgument;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts the events of a client's locks and leaderships. */
public final class MeteredClient {

    /** Metrics by name and family; with a metrics library, they are counters of its registry. */
    private static final class Metrics implements QuorateListener {

        private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

        @Override
        public void onEvent(Event event) {
            if (event instanceof LockEvent.Acquired acquired) {
                count("locks.acquired", acquired.family());
            } else if (event instanceof LockEvent.Lost lost) {
                count("locks.lost", lost.family());
            } else if (event instanceof LeadershipEvent.Acquired acquired) {
                count("terms.begun", acquired.family());
            }
        }

        private void count(String metric, String family) {
            counts.merge(metric + " of " + family, 1, Integer::sum);
        }
    }

    private MeteredClient() {}

    /**
     * Acquires some locks, and prints the counts.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        run(BackendArgument.uri(args));
    }

    private static void run(String uri) throws InterruptedException {
        Metrics metrics = new Metrics();
        try (Quorate quorate = Quorate.builder().listener(metrics).open(uri)) {
            for (int order = 1; order <= 3; order++) {
                quorate.lock("orders/" + order).acquire().close();
            }
            quorate.lock("report").acquire().close();
        }
        metrics.counts.forEach((metric, count) -> System.out.println(metric + ": " + count));
    }
}
