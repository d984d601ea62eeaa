package io.quorate.samples.shard;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.lease.Contender;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A client of the store that finds the instance with the cart of a customer, also while instances are killed. */
final class StoreClient implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Watcher<ShardMap> carts;
    private final HttpClient http = HttpClient.newHttpClient();

    StoreClient(Quorate quorate) {
        this.carts = ShardOwner.watch(quorate, StoreInstance.CARTS);
    }

    void put(String customer, String cart) throws InterruptedException {
        send(customer, HttpRequest.newBuilder().PUT(HttpRequest.BodyPublishers.ofString(cart)));
    }

    String get(String customer) throws InterruptedException {
        return send(customer, HttpRequest.newBuilder()).body();
    }

    /** Waits until all shards have an owner and so many instances have some; returns how many each has. */
    Map<String, Integer> awaitInstances(int instances) throws InterruptedException {
        return shares(carts.await(
                map -> map.size() > 0
                        && map.owners().stream().allMatch(Optional::isPresent)
                        && isFair(shares(map).values(), instances),
                LIMIT));
    }

    private static boolean isFair(Collection<Integer> shares, int instances) {
        return shares.size() == instances && Collections.max(shares) - Collections.min(shares) <= 1;
    }

    private static Map<String, Integer> shares(ShardMap map) {
        Map<String, Integer> shares = new TreeMap<>();
        map.owners().forEach(owner -> owner.ifPresent(present -> shares.merge(present.owner(), 1, Integer::sum)));
        return shares;
    }

    private HttpResponse<String> send(String customer, HttpRequest.Builder request) throws InterruptedException {
        while (true) {
            Contender owner = carts.await(map -> map.ownerOf(customer).isPresent(), LIMIT)
                    .ownerOf(customer)
                    .orElseThrow();
            URI uri = URI.create("http://" + owner.address().orElseThrow() + "/" + customer);
            try {
                HttpResponse<String> response =
                        http.send(request.uri(uri).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != StoreInstance.MOVED) {
                    return response;
                }
            } catch (IOException e) {
                // The instance is gone. Its shards have other owners when its session has ended.
            }
            awaitNextOwner(customer, owner);
        }
    }

    /** Waits for the next owner, but only a moment: the present one may be about to begin. */
    private void awaitNextOwner(String customer, Contender old) throws InterruptedException {
        try {
            carts.await(
                    map -> map.ownerOf(customer)
                            .filter(owner -> owner.token() > old.token())
                            .isPresent(),
                    PAUSE);
        } catch (TimeoutExceededException e) {
            // Asks the same one again.
        }
    }

    @Override
    public void close() {
        carts.close();
    }
}
