package io.quorate.benchmarks;

import io.quorate.benchmarks.Client.Candidate;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Measures the time from the call of a leader's {@code close} until the next candidate knows that it leads. */
final class Elections {

    /** The time for the next candidate to set its watch. */
    private static final int SETTLE_MILLIS = 5;

    private Elections() {}

    static Figure measure(Client first, Client second, double seconds) throws Exception {
        ExecutorService waiter = Executors.newSingleThreadExecutor();
        try {
            return Load.times(seconds, () -> handOver(first, second, waiter));
        } finally {
            waiter.shutdownNow();
        }
    }

    private static long handOver(Client first, Client second, ExecutorService waiter) throws Exception {
        Candidate leader = first.candidate();
        leader.awaitLeadership();
        Candidate next = second.candidate();
        Future<Long> elected = waiter.submit(() -> {
            next.awaitLeadership();
            return System.nanoTime();
        });
        while (next.participants() < 2) {
            Thread.onSpinWait();
        }
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        long begin = System.nanoTime();
        leader.close();
        long nanos = elected.get() - begin;
        next.close();
        return nanos;
    }
}
