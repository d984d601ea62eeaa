package io.quorate.samples.config;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import java.time.Duration;

/** Reads a configuration as a record, and changes it while the program runs. */
public final class FirstConfig {

    record Pool(int maxSize, Duration timeout) {}

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        Duration limit = Duration.ofSeconds(10);
        try (Quorate quorate = Quorate.open(uri)) {
            ConfigPublisher publisher = quorate.configPublisher("pool");
            publisher.publish(ConfigUpdate.create().set("maxSize", "8").set("timeout", "30s"));

            try (ConfigWatcher<Pool> pool = quorate.watchConfig("pool", Pool.class)) {
                System.out.println(pool.current().value());

                publisher.publish(ConfigUpdate.create().set("maxSize", "16"));
                pool.await(snapshot -> snapshot.value().maxSize() == 16, limit);
                System.out.println(pool.current().value());
            }
        }
    }
}
