package io.quorate.samples.barrier;

import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Three load generators that begin to measure together, and report only when all have measured. */
public final class LoadTest {

    private static final List<String> GENERATORS = List.of("ana", "ben", "cleo");

    private final Timeline timeline = new Timeline();

    private LoadTest() {}

    /**
     * Runs the load test.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws Exception {
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0])) {
            new LoadTest().run(backend);
        }
    }

    private void run(Backend backend) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(GENERATORS.size());
        try {
            List<Future<?>> generators = new ArrayList<>();
            for (String name : GENERATORS) {
                generators.add(threads.submit(() -> generate(backend, name)));
            }
            for (Future<?> generator : generators) {
                generator.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private @Nullable Void generate(Backend backend, String name) throws InterruptedException {
        Quorate.Builder builder = Quorate.builder().ownerName(name);
        try (Quorate quorate = builder.open(backend)) {
            timeline.tell(name, "is ready");
            DistributedBarrier barrier = DistributedBarrier.of(quorate, "load-test", 3);
            barrier.run(Duration.ofSeconds(30), () -> measure(name));
            timeline.tell(name, "reports");
        }
        return null;
    }

    private void measure(String name) {
        timeline.tell(name, "measures");
    }
}
