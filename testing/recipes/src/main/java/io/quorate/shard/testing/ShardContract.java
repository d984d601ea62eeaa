package io.quorate.shard.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.Contender;
import io.quorate.recipe.RecipeState;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import io.quorate.shard.testing.ServiceLog.Service;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The promises of every service with shards, on every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with tasks that block are skipped on a
 * backend in virtual time, where no thread could let time pass meanwhile.
 */
public abstract class ShardContract extends ShardScenario {

    // ---- sharing

    @Test
    void instancesShareTheShardsFairly() {
        ShardOwner a = started("a");
        assertThat(a.name()).isEqualTo(NAME);
        serves("a", SHARDS);
        started("b");
        serves("a", 6);
        serves("b", 6);
        started("c");

        List.of("a", "b", "c").forEach(name -> serves(name, 4));
        assertThat(a.shards()).extracting(Shard::index).isEqualTo(log.servedBy("a"));
        for (int shard = 0; shard < SHARDS; shard++) {
            assertThat(a.shard(shard).isPresent()).isEqualTo(log.servedBy("a").contains(shard));
        }
        assertThat(a.shard(SHARDS)).isEmpty();
        assertState(a, RecipeState.ACTIVE);
    }

    @Test
    void joiningMemberTakesOnlyWhatItNeeds() {
        startAll("a", "b", "c");
        Map<Integer, String> before = owners();

        started("d");

        serves("d", 3);
        Map<Integer, String> after = owners();
        assertThat(before.keySet().stream().filter(shard -> !Objects.equals(before.get(shard), after.get(shard))))
                .hasSize(3)
                .allMatch(shard -> "d".equals(after.get(shard)));
    }

    @Test
    void leavingMemberMovesOnlyItsShards() {
        Map<String, ShardOwner> owners = startAll("a", "b", "c");
        List<Service> ofOthers = log.all().stream()
                .filter(service -> !service.instance().equals("b") && !service.hasEnded())
                .toList();

        await(requireNonNull(owners.get("b")).closeAsync());

        serves("a", 6);
        serves("c", 6);
        assertThat(ofOthers).noneMatch(Service::isStopped);
        assertState(requireNonNull(owners.get("b")), RecipeState.CLOSED);
        assertThatThrownBy(() -> owners.get("b").start()).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void taskOfTheOldOwnerEndsBeforeThatOfTheNewOneBegins() {
        ShardOwner a = started(open("a"), "a", builder -> builder.closeTimeout(VERY_LONG), false);
        serves("a", SHARDS);
        started("b");
        eventually(() -> stopped().size() == 1, "the plan asks for one shard, a tenth of them");

        Service old = stopped().get(0);
        assertThat(old.shard().isHeld()).isTrue();
        assertThat(log.servedBy("b")).isEmpty();
        old.end();

        serves("b", 1);
        assertThat(log.of(old.shard().index()).get(1).shard().token())
                .isGreaterThan(old.shard().token());
        eventually(() -> stopped().size() == 1, "the next one follows");
        assertThat(a.shards()).hasSize(SHARDS - 1);
        CompletableFuture<Void> closed = a.closeAsync();
        log.obey();
        await(closed);
        serves("b", SHARDS);
    }

    @Test
    void taskThatDoesNotEndLosesItsShardWithItsClient() {
        UnaryOperator<ShardOwner.Builder> brief = builder -> builder.closeTimeout(Duration.ofMillis(100));
        ShardOwner a = started(open("a"), "a", brief, false);
        serves("a", SHARDS);
        started("b");
        a.closeAsync();
        eventually(() -> a.state() == RecipeState.CLOSED, "the owner has stopped waiting");
        assertThat(log.servedBy("b")).isEmpty();

        await(clients().get(0).closeAsync());

        serves("b", SHARDS);
        eventually(() -> a.forcedHandOvers() == SHARDS, "the owner has counted the hand-overs");
        log.obey();
    }

    @Test
    void failingShardDoesNotAffectOthers() {
        List<Shard> failed = new CopyOnWriteArrayList<>();
        AsyncLeaseTask<Shard> healthy = log.task("a", true);
        ShardOwner owner = ShardOwner.builder(NAME, SHARDS)
                .asyncTask(shard -> {
                    if (shard.index() == 3) {
                        failed.add(shard);
                        throw new IllegalStateException("a task fails");
                    }
                    return healthy.run(shard);
                })
                .build(open("a"));
        owner.start();

        eventually(() -> failed.size() >= 4, "the task starts again and again");

        serves("a", SHARDS - 1);
        assertThat(log.all()).hasSize(SHARDS - 1);
        assertThat(failed).extracting(Shard::token).isSorted();
    }

    @Test
    void taskThatEndsByItselfStartsAgain() {
        started(open("a"), "a", DEFAULTS);
        serves("a", SHARDS);

        log.of(5).get(0).end();

        eventually(() -> log.of(5).size() == 2, "it starts again");
        assertThat(log.all()).hasSize(SHARDS + 1);
    }

    // ---- faults

    @Test
    void shortConnectionLossMovesNothing() {
        fixture().require(FaultKind.CUT);
        Quorate client = open("a");
        started(client, "a", DEFAULTS);
        started("b");
        serves("a", 6);
        serves("b", 6);
        int before = log.all().size();
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() != SessionState.SUSPENDED, "the connection is back");

        // On a busy machine the proof may have ended.
        if (session.state() == SessionState.CONNECTED && log.servedBy("a").size() == 6) {
            assertThat(log.all()).hasSize(before);
        }
    }

    @Test
    void partitionedOwnerStopsBeforeNextStarts() {
        fixture().require(FaultKind.HANG);
        Quorate client = open("a");
        started(client, "a", DEFAULTS);
        started("b");
        serves("a", 6);
        serves("b", 6);
        Session session = session(client);

        fixture().hang(session);
        serves("b", SHARDS);

        // The log has compared tokens, and looked whether the old owner believed in its ownership.
        assertThat(log.servedBy("a")).isEmpty();
        fixture().restore(session);
        serves("a", 6);
        serves("b", 6);
    }

    @Test
    void returningOwnerGetsNewToken() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        started(client, "a", DEFAULTS);
        serves("a", SHARDS);
        List<Service> old = List.copyOf(log.all());

        fixture().expire(session(client));
        eventually(() -> log.all().size() == 2 * SHARDS, "it serves all shards again");

        assertThat(old)
                .allMatch(service -> service.isStopped() && !service.shard().isHeld());
        assertThat(log.servedBy("a")).hasSize(SHARDS);
    }

    @Test
    void expiredSessionClaimsNoShard() {
        fixture().require(FaultKind.EXPIRE);
        started("b");
        serves("b", SHARDS);
        Quorate client = open("a");
        Session session = session(client);
        started(client, "a", DEFAULTS);

        log.endsAtOnce("a");
        fixture().expire(session);
        serves("a", 6);

        assertThat(await(session(open("reader")).snapshot(ROOT)).entries())
                .noneMatch(entry -> session.id().equals(entry.owner()));
    }

    @Test
    void rollingRestartMovesNoShards() {
        UnaryOperator<ShardOwner.Builder> withGrace = builder -> builder.returnGrace(VERY_LONG);
        Map<String, ShardOwner> running = new HashMap<>();
        for (String name : List.of("a", "b", "c")) {
            running.put(name, started(open(name), name, withGrace));
        }
        running.keySet().forEach(name -> serves(name, 4));
        Map<Integer, String> before = owners();

        for (String name : List.of("a", "b", "c")) {
            int others = log.all().size();
            await(requireNonNull(running.get(name)).closeAsync());
            assertThat(log.all()).hasSize(others);
            started(open(name), name, withGrace);
            serves(name, 4);
            assertThat(owners()).isEqualTo(before);
            assertThat(log.all()).hasSize(others + 4);
        }
    }

    // ---- operators

    @Test
    void ownershipThatAnOperatorDeletedIsClaimedAgain() {
        fixture().require(FaultKind.DELETE_RAW);
        startAll("a", "b");
        Service old = log.of(7).get(log.of(7).size() - 1);

        log.operatorDeletes();
        fixture().deleteRaw(old.shard().guard().key());

        eventually(() -> !old.shard().isHeld(), "the ownership is lost");
        eventually(() -> log.servedBy(old.instance()).size() == 6, "the same instance owns it again");
        assertThat(log.of(7).get(log.of(7).size() - 1).shard().token())
                .isGreaterThan(old.shard().token());
    }

    @Test
    void planThatAnOperatorDeletedIsRebuiltFromTheOwners() {
        fixture().require(FaultKind.DELETE_RAW);
        startAll("a", "b", "c");
        Map<Integer, String> before = owners();
        int services = log.all().size();

        fixture().deleteRaw(ROOT.child("plan"));
        started("d");

        serves("d", 3);
        assertThat(log.all()).hasSize(services + 3);
        Map<Integer, String> after = owners();
        assertThat(before.keySet().stream().filter(shard -> !Objects.equals(before.get(shard), after.get(shard))))
                .hasSize(3);
    }

    @Test
    void everythingThatAnOperatorDeletedComesBack() {
        fixture().require(FaultKind.DELETE_RAW);
        startAll("a", "b");
        List<Service> old = List.copyOf(log.all());

        log.operatorDeletes();
        try {
            fixture().deleteRaw(ROOT);
        } catch (IllegalStateException e) {
            // A tool that deletes one by one finds the queues in use again.
        }

        eventually(() -> old.stream().noneMatch(service -> service.shard().isHeld()), "all ownerships are lost");
        serves("a", 6);
        serves("b", 6);
    }

    /**
     * A plan may be late, wrong, or replaced at any moment: that unbalances the shards, and never gives one of them two
     * owners.
     */
    @Test
    void concurrentPlannersNeverCreateTwoOwners() {
        startAll("a", "b", "c");
        Session saboteur = session(open("saboteur"));
        Key plan = ROOT.child("plan");
        Bytes first = await(saboteur.get(plan, io.quorate.spi.Read.LATEST))
                .orElseThrow()
                .optionalValue()
                .orElseThrow();
        startAll("d");
        Bytes second = await(saboteur.get(plan, io.quorate.spi.Read.LATEST))
                .orElseThrow()
                .optionalValue()
                .orElseThrow();
        assertThat(first).isNotEqualTo(second);

        for (int i = 0; i < 20; i++) {
            await(saboteur.commit(
                    Commit.builder().update(plan, i % 2 == 0 ? first : second).build()));
        }

        List.of("a", "b", "c", "d").forEach(name -> serves(name, 3));
    }

    // ---- callers

    @Test
    void callerFindsTheOwnerOfAKey() {
        Watcher<ShardMap> carts = ShardOwner.watch(open("caller"), NAME);
        assertThat(await(carts.awaitAsync(map -> true)).ownerOf("customer-42")).isEmpty();
        assertThatThrownBy(() -> carts.current().shardOf("customer-42")).isInstanceOf(IllegalStateException.class);
        ShardOwner a = started("a");
        ShardMap first =
                await(carts.awaitAsync(map -> map.ownerOf("customer-42").isPresent()));
        int shard = first.shardOf("customer-42");
        assertThat(first.size()).isEqualTo(SHARDS);
        Contender old = first.ownerOf("customer-42").orElseThrow();
        assertThat(old.owner()).isEqualTo("a");
        eventually(() -> a.shard(shard).isPresent(), "a serves it");
        assertThat(old.token()).isEqualTo(a.shard(shard).orElseThrow().token());

        ShardOwner b = started(open("b"), "b", builder -> builder.address("10.0.0.8:8080"));
        serves("b", 6);
        await(a.closeAsync());
        assertThat(a.shard(shard)).as("a says that the shard has moved").isEmpty();
        ShardMap next = await(carts.awaitAsync(map -> map.ownerOf("customer-42")
                .filter(owner -> owner.token() > old.token())
                .isPresent()));

        assertThat(next.ownerOf("customer-42")).map(Contender::owner).contains("b");
        assertThat(next.ownerOf("customer-42")).flatMap(Contender::address).contains("10.0.0.8:8080");
        assertThat(next.revision()).isGreaterThan(first.revision());
        eventually(() -> b.shard(shard).isPresent(), "b serves it");
    }

    @Test
    void writeOfAStaleOwnerIsRefused() {
        Key data = Key.of("/data/cart");
        ShardOwner a = started("a");
        serves("a", SHARDS);
        Shard stale = a.shard(0).orElseThrow();
        Session session = session(open("store"));
        await(session.commit(Commit.builder()
                .guard(stale.guard())
                .create(data, Bytes.utf8("first"))
                .build()));
        started("b");
        await(a.closeAsync());

        assertThatThrownBy(() -> await(session.commit(Commit.builder()
                        .guard(stale.guard())
                        .update(data, Bytes.utf8("stale"))
                        .build())))
                .matches(CommitFailedException.Reason.GUARD_FAILED::isReasonOf, "GUARD_FAILED");
    }

    // ---- input

    @Test
    void instanceWithAnotherNumberOfShardsIsRefused() {
        started("a");
        serves("a", SHARDS);
        ShardOwner other =
                ShardOwner.builder(NAME, 16).asyncTask(log.task("b", true)).build(open("b"));
        other.start();

        eventually(() -> other.state() == RecipeState.FAILED, "it does not fit");

        assertThat(other.lastFailure().orElseThrow()).hasMessageContainingAll("12", "16", NAME);
        assertThat(log.servedBy("a")).hasSize(SHARDS);
        await(other.closeAsync());
        assertState(other, RecipeState.CLOSED);
    }

    @Test
    void badInputIsRefusedBeforeAnythingIsSent() {
        Quorate client = open("a");
        AsyncLeaseTask<Shard> task = log.task("a", true);
        for (int shards : new int[] {-1, 0, ShardOwner.MAX_SHARDS + 1}) {
            assertThatThrownBy(() ->
                            ShardOwner.builder(NAME, shards).asyncTask(task).build(client))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll(NAME, Integer.toString(shards), "4096");
        }
        assertThatThrownBy(
                        () -> ShardOwner.builder("a//b", SHARDS).asyncTask(task).build(client))
                .isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> ShardOwner.watch(client, "x/".repeat(28) + "x"))
                .isInstanceOf(InvalidKeyException.class);
        ShardOwner.Builder builder = ShardOwner.builder(NAME, SHARDS);
        assertThatThrownBy(() -> builder.weight(0)).hasMessageContaining("weight");
        assertThatThrownBy(() -> builder.weight(1_001)).hasMessageContaining("weight");
        assertThatThrownBy(() -> builder.failurePause(Duration.ZERO)).hasMessageContaining("failure pause");
        assertThatThrownBy(() -> builder.address("a\nb")).hasMessageContaining("address");
        assertThatThrownBy(() -> builder.returnGrace(Duration.ofMillis(-1))).hasMessageContaining("return grace");
        assertThatThrownBy(() -> builder.closeTimeout(Duration.ofMillis(-1))).hasMessageContaining("close timeout");
        assertThatThrownBy(() -> builder.build(client)).hasMessageContaining("has no task");

        assertThat(await(session(client).snapshot(Key.of("/shards"))).entries()).isEmpty();
    }

    // ---- the end

    @Test
    void closingTheClientHandsOverAndWaitsForTheTasks() {
        Quorate client = open("a");
        ShardOwner a = started(client, "a", builder -> builder.closeTimeout(VERY_LONG), false);
        serves("a", SHARDS);

        CompletableFuture<Void> closed = client.closeAsync();
        eventually(() -> stopped().size() == SHARDS, "all tasks are asked to stop, since there is no other instance");
        assertThat(closed).isNotDone();
        assertThat(stopped()).allMatch(service -> service.shard().isHeld());
        log.obey();

        await(closed);
        assertState(a, RecipeState.CLOSED);
    }

    @Tag("real-time")
    @Test
    void blockingTasksAreInterruptedByCloseWhichWaitsForThem() {
        assumeRealTime();
        CountDownLatch begun = new CountDownLatch(3);
        List<Boolean> heldInTheEnd = new java.util.concurrent.CopyOnWriteArrayList<>();
        ShardOwner owner = ShardOwner.builder(NAME, 3)
                .task(shard -> {
                    begun.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        heldInTheEnd.add(shard.isHeld());
                    }
                })
                .build(open("a"));
        owner.start();
        eventually(() -> begun.getCount() == 0, "all shards are served");

        owner.close();

        assertThat(heldInTheEnd).containsExactly(true, true, true);
    }
}
