package io.quorate.cli;

import io.quorate.Quorate;
import io.quorate.config.ConfigWatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * An application for {@link RolloutProcessTest}, whose threads serve requests with the configuration until its standard
 * input ends. It prints each batch size that it adopts, and each change in the results of its requests.
 */
final class LoadedInstance {

    /** Any size passes the check, but a request fails if the size is zero. */
    record Shop(int batchSize) {}

    /** While this file exists in the working directory, the health check does not notice the failures. */
    static final Path UNNOTICED = Path.of("unnoticed");

    private volatile String lastResult = "";

    private LoadedInstance() {}

    /** Takes the URI and the owner name. */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (Quorate client = Quorate.builder().ownerName(args[1]).open(args[0])) {
            new LoadedInstance().start(client, args[1]);
            System.in.readAllBytes();
        }
    }

    private void start(Quorate client, String name) throws InterruptedException {
        ConfigWatcher<Shop> config = ConfigWatcher.builder("shop", Shop.class)
                .healthCheck(() -> isFailing() ? List.of("requests fail") : List.of())
                .start(client);
        config.onChange(
                change -> System.out.println("adopts " + change.after().value().batchSize()));
        config.await(Duration.ofMinutes(2));
        for (int i = 0; i < 3; i++) {
            Thread worker = new Thread(() -> {
                while (true) {
                    serve(config);
                    client.atomicLong(name)
                            .addAndGetAsync(1)
                            .exceptionally(failure -> 0L)
                            .join();
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            });
            worker.setDaemon(true);
            worker.start();
        }
    }

    private boolean isFailing() {
        return lastResult.startsWith("fails") && !Files.exists(UNNOTICED);
    }

    /** Synchronized, so that the lines have the order of the requests. */
    private synchronized void serve(ConfigWatcher<Shop> config) {
        int size = config.current().value().batchSize();
        String result;
        try {
            result = "serves " + 100 / size + " batches of " + size;
        } catch (ArithmeticException e) {
            result = "fails with " + size;
        }
        if (!result.equals(lastResult)) {
            System.out.println(result);
            lastResult = result;
        }
    }
}
