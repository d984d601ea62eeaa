package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Secret;
import io.quorate.spi.Backend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three instances of two releases that watch one configuration. Only shop-3 is new, and only shop-2 has a file. A
 * discount above 50 passes the check, and then makes an instance unhealthy.
 */
final class PriceService implements AutoCloseable {

    static final String SECRET = "correct-horse-battery";

    record OldPrices(int discount, String banner, Secret gateway) {}

    record NewPrices(int discount, String banner, Secret gateway, Optional<Integer> shipping) {}

    private record Instance(Quorate client, ConfigWatcher<?> watcher) {}

    private final Backend backend;
    private final Path directory;
    private final Map<Integer, Instance> instances = new TreeMap<>();

    PriceService(Backend backend, ConfigPublisher publisher, Path directory) throws InterruptedException {
        this.backend = backend;
        this.directory = directory;
        publisher.publish(ConfigUpdate.create()
                .setAll(Map.of("discount", "3", "banner", "Winter sale", "gateway", SECRET))
                .by("maria")
                .because("first version"));
        restart(1, 2, 3);
    }

    /** Stops all of some instances, and then starts them. */
    void restart(int... numbers) throws InterruptedException {
        for (int number : numbers) {
            Optional.ofNullable(instances.remove(number))
                    .ifPresent(instance -> instance.client().close());
        }
        for (int number : numbers) {
            Quorate client = Quorate.builder().ownerName("shop-" + number).open(backend);
            ConfigWatcher.Builder<?> builder = number == 3
                    ? ConfigWatcher.builder("prices", NewPrices.class)
                    : ConfigWatcher.builder("prices", OldPrices.class);
            AtomicInteger discount = new AtomicInteger();
            builder.healthCheck(() -> discount.get() > 50 ? List.of("the breaker 'payments' is open") : List.of());
            ConfigWatcher<?> watcher =
                    (number == 2 ? builder.lastGoodFile(directory.resolve("prices")) : builder).start(client);
            watcher.onChange(change -> discount.set(discount(change.after().value())));
            instances.put(number, new Instance(client, watcher));
            watcher.await(Duration.ofMinutes(1));
        }
    }

    /** Returns the discount that each instance runs. */
    List<Integer> discounts() throws InterruptedException {
        List<Integer> discounts = new ArrayList<>();
        for (Instance instance : instances.values()) {
            discounts.add(
                    discount(instance.watcher().await(Duration.ofMinutes(1)).value()));
        }
        return discounts;
    }

    private static int discount(Object value) {
        return value instanceof NewPrices prices ? prices.discount() : ((OldPrices) value).discount();
    }

    @Override
    public void close() {
        instances.values().forEach(instance -> instance.client().close());
    }
}
