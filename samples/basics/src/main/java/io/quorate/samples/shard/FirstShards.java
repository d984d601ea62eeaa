package io.quorate.samples.shard;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Serves the shards of a service, and finds the owner of a key as a client does. */
public final class FirstShards {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri);
                ShardOwner owner = ShardOwner.builder("carts", 4)
                        .address("10.0.0.7:8080")
                        .task(FirstShards::serve)
                        .build(quorate);
                Watcher<ShardMap> carts = ShardOwner.watch(quorate, "carts")) {
            owner.start();
            ShardMap map = carts.await(now -> now.ownerOf("ana").isPresent(), Duration.ofSeconds(10));
            String address = map.ownerOf("ana").orElseThrow().address().orElseThrow();
            System.out.println("The cart of ana is at " + address);
        }
    }

    private static void serve(Shard shard) throws InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        shard.onStop(stop::countDown);
        // Load the data of shard.index() here, and serve it until the shard moves.
        stop.await();
    }
}
