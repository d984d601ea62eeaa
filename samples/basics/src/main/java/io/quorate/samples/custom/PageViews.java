package io.quorate.samples.custom;

import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Two web servers count page views without a request for each, and one of them reports the total. */
public final class PageViews {

    private PageViews() {}

    /**
     * Counts the views.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        Duration interval = Duration.ofMillis(100);
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0]);
                Quorate ana = Quorate.builder().ownerName("ana").open(backend);
                Quorate ben = Quorate.builder().ownerName("ben").open(backend);
                BufferedCounter first = BufferedCounter.start(ana, "home-page", interval);
                BufferedCounter second = BufferedCounter.start(ben, "home-page", interval)) {
            BlockingQueue<Long> totals = new LinkedBlockingQueue<>();
            first.onTotal(totals::add);
            long before = totals.take();
            for (int i = 0; i < 500; i++) {
                first.increment();
                second.increment();
            }
            for (long views = 0; views < 1000; ) {
                views = totals.take() - before;
                System.out.println("The page has " + views + " new views");
            }
        }
    }
}
