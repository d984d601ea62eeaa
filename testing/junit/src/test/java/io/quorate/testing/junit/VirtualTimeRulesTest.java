package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of the virtual clock, of seeds and of faults hold with each seed. */
class VirtualTimeRulesTest {

    private static final int RUNS = 2;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, RUNS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void jobRunsByTheVirtualClock(long seed) {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, seed)) {
            List<Instant> runs = new ArrayList<>();
            ScheduledJob.builder("report", Schedule.every(Duration.ofMinutes(1)))
                    .asyncTask(run -> CompletableFuture.completedFuture(
                            runs.add(ensemble.clock().instant())))
                    .build(ensemble.client("ana").quorate())
                    .start();

            ensemble.clock().advance(Duration.ofSeconds(630));

            assertThat(runs).hasSize(10);
            assertThat(runs.get(0)).isBetween("2030-01-01T00:01:00Z", "2030-01-01T00:01:01Z");
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clockDoesNotGoBackAfterACallbackHasBlocked(long seed) {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, seed)) {
            VirtualClock clock = ensemble.clock();
            Duration start = clock.elapsed();
            Executor callbacks = ensemble.client("ana").quorate().context().callbackExecutor();
            Runnable blocking = () -> callbacks.execute(() -> ensemble.runUntil(() -> false, Duration.ofSeconds(30)));

            clock.after(Duration.ofSeconds(1), blocking);
            clock.advance(Duration.ofSeconds(2));
            assertThat(clock.elapsed()).isBetween(start.plusSeconds(31), start.plusMillis(31_010));

            clock.after(Duration.ofSeconds(1), blocking);
            ensemble.runUntil(() -> false, Duration.ofSeconds(2));
            assertThat(clock.elapsed()).isBetween(start.plusSeconds(62), start.plusMillis(62_020));

            Duration end = clock.elapsed();
            ensemble.runUntil(() -> false, Duration.ofSeconds(-1));
            assertThat(clock.elapsed()).isEqualTo(end);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void blockingJobRunsByTheVirtualClock(long seed) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, seed)) {
            Quorate ana = ensemble.client("ana").quorate();
            ana.startJob(
                    "report",
                    Schedule.every(Duration.ofMinutes(1)),
                    run -> ana.atomicLong("runs").addAndGet(1));

            ensemble.clock().advance(Duration.ofSeconds(630));

            assertThat(ana.atomicLong("runs").get()).isEqualTo(10);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void taskOfAnElectionPausesWithItsProcessAndGetsItsInterrupt(long seed) {
        List<String> events = new ArrayList<>();
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1, seed)) {
            for (String name : List.of("ana", "ben")) {
                ensemble.client(name).quorate().startElection("billing", leadership -> {
                    events.add(name + " leads");
                    try {
                        ensemble.clock().sleep(Duration.ofSeconds(name.equals("ana") ? 10 : 1000));
                    } finally {
                        events.add(name + " ends");
                    }
                });
                ensemble.clock().advance(Duration.ofSeconds(1));
            }
            ensemble.client("ana").pause();
            ensemble.clock().advance(Duration.ofMinutes(1));
            assertThat(events).containsExactly("ana leads", "ben leads");

            ensemble.client("ben").expire();
            assertThat(events).containsSubsequence("ben leads", "ben ends").doesNotContain("ana ends");
            ensemble.client("ana").kill();
        }
        assertThat(events).as("no thread remains").contains("ana ends");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void blockedActionsWaitForEachOtherAndForTheTest(long seed) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            LockLease lease = ensemble.client("test").quorate().lock("report").acquire();
            List<String> holders = new ArrayList<>();
            for (String name : List.of("ana", "ben")) {
                Quorate client = ensemble.client(name).quorate();
                ensemble.clock().after(Duration.ofSeconds(1), () -> {
                    try {
                        client.lock("report").run(Duration.ofSeconds(30), held -> holders.add(name));
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
            }

            ensemble.clock().advance(Duration.ofSeconds(5));
            lease.close();
            ensemble.clock().advance(Duration.ofSeconds(1));

            assertThat(holders).containsExactlyInAnyOrder("ana", "ben");
        }
    }

    @Test
    void actionThatWaitsInRealTimeFailsTheTestWithAdvice() {
        VirtualClock clock = new VirtualClock(Duration.ofMillis(100));
        Semaphore never = new Semaphore(0);
        clock.after(Duration.ZERO, never::acquireUninterruptibly);

        assertThatThrownBy(() -> clock.advance(Duration.ofSeconds(1))).hasMessageContaining("clock().sleep");
        never.release();
    }

    @Test
    void seedsTryEachOrderOfSimultaneousRequests() {
        Set<List<String>> orders = new HashSet<>();
        for (long seed = 1; seed <= 200 && orders.size() < 6; seed++) {
            List<String> order = orderOfGrants(seed);
            assertThat(orderOfGrants(seed)).isEqualTo(order);
            orders.add(order);
        }
        assertThat(orders).hasSize(6);
    }

    private static List<String> orderOfGrants(long seed) {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            List<String> names = List.of("ana", "ben", "cy");
            names.forEach(name -> session(ensemble, ensemble.client(name)));
            ensemble.clock().advance(Duration.ofMillis(100));
            List<String> order = new ArrayList<>();
            for (String name : names) {
                ensemble.client(name).quorate().lock("report").acquireAsync().thenAccept(lease -> {
                    order.add(name);
                    lease.closeAsync();
                });
            }
            ensemble.runUntil(() -> order.size() == names.size());
            return order;
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void requestsOfOneClientKeepTheirOrder(long seed) {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            List<CompletableFuture<CommitResult>> writes = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                writes.add(ensemble.client("ana")
                        .quorate()
                        .commitAsync(Commit.builder()
                                .create(Key.of("/key" + i), Bytes.utf8("value"))
                                .build()));
            }
            assertThat(writes.stream()
                            .map(write -> ensemble.await(write).revision())
                            .toList())
                    .isSorted();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void othersHaveTakenOverAfterTheExpiry(long seed) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            VirtualClient ana = ensemble.client("ana");
            VirtualClient ben = ensemble.client("ben");
            LockLease lease = ana.quorate().lock("report").acquire();
            LeaderLatch first = ana.quorate().leaderLatch("billing");
            first.start();
            ensemble.runUntil(first::hasLeadership);
            LeaderLatch second = ben.quorate().leaderLatch("billing");
            second.start();
            CompletableFuture<LockLease> next = ben.quorate().lock("report").acquireAsync();
            ensemble.killLeader();

            ana.expire();

            assertThat(lease.isHeld()).isFalse();
            assertThat(first.hasLeadership()).isFalse();
            assertThat(second.hasLeadership()).isTrue();
            assertThat(next).isCompleted();

            ben.pause();
            ben.expire();
            assertThat(first.hasLeadership()).isTrue();
            assertThat(second.hasLeadership()).as("ben does not know yet").isTrue();
            ben.resume();
            assertThat(second.hasLeadership()).isFalse();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clientKnowsOfOutagesAndOfTheirEnds(long seed) {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, seed)) {
            VirtualClient ana = ensemble.client("ana");
            Session session = session(ensemble, ana);

            ana.cut();
            assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
            ana.restore();
            assertThat(session.state()).isEqualTo(SessionState.CONNECTED);

            List.of(1, 2, 3).forEach(ensemble::kill);
            assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
            List.of(1, 2, 3).forEach(ensemble::restart);
            assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
            assertThat(ensemble.describe().members()).noneMatch(member -> member.role() == Role.LOOKING);
        }
    }

    private static Session session(VirtualEnsemble ensemble, VirtualClient client) {
        return ensemble.await(client.quorate().context().session());
    }
}
