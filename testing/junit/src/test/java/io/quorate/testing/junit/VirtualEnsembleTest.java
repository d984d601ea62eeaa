package io.quorate.testing.junit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** The real members, sessions and recipes on one thread. Time passes only while this thread waits. */
final class VirtualEnsembleTest {

    /** The election timeout of members in virtual time. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    @Test
    void pausedHolderLosesItsLockBeforeTheNextOneGetsIt() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient first = ensemble.client("first");
            VirtualClient second = ensemble.client("second");
            LockLease lease = first.quorate().lock("report").acquire();
            first.pause();

            LockLease next = second.quorate().lock("report").acquire();

            assertThat(lease.isHeld()).isFalse();
            assertThat(next.token()).isGreaterThan(lease.token());
        }
    }

    @Test
    void pausedHolderIsNotifiedOfItsLossAfterThePause() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient first = ensemble.client("first");
            LockLease lease = first.quorate().lock("report").acquire();
            List<LossCause> losses = new ArrayList<>();
            lease.onLost(losses::add);
            first.pause();
            LockLease next = ensemble.client("second").quorate().lock("report").acquire();
            assertThat(next.isHeld()).isTrue();
            assertThat(losses).as("it is paused and not notified yet").isEmpty();
            first.resume();
            ensemble.clock().advance(Duration.ofSeconds(1));
            assertThat(losses).containsExactly(LossCause.DEADLINE_PASSED);
        }
    }

    @Test
    void leadershipSurvivesACrashOfTheLeadingMember() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            LeaderLatch latch = ensemble.client("app").quorate().leaderLatch("billing");
            latch.start();
            long term = latch.await(Duration.ofSeconds(5)).term();

            int killed = ensemble.killLeader();
            ensemble.runUntil(() -> ensemble.leader().isPresent());

            assertThat(ensemble.leader()).isNotEqualTo(OptionalInt.of(killed));
            ensemble.clock().advance(Duration.ofMinutes(1));
            assertThat(latch.leadership().orElseThrow().term()).isEqualTo(term);
            ensemble.restart(killed);
            ensemble.clock().advance(Duration.ofSeconds(5));
            assertThat(ensemble.describe().members())
                    .allSatisfy(member -> assertThat(member.epoch()).isPresent());
        }
    }

    /** Without a quorum, nothing can be committed and no member can take over. So there is nothing to wait for. */
    @Test
    void leaderWithoutOtherMembersStopsAtOnce() {
        Duration tick = ELECTION_TIMEOUT.dividedBy(10);
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            int leader = ensemble.leader().orElseThrow();
            for (int id = 1; id <= 3; id++) {
                if (id != leader) {
                    ensemble.kill(id);
                }
            }
            ensemble.clock().advance(tick.dividedBy(10));
            assertThat(ensemble.leader()).as("it has not stepped down yet").hasValue(leader);

            ensemble.stop(leader);

            assertThat(ensemble.runUntil(() -> ensemble.running().isEmpty(), tick))
                    .as("it stops within a tick")
                    .isTrue();
        }
    }

    /** A suspended member cannot notify its sessions that it no longer serves them. */
    @Test
    void sessionsOfAPausedLeaderMoveWithinTwoElectionTimeouts() {
        Duration limit = ELECTION_TIMEOUT.multipliedBy(2);
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            List<Session> sessions = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                sessions.add(ensemble.await(ensemble.backend()
                        .open(SessionOptions.builder("client-" + i).build())));
            }
            ensemble.pause(ensemble.leader().orElseThrow());

            List<CompletableFuture<CommitResult>> commits = new ArrayList<>();
            for (int i = 0; i < sessions.size(); i++) {
                commits.add(sessions.get(i)
                        .commit(Commit.builder()
                                .create(Key.of("/written/" + i), null)
                                .build()));
            }

            assertThat(ensemble.runUntil(() -> commits.stream().allMatch(CompletableFuture::isDone), limit))
                    .as("all writes are acknowledged within %s", limit)
                    .isTrue();
            assertThat(commits).allSatisfy(commit -> assertThat(commit).isCompleted());
        }
    }

    @Test
    void waitMayHaveNoLimit() {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
            Duration begun = ensemble.clock().elapsed();
            Duration later = begun.plusSeconds(1);
            assertThat(ensemble.runUntil(
                            () -> ensemble.clock().elapsed().compareTo(later) >= 0, ChronoUnit.FOREVER.getDuration()))
                    .isTrue();
        }
    }

    @Test
    void leadershipIsLostWithTheQuorumAndReturnsWithIt() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            LeaderLatch latch = ensemble.client("app").quorate().leaderLatch("billing");
            latch.start();
            long term = latch.await(Duration.ofSeconds(5)).term();

            ensemble.kill(1);
            ensemble.kill(2);
            ensemble.clock().advance(Duration.ofSeconds(30));
            assertThat(latch.hasLeadership()).isFalse();
            ensemble.restart(1);
            assertThat(latch.await(Duration.ofMinutes(1)).term()).isGreaterThan(term);
        }
    }

    @Test
    void leaderInAMinorityStepsDownAndTheMajorityContinues() {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            int before = ensemble.leader().orElseThrow();
            ensemble.partition(before);
            ensemble.runUntil(
                    () -> ensemble.leader().isPresent() && ensemble.leader().getAsInt() != before);
            ensemble.heal();
            ensemble.clock().advance(Duration.ofSeconds(10));
            assertThat(ensemble.describe().members())
                    .extracting(member -> member.epoch().orElseThrow())
                    .containsOnly(2L);
        }
    }

    @Test
    void blockingCallRespectsItsLimitInVirtualTime() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            LockLease held = ensemble.client("first").quorate().lock("report").acquire();
            Duration before = ensemble.clock().elapsed();

            assertThatThrownBy(() ->
                            ensemble.client("second").quorate().lock("report").acquire(Duration.ofSeconds(40)))
                    .isInstanceOf(TimeoutExceededException.class)
                    .hasMessageContaining("40 s");

            // One read confirms that the lock is still held.
            assertThat(ensemble.clock().elapsed().minus(before))
                    .isBetween(Duration.ofSeconds(40), Duration.ofMillis(40_200));
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void endlessWaitFailsAndNamesTheSeed() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3, 42)) {
            LockLease held = ensemble.client("first").quorate().lock("report").acquire();
            assertThatThrownBy(() ->
                            ensemble.client("second").quorate().lock("report").acquire())
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("seed 42");
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void clientOpensAndClosesInVirtualTime() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
            VirtualClient process = ensemble.client("app");
            try (Quorate quorate = process.builder().open(process.backend())) {
                assertThat(quorate.get(Key.of("/a"))).isEmpty();
            }
        }
    }

    @Test
    void clientAsksAgainForALostReply() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient app = ensemble.client("app");
            app.quorate()
                    .commit(Commit.builder()
                            .create(Key.of("/a"), Bytes.utf8("1"))
                            .build());
            app.loseNextReply();
            app.quorate()
                    .commit(Commit.builder()
                            .update(Key.of("/a"), Bytes.utf8("2"))
                            .build());
            assertThat(app.quorate().get(Key.of("/a")).orElseThrow().optionalValue())
                    .contains(Bytes.utf8("2"));
        }
    }

    @Test
    void clockJumpBeyondTheDeadlineEndsALease() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient app = ensemble.client("app");
            LockLease lease = app.quorate().lock("report").acquire();
            app.skewClock(Duration.ofMinutes(1));
            assertThat(lease.isHeld()).isFalse();
        }
    }

    @Test
    void releaseCompletesWhileTheClientIsBeingClosed() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient app = ensemble.client("app");
            LockLease lease = app.quorate().lock("report").acquire();
            Session observer = ensemble.await(
                    ensemble.client("observer").quorate().context().session());
            CompletableFuture<Void> closed = app.quorate().closeAsync();

            ensemble.await(lease.closeAsync());

            assertThat(ensemble.await(observer.get(lease.guard().key(), Read.LATEST)))
                    .isEmpty();
            ensemble.await(closed);
        }
    }

    /**
     * A removed ticket still has the older tickets ahead of it. Otherwise, a session with two tickets in one queue
     * would treat the other one as removed, too.
     */
    @Test
    void ticketRemovedBeforeItIsReportedNamesThoseStillAhead() throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient app = ensemble.client("app");
            Session operator = ensemble.await(
                    ensemble.client("operator").quorate().context().session());
            Session session = ensemble.await(app.quorate().context().session());
            Key queue = Key.of("/queue");
            Ticket first = ensemble.await(session.enqueue(queue, "x", null));
            CompletableFuture<Ticket> second = session.enqueue(queue, "x", null);
            // The client has sent the request, but it cannot be committed yet.
            ensemble.clock().advance(Duration.ofNanos(100_000));
            app.cut();
            ensemble.clock().advance(Duration.ofSeconds(1));
            List<Key> there = ensemble.await(operator.list(queue, Listing.Content.KEYS, Read.LATEST))
                    .keys();
            assertThat(there).hasSize(2).startsWith(first.key());
            ensemble.await(operator.commit(Commit.builder().delete(there.get(1)).build()));

            assertThat(second).isNotDone();
            app.restore();

            assertThat(ensemble.await(second).key()).isEqualTo(there.get(1));
            assertThat(ensemble.await(second).ahead()).containsExactly(first.place());
        }
    }

    /** If the connection breaks, the batch that fills the gap must reach the listener despite the waiting changes. */
    @Test
    void gapIsReportedAfterTheConnectionStatesOnABusyEventLoop() {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient app = ensemble.client("app");
            VirtualClient other = ensemble.client("other");
            Session session = ensemble.await(app.quorate().context().session());
            List<String> reported = new ArrayList<>();
            session.onState(state -> reported.add(state.name()));
            session.watch(Key.of("/a"), Watch.Scope.ENTRY, batch -> reported.add(batch.gap() ? "gap" : "batch"));
            ensemble.clock().advance(Duration.ofSeconds(1));
            reported.clear();

            session.eventLoop().execute(() -> {
                // The event loop is executing a task during all of this.
                CompletableFuture<?> created = other.quorate()
                        .context()
                        .session()
                        .thenCompose(theirs -> theirs.commit(
                                Commit.builder().create(Key.of("/a"), null).build()));
                ensemble.runUntil(created::isDone);
                ensemble.clock().advance(Duration.ofMillis(100));
                app.cut();
                ensemble.clock().advance(Duration.ofMillis(100));
                app.restore();
                ensemble.clock().advance(Duration.ofSeconds(1));
            });
            ensemble.clock().advance(Duration.ofSeconds(5));

            assertThat(reported)
                    .containsExactly("batch", SessionState.SUSPENDED.name(), SessionState.CONNECTED.name(), "gap");
        }
    }

    @Test
    void callFromAnotherThreadIsRefusedWithAReason() throws Exception {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            Quorate client = ensemble.client("app").quorate();
            assertRefusedElsewhere(() -> client.lock("report").acquire());
            assertRefusedElsewhere(() -> client.lock("report").acquireAsync().get());

            client.lock("report").acquire().close();

            assertRefusedElsewhere(() -> client.lock("report").acquire());
            assertRefusedElsewhere(() -> client.lock("report").acquireAsync().get());
            client.lock("report").acquire().close();
        }
    }

    /** Calls from another thread, and checks that the first message explains the failure. */
    private static void assertRefusedElsewhere(Callable<?> call) throws InterruptedException {
        CompletableFuture<String> message = new CompletableFuture<>();
        Thread other = new Thread(() -> {
            try {
                message.complete("returned " + call.call());
            } catch (ExecutionException e) {
                message.complete(String.valueOf(requireNonNull(e.getCause()).getMessage()));
            } catch (Throwable e) {
                message.complete(String.valueOf(e.getMessage()));
            }
        });
        other.start();
        other.join(10_000);
        assertThat(message)
                .isCompletedWithValueMatching(
                        reported -> reported.contains("virtual time belongs to thread"), "the reason");
    }

    @Test
    void sameSeedGivesTheSameTrace() throws InterruptedException {
        assertThat(traceOf(7)).isEqualTo(traceOf(7)).isNotEqualTo(traceOf(8));
    }

    private static List<String> traceOf(long seed) throws InterruptedException {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(5, seed)) {
            for (int i = 0; i < 3; i++) {
                try (LockLease lease =
                        ensemble.client("app-" + i).quorate().lock("report").acquire()) {
                    ensemble.trace("token " + lease.token());
                }
                int killed = ensemble.killLeader();
                ensemble.clock().advance(Duration.ofSeconds(10));
                ensemble.restart(killed);
            }
            return ensemble.trace();
        }
    }
}
