package io.quorate.samples.config;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DataSize;
import io.quorate.config.DefaultValue;
import io.quorate.config.Secret;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A shop whose configuration changes while it runs; a bad value is refused, and the last good one stays. */
public final class LiveConfiguration {

    record Pool(
            int minSize, int maxSize, @DefaultValue("30s") Duration timeout) {}

    record Shop(Pool pool, DataSize upload, Secret password) {}

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private LiveConfiguration() {}

    /**
     * Runs the story.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        run(args.length == 0 ? "embedded:" : args[0]);
    }

    private static void run(String uri) throws InterruptedException {
        try (Quorate quorate = Quorate.builder().ownerName("shop-1").open(uri)) {
            ConfigPublisher publisher = quorate.configPublisher("shop");
            ConfigPublisher.Publication good = publisher.publish(ConfigUpdate.create()
                    .set("pool/minSize", "2")
                    .set("pool/maxSize", "8")
                    .set("upload", "10MiB")
                    .set("password", "hunter2")
                    .by("ana")
                    .because("the shop opens"));

            try (ConfigWatcher<Shop> watcher = ConfigWatcher.builder("shop", Shop.class)
                    .require(shop -> shop.pool().minSize() <= shop.pool().maxSize(), "pool: minSize is above maxSize")
                    .start(quorate)) {
                System.out.println(
                        "runs     " + watcher.await(Duration.ofSeconds(10)).value());
                BlockingQueue<String> reports = new LinkedBlockingQueue<>();
                watcher.onChange(
                        change -> reports.add("changed  " + change.after().changedKeys()));
                watcher.onRejection(rejection -> reports.add("refused  " + rejection.reasons()));
                printNext(reports);

                System.out.println("         ben publishes maxSize = 16");
                publisher.publish(
                        ConfigUpdate.create().set("pool/maxSize", "16").by("ben"));
                printNext(reports);
                System.out.println("runs     " + watcher.current().value().pool());

                System.out.println("         ben publishes maxSize = 1");
                ConfigUpdate tooSmall =
                        ConfigUpdate.create().set("pool/maxSize", "1").by("ben");
                try {
                    publisher.publish(tooSmall);
                } catch (ConfigRefusedException e) {
                    System.out.println("stopped  " + e.reasons());
                }

                System.out.println("         ben forces it");
                ConfigPublisher.Publication bad = publisher.publish(tooSmall.force());
                printNext(reports);
                System.out.println("still    " + watcher.current().value().pool());
                System.out.println("status   " + publisher.status());
                ConfigPublisher.Difference difference = publisher.diff(good.revision(), bad.revision());
                System.out.println("differs  " + difference.modified());

                System.out.println("         ana rolls back to what she published");
                publisher.publish(ConfigUpdate.rollbackTo(good.revision()).by("ana"));
                printNext(reports);
                System.out.println("runs     " + watcher.current().value().pool());
            }
        }
    }

    private static void printNext(BlockingQueue<String> reports) throws InterruptedException {
        System.out.println(reports.poll(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }
}
