package io.quorate.samples.metrics;

import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.lease.LockEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts the acquisitions of locks by their family, without a metrics library. */
public final class MeteredClient {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        Map<String, Integer> counts = new ConcurrentSkipListMap<>();
        QuorateListener listener = event -> {
            if (event instanceof LockEvent.Acquired acquired) {
                counts.merge(acquired.family(), 1, Integer::sum);
            }
        };
        try (Quorate quorate = Quorate.builder().listener(listener).open(uri)) {
            for (int order = 1; order <= 3; order++) {
                quorate.lock("orders/" + order).acquire().close();
            }
            quorate.lock("report").acquire().close();
        }
        counts.forEach((family, count) -> System.out.println("locks.acquired of " + family + ": " + count));
    }
}
