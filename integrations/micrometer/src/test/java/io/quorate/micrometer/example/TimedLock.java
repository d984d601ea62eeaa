package io.quorate.micrometer.example;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.micrometer.QuorateMetrics;

/** Times the locks of a client. */
public final class TimedLock {

    public static void main(String[] args) throws InterruptedException {
        MeterRegistry registry = new SimpleMeterRegistry();
        packOrder(registry);
        Timer held = registry.get("quorate.lock.held").tag("end", "released").timer();
        System.out.println("Locks that were held and released: " + held.count());
    }

    static void packOrder(MeterRegistry registry) throws InterruptedException {
        QuorateMetrics metrics = new QuorateMetrics(registry);
        try (Quorate quorate = Quorate.builder().listener(metrics).open("embedded:")) {
            quorate.lock("orders/42").acquire().close();
        }
    }
}
