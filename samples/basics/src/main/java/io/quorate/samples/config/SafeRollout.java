package io.quorate.samples.config;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.embedded.EmbeddedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A value passes the check and then breaks the first instance that runs it. The rollout withdraws it. */
public final class SafeRollout {

    record Payments(String host) {}

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private SafeRollout() {}

    /** Runs the story with two instances in this process. */
    public static void main(String[] args) throws InterruptedException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate first = Quorate.builder().ownerName("shop-1").open(ensemble.backend());
                Quorate second = Quorate.builder().ownerName("shop-2").open(ensemble.backend())) {
            ConfigPublisher publisher = first.configPublisher("payments");
            publisher.publish(ConfigUpdate.create().set("host", "pay.example.org"));
            startShop(first);
            startShop(second);

            ConfigUpdate update = ConfigUpdate.create().set("host", "pay.example.invalid");
            Rollout plan = Rollout.inStages("1,25%").bake(Duration.ofMinutes(2));
            try {
                publisher.rollOut(update, plan);
            } catch (RolloutWithdrawnException e) {
                System.out.println(e.reason());
            }
            System.out.println(publisher.status());
        }
    }

    private static void startShop(Quorate quorate) throws InterruptedException {
        AtomicBoolean connected = new AtomicBoolean(true);
        ConfigWatcher<Payments> watcher = ConfigWatcher.builder("payments", Payments.class)
                .healthCheck(() -> connected.get() ? List.of() : List.of("no payment succeeds"))
                .start(quorate);
        watcher.onChange(change -> connected.set(!change.after().value().host().endsWith(".invalid")));
        watcher.await(LIMIT);
    }
}
