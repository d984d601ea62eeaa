package io.quorate.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures the time from the call of a publish until the listeners of 100 other clients have the value. */
final class Publications {

    private static final int WATCHERS = 100;

    private final Client publisher;
    private final boolean isChecked;
    private final AtomicInteger value = new AtomicInteger();
    private final Semaphore arrivals = new Semaphore(0);

    Publications(Client publisher, boolean isChecked) {
        this.publisher = publisher;
        this.isChecked = isChecked;
    }

    /** Opens the watchers for this measurement only, because their sessions would slow down the other rows. */
    Figure measure(Service service, double seconds) throws Exception {
        publisher.publish(isChecked, value.get());
        List<Client> watchers = new ArrayList<>();
        for (int i = 1; i <= WATCHERS; i++) {
            Client watcher = service.client(i);
            watchers.add(watcher);
            AtomicInteger last = new AtomicInteger(-1);
            watcher.watch(isChecked, received -> {
                if (last.getAndSet(received) != received && received == value.get()) {
                    arrivals.release();
                }
            });
        }
        arrivals.acquire(WATCHERS);
        publish();
        Figure figure = Load.times(seconds, this::publish);
        // ZooKeeper's client sleeps for 100 ms when it closes.
        watchers.stream()
                .map(watcher -> CompletableFuture.runAsync(watcher::close, task -> Processes.inBackground(task::run)))
                .toList()
                .forEach(CompletableFuture::join);
        return figure;
    }

    private long publish() throws Exception {
        long begin = System.nanoTime();
        publisher.publish(isChecked, value.incrementAndGet());
        arrivals.acquire(WATCHERS);
        long nanos = System.nanoTime() - begin;
        // The watchers may still report their status, which must not delay the next publish.
        TimeUnit.NANOSECONDS.sleep(nanos / 2);
        return nanos;
    }
}
