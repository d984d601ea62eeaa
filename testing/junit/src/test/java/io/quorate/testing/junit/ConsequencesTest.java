package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** A test can assert the direct consequences of a fault without waiting. */
@QuorateTest(members = 3)
class ConsequencesTest {

    private static final int RUNS = 5;

    private static Session session(Quorate client) {
        return client.context().session().join();
    }

    @RepeatedTest(RUNS)
    void waiterHasTheLockAfterTheExpiry(Quorate ana, Quorate ben, Faults faults) throws InterruptedException {
        LockLease lease = ana.lock("report").acquire();
        AtomicBoolean reported = new AtomicBoolean();
        lease.onLost(cause -> reported.set(true));
        CompletableFuture<LockLease> next = ben.lock("report").acquireAsync();

        faults.expire(ana);

        assertThat(lease.isHeld()).isFalse();
        assertThat(reported).isTrue();
        assertThat(next).isCompleted();
        next.join().close();
    }

    @RepeatedTest(RUNS)
    void lostLockNamesTheExpiry(Quorate ana, Faults faults) throws InterruptedException {
        LockLease lease = ana.lock("report").acquire();
        CompletableFuture<LossCause> cause = new CompletableFuture<>();
        lease.onLost(cause::complete);

        faults.expire(ana);

        assertThat(cause).isCompletedWithValue(LossCause.SESSION_EXPIRED);
    }

    @RepeatedTest(RUNS)
    void nextLatchLeadsAfterTheExpiry(Quorate ana, Quorate ben, Faults faults) {
        try (LeaderLatch first = ana.leaderLatch("billing");
                LeaderLatch second = ben.leaderLatch("billing")) {
            assertHandOver(first, second, () -> faults.expire(ana));
        }
    }

    @RepeatedTest(RUNS)
    void nextElectionLeadsAfterTheExpiry(Quorate ana, Quorate ben, Faults faults) {
        LeaderElection.Builder billing = LeaderElection.builder("billing").task(term -> new CountDownLatch(1).await());
        try (LeaderElection first = billing.build(ana);
                LeaderElection second = billing.build(ben)) {
            assertHandOver(first, second, () -> faults.expire(ana));
        }
    }

    private static void assertHandOver(Candidate first, Candidate second, Runnable fault) {
        first.start();
        Awaitility.await().pollInterval(Duration.ofMillis(1)).until(first::hasLeadership);
        second.start();

        fault.run();

        assertThat(first.hasLeadership()).isFalse();
        assertThat(second.hasLeadership()).isTrue();
    }

    @RepeatedTest(RUNS)
    void pausedHolderStaysUnawareUntilTheFaultIsHealed(Quorate ana, Quorate ben, Faults faults)
            throws InterruptedException {
        LockLease lease = ana.lock("report").acquire();
        CompletableFuture<LockLease> next = ben.lock("report").acquireAsync();
        Fault pause = faults.pause(ana);

        faults.expire(ana);

        assertThat(next).isCompleted();
        assertThat(lease.isHeld()).isTrue();
        pause.heal();
        assertThat(lease.isHeld()).isFalse();
        next.join().close();
    }

    @RepeatedTest(RUNS)
    void clientKnowsOfACutAndOfItsEnd(Quorate ana, Faults faults) {
        Session session = session(ana);

        Fault cut = faults.cut(ana);
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
        cut.heal();
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);

        cut = faults.cut(ana);
        faults.expire(ana);
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
        cut.heal();
        assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
    }

    /** One iteration of the loop runs all waiting tasks, and only then tells the clients what has happened. */
    @Test
    void clientKnowsOfACutWhileTheLoopIsBusy() throws InterruptedException {
        ExecutorService others = Executors.newCachedThreadPool();
        try (TestEnsemble busy = TestEnsemble.start(1)) {
            Quorate ana = busy.open(Quorate.builder(), "ana", false);
            Session session = session(ana);
            CountDownLatch begun = new CountDownLatch(8);
            CompletableFuture<?>[] tasks = Stream.generate(
                            () -> CompletableFuture.runAsync(() -> runSlowTasks(busy, begun), others))
                    .limit(4)
                    .toArray(CompletableFuture<?>[]::new);
            begun.await();

            busy.faults().cut(ana);

            assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
            CompletableFuture.allOf(tasks).join();
            busy.faults().heal();
        } finally {
            others.shutdown();
        }
    }

    private static void runSlowTasks(TestEnsemble ensemble, CountDownLatch begun) {
        for (int task = 0; task < 20; task++) {
            ensemble.controls().onLoop(() -> {
                begun.countDown();
                RealTime.sleep(Duration.ofMillis(3), "the next task must arrive before this one ends");
                return true;
            });
        }
    }

    @Test
    void clientKnowsOfCrashesAndRestarts(EmbeddedEnsemble ensemble, Quorate ana, Faults faults) {
        Session session = session(ana);

        faults.kill(1);
        faults.kill(2);
        faults.kill(3);
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);

        faults.heal();
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);

        faults.restart(1);
        assertThat(ensemble.status().get(0).role()).isIn(Role.LEADER, Role.FOLLOWER);
    }

    @Test
    void blockedCallbackDoesNotBlockTheFault(Quorate ana, Faults faults) throws InterruptedException {
        LockLease lease = ana.lock("report").acquire();
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        lease.onLost(cause -> gate.join());

        faults.expire(ana);

        gate.complete(true);
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void callbackAndEventLoopMayInjectAFault(Quorate ana, Quorate ben, Faults faults) throws Exception {
        LockLease lease = ana.lock("report").acquire();
        CompletableFuture<Boolean> held = CompletableFuture.supplyAsync(
                () -> {
                    faults.expire(ana);
                    return lease.isHeld();
                },
                ana.context().callbackExecutor());
        assertThat(held.get(60, TimeUnit.SECONDS)).isFalse();

        CompletableFuture.runAsync(() -> faults.expire(ben), session(ben).eventLoop())
                .get(60, TimeUnit.SECONDS);
        assertThat(ben.get(Key.of("/any"))).isEmpty();
    }

    @Test
    void interruptedCallerWaitsAndKeepsItsInterrupt(Quorate ana, Faults faults) {
        Session session = session(ana);
        Thread.currentThread().interrupt();

        faults.expire(session);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
    }
}
