package io.quorate.shard.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.recipe.RecipeState;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of shards through restarts and deployments.
 *
 * <p>Tests that let minutes pass, or state a time, are skipped on a backend in real time.
 */
public abstract class ShardDeploymentContract extends ShardScenario {

    private static final UnaryOperator<ShardOwner.Builder> WITH_GRACE = grace(Duration.ofHours(1));
    private static final UnaryOperator<ShardOwner.Builder> TWO_MINUTES = grace(Duration.ofMinutes(2));

    private final Map<String, Instance> instances = new HashMap<>();
    private final List<Session> killed = new ArrayList<>();

    private record Instance(Quorate client, ShardOwner owner, AtomicBoolean isDead) {}

    @AfterEach
    void letClientsClose() {
        killed.forEach(fixture()::restore);
    }

    // ---- restarts

    @Test
    void quickRestartGetsItsOwnShardsBack() {
        restartQuickly("c", WITH_GRACE, 1);
    }

    @Tag("virtual-time")
    @Test
    void quickRestartWithoutGraceMovesNothing() {
        assumeVirtualTime();
        restartQuickly("c", DEFAULTS, 1);
    }

    @Tag("virtual-time")
    @Test
    void burstOfCrashesMovesNothing() {
        assumeVirtualTime();
        restartQuickly("a", WITH_GRACE, 5);
    }

    private static UnaryOperator<ShardOwner.Builder> grace(Duration grace) {
        return builder -> builder.returnGrace(grace);
    }

    private void restartQuickly(String name, UnaryOperator<ShardOwner.Builder> options, int times) {
        fixture().require(FaultKind.HANG);
        startThree(options);
        List<Integer> own = log.servedBy(name);
        int runs = log.all().size();

        String last = name;
        for (int i = 1; i <= times; i++) {
            kill(last);
            last = name + "#" + i;
            joined(launch(last, SHARDS, options));
        }

        serves(last, 4);
        assertThat(log.servedBy(last)).isEqualTo(own);
        assertThat(log.all()).as("only the restarted instance begins").hasSize(runs + 4);
    }

    @Tag("virtual-time")
    @Test
    void crashLoopLosesItsShardsUntilItEnds() {
        assumeVirtualTime();
        startThree(WITH_GRACE);

        String last = "a";
        for (int i = 1; i <= 12; i++) {
            kill(last);
            last = "a#" + i;
            joined(launch(last, SHARDS, WITH_GRACE));
            pass(fixture().sessionTimeout().dividedBy(3));
        }

        assertThat(log.servedBy("b")).hasSize(6);
        assertThat(log.servedBy("c")).hasSize(6);
        serves(last, 4);
    }

    @Test
    void liveInstancesWithOneNameShareTheShards() {
        List<String> labels = List.of("pid-1#1", "pid-1#2", "pid-1#3");
        labels.forEach(label -> joined(launch(label, SHARDS, WITH_GRACE)));

        labels.forEach(label -> serves(label, 4));
    }

    @Tag("virtual-time")
    @Test
    void quickRestartAmongNamesakesMovesNothing() {
        assumeVirtualTime();
        List<String> labels = List.of("a#1", "a#2", "a#3");
        labels.forEach(label -> joined(launch(label, SHARDS, DEFAULTS)));
        pass(Duration.ofSeconds(1));
        List<Integer> own = log.servedBy("a#2");
        int runs = log.all().size();

        kill("a#2");
        launch("a#4", SHARDS, DEFAULTS);

        serves("a#4", 4);
        assertThat(log.servedBy("a#4")).isEqualTo(own);
        assertThat(log.all()).hasSize(runs + 4);
    }

    @Tag("virtual-time")
    @Test
    void successorThatStartsFirstEndsTheReservation() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        launch("a#1", SHARDS, WITH_GRACE);
        serves("a#1", 3);

        await(instance("a").owner().closeAsync());

        List.of("a#1", "b", "c").forEach(label -> serves(label, 4));
    }

    @Test
    void joiningMemberLeavesReservedShardsAlone() {
        startThree(WITH_GRACE);
        List<Integer> reserved = log.servedBy("a");
        await(instance("a").owner().closeAsync());

        launch("d", SHARDS, DEFAULTS);
        serves("d", 2);
        fixture().virtualTime().ifPresent(time -> time.advance(Duration.ofMinutes(1)));
        assertThat(owners().keySet()).doesNotContainAnyElementsOf(reserved);

        launch("a#1", SHARDS, WITH_GRACE);
        List.of("d", "a#1", "b", "c").forEach(label -> serves(label, 3));
        assertThat(reserved).containsAll(log.servedBy("a#1"));
    }

    @Tag("virtual-time")
    @Test
    void joiningMembersDoNotProlongTheGrace() {
        assumeVirtualTime();
        startThree(builder -> builder.returnGrace(Duration.ofSeconds(60)));
        await(instance("a").owner().closeAsync());

        pass(Duration.ofSeconds(50));
        launch("d", SHARDS, DEFAULTS);
        pass(Duration.ofSeconds(9));
        assertThat(owners()).hasSize(8);
        pass(Duration.ofSeconds(2));

        assertThat(owners()).hasSize(SHARDS);
    }

    @Tag("virtual-time")
    @Test
    void rollingDeploymentDoesNotProlongTheGrace() {
        assumeVirtualTime();
        startThree(TWO_MINUTES);
        await(instance("a").owner().closeAsync());
        pass(Duration.ofSeconds(109));

        for (String name : List.of("b", "c")) {
            await(instance(name).owner().closeAsync());
            launch(name + "#1", SHARDS, TWO_MINUTES);
            pass(Duration.ofSeconds(5));
        }

        assertThat(owners()).hasSize(8);
        pass(Duration.ofSeconds(2));
        assertThat(owners()).hasSize(SHARDS);
    }

    @Tag("virtual-time")
    @Test
    void graceEndsAlthoughTheOnlyPlannerKeepsRestarting() {
        assumeVirtualTime();
        launch("a", SHARDS, TWO_MINUTES);
        launch("b#0", SHARDS, TWO_MINUTES);
        serves("b#0", 6);
        await(instance("a").owner().closeAsync());

        for (int restart = 1; restart <= 4; restart++) {
            pass(Duration.ofSeconds(29));
            assertThat(owners()).hasSize(6);
            await(instance("b#" + (restart - 1)).owner().closeAsync());
            launch("b#" + restart, SHARDS, TWO_MINUTES);
        }

        // Each restart loses the 4 seconds since the last checkpoint.
        pass(Duration.ofSeconds(4 + 4 * 4 + 1));
        assertThat(owners()).hasSize(SHARDS);
    }

    @Tag("virtual-time")
    @Test
    void restartOfANewReleaseDoesNotProlongOldGraces() {
        assumeVirtualTime();
        launch("a", SHARDS, TWO_MINUTES);
        serves("a", SHARDS);
        await(instance("a").owner().closeAsync());
        launch("b", 15, DEFAULTS);
        pass(Duration.ofSeconds(60));

        await(instance("b").owner().closeAsync());
        launch("b#1", 15, DEFAULTS);

        pass(Duration.ofSeconds(59));
        assertThat(owners()).isEmpty();
        pass(Duration.ofSeconds(12));
        assertThat(owners()).hasSize(15);
    }

    @Tag("virtual-time")
    @Test
    void longReservationIsWrittenEveryTenSeconds() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        await(instance("a").owner().closeAsync());
        pass(Duration.ofMinutes(1));
        AtomicInteger plans = new AtomicInteger();
        open("operator").watch(ROOT.child("plan")).onChange(change -> plans.incrementAndGet());

        pass(Duration.ofMinutes(10));

        assertThat(plans.get()).isBetween(58, 62);
    }

    @Tag("virtual-time")
    @Test
    void outageLongerThanASessionMovesNothing() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        Map<Integer, String> before = owners();
        int runs = log.all().size();

        fixture().stopService();
        pass(fixture().sessionTimeout().multipliedBy(10));
        fixture().startService();
        pass(Duration.ofSeconds(20));

        assertThat(owners()).isEqualTo(before);
        assertThat(log.all()).hasSize(runs + SHARDS);
    }

    // ---- releases

    @Tag("virtual-time")
    @Test
    void releaseWithAnotherNumberTakesOverAfterTheLastOldOne() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        Watcher<ShardMap> map = ShardOwner.watch(open("caller"), NAME);

        for (String name : List.of("a", "b", "c")) {
            await(instance(name).owner().closeAsync());
            ShardOwner successor = launch(name + "#1", 15, WITH_GRACE);
            pass(Duration.ofSeconds(1));
            assertThat(successor.state()).isEqualTo(RecipeState.FAILED);
            assertThat(owners()).hasSize(name.equals("c") ? 0 : SHARDS);
        }
        pass(fixture().sessionTimeout());

        List.of("a#1", "b#1", "c#1")
                .forEach(label -> assertThat(log.servedBy(label)).hasSize(5));
        assertState(instance("a#1").owner(), RecipeState.ACTIVE);
        assertThat(map.current().size()).isEqualTo(15);
    }

    @Tag("virtual-time")
    @Test
    void wrongNumberDoesNotTakeOverDuringARestart() {
        assumeVirtualTime();
        launch("a", SHARDS, WITH_GRACE);
        serves("a", SHARDS);
        ShardOwner wrong = launch("wrong", 16, DEFAULTS);
        pass(Duration.ofSeconds(1));
        await(session(open("operator"))
                .commit(Commit.builder().delete(ROOT.child("plan")).build()));
        pass(Duration.ofSeconds(1));

        await(instance("a").owner().closeAsync());
        pass(Duration.ofMinutes(30));
        launch("a#1", SHARDS, WITH_GRACE);

        serves("a#1", SHARDS);
        assertThat(wrong.state()).isEqualTo(RecipeState.FAILED);
        assertThat(log.all()).noneMatch(service -> service.instance().equals("wrong"));
    }

    @Tag("virtual-time")
    @Test
    void deletedPlanKeepsTheNumberOfThePresentOwners() {
        assumeVirtualTime();
        launch("a", SHARDS, DEFAULTS);
        serves("a", SHARDS);
        joined(launch("wrong", 16, DEFAULTS));
        joined(launch("b", SHARDS, DEFAULTS));
        await(instance("a").owner().closeAsync());
        serves("b", SHARDS);

        fixture().deleteRaw(ROOT.child("plan"));
        pass(Duration.ofMinutes(1));

        assertThat(log.servedBy("b")).hasSize(SHARDS);
        assertThat(log.servedBy("wrong")).isEmpty();
    }

    @Tag("virtual-time")
    @Test
    void returningOwnerDoesNotServeTheOldNumberOfShards() {
        assumeVirtualTime();
        AtomicBoolean isRefused = new AtomicBoolean();
        Quorate client = openRefusing("a", (method, key) -> isRefused.get() && method.equals("get"), overloaded());
        ShardOwner old = started(client, "a", DEFAULTS);
        serves("a", SHARDS);
        Session session = unalteredSession(client);
        fixture().hang(session);
        launch("b", 4, DEFAULTS);
        serves("b", 4);

        // The old instance can claim shards before it can read the plan.
        isRefused.set(true);
        fixture().restore(session);
        pass(Duration.ofSeconds(30));
        isRefused.set(false);

        eventually(() -> old.state() == RecipeState.FAILED, "it does not fit");
        assertThat(log.all()).hasSize(SHARDS + 4);
    }

    @Tag("virtual-time")
    @Test
    void restartBringsItsNewWeightAndGrace() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        await(instance("a").owner().closeAsync());

        ShardOwner heavier = launch("a#1", SHARDS, builder -> builder.weight(4));
        serves("a#1", 8);
        kill("a#1");

        serves("b", 6);
        serves("c", 6);
        assertThat(heavier.shards()).isEmpty();
    }

    @Tag("virtual-time")
    @Test
    void deletingThePlanEndsAReservation() {
        assumeVirtualTime();
        startThree(WITH_GRACE);
        await(instance("a").owner().closeAsync());

        fixture().deleteRaw(ROOT.child("plan"));

        serves("b", 6);
        serves("c", 6);
    }

    @Tag("virtual-time")
    @Test
    void planOfANewerReleaseIsReplacedAfterARollback() {
        assumeVirtualTime();
        Quorate newer = open("newer");
        Bytes plan = Bytes.utf8("quorate shards 99\n");
        await(session(newer).enqueueAll(List.of(ROOT.child("members")), "m", Bytes.utf8("member 99\n"), false));
        await(session(newer)
                .commit(Commit.builder().create(ROOT.child("plan"), plan).build()));
        launch("a", SHARDS, DEFAULTS);
        pass(Duration.ofMinutes(1));
        assertThat(await(session(newer).get(ROOT.child("plan"), Read.LATEST))
                        .orElseThrow()
                        .value())
                .isEqualTo(plan);

        await(newer.closeAsync());

        serves("a", SHARDS);
    }

    // ---- short forms

    /** Starts a process. Its owner name is its label in the log, without a suffix such as {@code #2}. */
    private ShardOwner launch(String label, int shards, UnaryOperator<ShardOwner.Builder> options) {
        AtomicBoolean isDead = new AtomicBoolean();
        Quorate client = openRefusing(
                label.replaceAll("#.*", ""),
                (method, key) -> isDead.get() && method.equals("open"),
                new BackendUnavailableException("the process is dead", null));
        ShardOwner owner = options.apply(ShardOwner.builder(NAME, shards))
                .asyncTask(log.task(label, true))
                .build(client);
        instances.put(label, new Instance(client, owner, isDead));
        owner.start();
        return owner;
    }

    private void startThree(UnaryOperator<ShardOwner.Builder> options) {
        List<String> labels = List.of("a", "b", "c");
        labels.forEach(label -> launch(label, SHARDS, options));
        eventually(() -> labels.stream().allMatch(label -> log.servedBy(label).size() == 4), "each serves four");
    }

    private void joined(ShardOwner owner) {
        eventually(() -> owner.state() != RecipeState.JOINING, "it has joined");
    }

    /** Silences a process. Its session ends after the timeout. */
    private void kill(String label) {
        Session session = unalteredSession(instance(label).client());
        instance(label).isDead().set(true);
        fixture().hang(session);
        killed.add(session);
    }

    private Instance instance(String label) {
        return requireNonNull(instances.get(label));
    }
}
