package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Services with few shards spread over the instances that they have in common. */
@Gate
final class ShardSpreadTest extends RecipeContract {

    private static final int SERVICES = 10;
    private static final int INSTANCES = 5;

    private final List<List<ShardOwner>> instances = new ArrayList<>();
    private int begun;

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(3));
    }

    @ParameterizedTest
    @CsvSource({
        "2, 1000, false",
        "2, 0, false",
        "2, 10, false",
        "2, 1000, true",
        "1, 1000, false",
        "3, 0, false",
        "7, 1000, false",
        "7, 0, false"
    })
    void smallServicesSpreadOverAllInstances(int shards, int gapMillis, boolean shareName) {
        List<Quorate> clients = IntStream.range(0, INSTANCES)
                .mapToObj(i -> open(shareName ? "pid-1" : "i" + i))
                .toList();
        for (Quorate client : clients) {
            instances.add(start(client, shards, Duration.ZERO));
            pass(Duration.ofMillis(gapMillis));
        }
        pass(Duration.ofSeconds(5));

        int even = SERVICES * shards / INSTANCES;
        assertThat(loads()).containsOnly(even);
        int before = begun;
        pass(Duration.ofMinutes(1));
        assertThat(begun).as("no shard moves later").isEqualTo(before);
    }

    @Test
    void shardsOfALeaverGoToTheLeastBusyInstances() {
        startAll(Duration.ZERO);
        int before = begun;
        int orphans = loads().get(0);

        stop(instances.remove(0));

        assertThat(loads()).allSatisfy(load -> assertThat(load).isBetween(4, 6));
        assertThat(begun).isEqualTo(before + orphans);
    }

    @Test
    void rollingRestartKeepsTheSpreadAndMovesNothing() {
        Duration grace = Duration.ofMinutes(1);
        startAll(grace);
        List<List<Integer>> before = assignment();
        begun = 0;

        for (int i = 0; i < INSTANCES; i++) {
            stop(instances.get(i));
            instances.set(i, start(open("i" + i), 2, grace));
            pass(Duration.ofSeconds(1));
        }

        assertThat(assignment()).isEqualTo(before);
        assertThat(begun).isEqualTo(2 * SERVICES);
    }

    private void startAll(Duration grace) {
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(start(open("i" + i), 2, grace));
            pass(Duration.ofSeconds(1));
        }
    }

    private List<ShardOwner> start(Quorate client, int shards, Duration grace) {
        AsyncLeaseTask<Shard> task = shard -> {
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            shard.onStop(() -> end.complete(true));
            begun++;
            return end;
        };
        List<ShardOwner> owners = IntStream.range(0, SERVICES)
                .mapToObj(i -> ShardOwner.builder("service" + i, shards)
                        .returnGrace(grace)
                        .asyncTask(task)
                        .build(client))
                .toList();
        owners.forEach(ShardOwner::start);
        return owners;
    }

    private void stop(List<ShardOwner> owners) {
        owners.forEach(owner -> await(owner.closeAsync()));
        pass(Duration.ofSeconds(1));
    }

    private List<Integer> loads() {
        return instances.stream()
                .map(owners ->
                        owners.stream().mapToInt(owner -> owner.shards().size()).sum())
                .toList();
    }

    private List<List<Integer>> assignment() {
        return instances.stream()
                .flatMap(List::stream)
                .map(owner -> owner.shards().stream().map(Shard::index).toList())
                .toList();
    }

    private void pass(Duration duration) {
        fixture().virtualTime().orElseThrow().advance(duration);
    }
}
