package io.quorate.samples.config;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import java.time.Duration;

public class SizePool {
    record Pool(int size) {}

    public static void main(String[] args) throws Exception {
        try (var quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            quorate.configPublisher("pool").publish(ConfigUpdate.create().set("size", "16"));
            var pool = quorate.watchConfig("pool", Pool.class);
            pool.await(Duration.ofSeconds(10));
            System.out.println(pool.current().value()); // Follows each later change.
        }
    }
}
