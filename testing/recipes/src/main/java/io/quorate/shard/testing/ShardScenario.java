package io.quorate.shard.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.recipe.RecipeState;
import io.quorate.shard.ShardOwner;
import io.quorate.shard.testing.ServiceLog.Service;
import io.quorate.spi.Session;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** The instances of one service with shards, for the contracts of this package. */
abstract class ShardScenario extends RecipeContract {

    static final String NAME = "shop/carts";
    static final Key ROOT = Key.of("/shards/shop~/carts");
    static final int SHARDS = 12;
    static final UnaryOperator<ShardOwner.Builder> DEFAULTS = builder -> builder;

    /** Longer than any test takes. */
    static final Duration VERY_LONG = Duration.ofMinutes(5);

    final ServiceLog log = new ServiceLog();
    private final Map<Quorate, AtomicReference<@Nullable Session>> unaltered = new HashMap<>();

    @AfterEach
    void noShardWasServedByTwoOwners() {
        assertThat(log.violations()).isEmpty();
    }

    ShardOwner started(String name) {
        return started(open(name), name, DEFAULTS);
    }

    ShardOwner started(Quorate client, String name, UnaryOperator<ShardOwner.Builder> options) {
        return started(client, name, options, true);
    }

    ShardOwner started(Quorate client, String name, UnaryOperator<ShardOwner.Builder> options, boolean obeys) {
        ShardOwner owner = options.apply(ShardOwner.builder(NAME, SHARDS))
                .asyncTask(log.task(name, obeys))
                .build(client);
        owner.start();
        return owner;
    }

    /** Starts instances, and waits until the shards are shared by all. */
    Map<String, ShardOwner> startAll(String... names) {
        Map<String, ShardOwner> owners = new HashMap<>();
        for (String name : names) {
            owners.put(name, started(name));
        }
        eventually(
                () -> owners.keySet().stream()
                                .noneMatch(name -> log.servedBy(name).isEmpty())
                        && owners().size() == SHARDS
                        && isBalanced(),
                "the shards are shared");
        return owners;
    }

    private boolean isBalanced() {
        Map<String, Integer> sizes = new HashMap<>();
        owners().values().forEach(name -> sizes.merge(name, 1, Integer::sum));
        return sizes.values().stream().mapToInt(Integer::intValue).max().orElse(0)
                        - sizes.values().stream()
                                .mapToInt(Integer::intValue)
                                .min()
                                .orElse(0)
                <= 1;
    }

    void serves(String name, int shards) {
        eventually(() -> log.servedBy(name).size() == shards, name + " serves " + shards + " shards");
    }

    /** Returns which instance serves which shard. */
    Map<Integer, String> owners() {
        Map<Integer, String> owners = new HashMap<>();
        for (Service service : log.all()) {
            if (!service.hasEnded() && service.shard().isHeld()) {
                owners.put(service.shard().index(), service.instance());
            }
        }
        return owners;
    }

    /** Returns the tasks that were asked to stop and still run. */
    List<Service> stopped() {
        return log.all().stream()
                .filter(service -> service.isStopped() && !service.hasEnded())
                .toList();
    }

    /** Asserts the state of an owner whose tasks have all ended in time. */
    static void assertState(ShardOwner owner, RecipeState state) {
        assertThat(owner.state()).isEqualTo(state);
        assertThat(owner.forcedHandOvers()).isZero();
    }

    static QuorateException overloaded() {
        return new BackendUnavailableException(Reason.OVERLOADED, "a limit is reached", null);
    }

    /** Opens a client whose backend refuses the requests that a test selects by their method and key. */
    Quorate openRefusing(String name, BiPredicate<String, String> isRefused, QuorateException refusal) {
        AtomicReference<@Nullable Session> latest = new AtomicReference<>();
        AlteredBackend.Interceptor refusing = (target, method, arguments, call) -> {
            if (target instanceof Session session && method.equals("watch")) {
                latest.set(session);
            }
            return !arguments.isEmpty() && isRefused.test(method, String.valueOf(arguments.get(0)))
                    ? CompletableFuture.failedFuture(refusal)
                    : call.get();
        };
        Quorate client = open(AlteredBackend.intercepting(fixture().backend(), refusing), options(name));
        unaltered.put(client, latest);
        return client;
    }

    /** Returns the session of a client from {@link #openRefusing}, as the faults of the fixture need it. */
    Session unalteredSession(Quorate client) {
        return requireNonNull(requireNonNull(unaltered.get(client)).get());
    }

    void assumeVirtualTime() {
        assumeTrue(fixture().virtualTime().isPresent(), "this takes too long in real time");
    }

    void pass(Duration duration) {
        fixture().virtualTime().orElseThrow().advance(duration);
    }
}
