package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The proven deadline: what every lease rests on. */
interface ProofContract extends ContractWorld {

    @Test
    @Guarantee(7)
    default void healthySessionIsAlwaysProvenAndItsDeadlineOnlyMovesForward() {
        Session session = open();
        // A busy machine may stop this process between two renewals. A session that is renewed too late is so in each
        // period.
        int periods = fixture().virtualTime().isPresent() ? 1 : 5;
        long least = leastProofOfAPeriod(session);
        while (least < timeoutNanos() / 4 && --periods > 0) {
            least = leastProofOfAPeriod(session);
        }
        assertThat(least).isGreaterThanOrEqualTo(timeoutNanos() / 4);
    }

    /**
     * Returns for how long the session was always proven at least during one and a half timeouts, and checks the
     * deadline meanwhile.
     */
    private long leastProofOfAPeriod(Session session) {
        AtomicLong least = new AtomicLong(Long.MAX_VALUE);
        AtomicLong last = new AtomicLong(session.provenUntilNanos());
        List<String> violations = new ArrayList<>();
        long end = session.ticker().nanos() + timeoutNanos() * 3 / 2;
        eventually(
                () -> {
                    long proven = session.provenUntilNanos();
                    long now = session.ticker().nanos();
                    if (proven < last.getAndSet(proven)) {
                        violations.add("moved backwards to " + proven);
                    }
                    if (proven > now + longestProof()) {
                        violations.add("promises " + Duration.ofNanos(proven - now));
                    }
                    least.accumulateAndGet(proven - now, Math::min);
                    return now >= end;
                },
                "one and a half timeouts pass");
        assertThat(violations).isEmpty();
        return least.get();
    }

    @Test
    @Guarantee(7)
    default void everyOperationThatAQuorumConfirmsMovesTheDeadline() {
        Session session = open();
        for (int i = 0; i < 5; i++) {
            Commit commit = Commit.builder().create(PARENT.child("c" + i), null).build();
            assertMovesTheDeadline(session, () -> session.commit(commit));
            assertMovesTheDeadline(session, () -> session.enqueue(QUEUE, "w", null));
            assertMovesTheDeadline(session, () -> session.get(A, Read.LATEST));
        }
    }

    private void assertMovesTheDeadline(Session session, Supplier<CompletableFuture<?>> operation) {
        long before = session.provenUntilNanos();
        CompletableFuture<Long> after = operation.get().thenApply(result -> session.provenUntilNanos());
        assertThat(await(after)).isGreaterThan(before);
    }

    @Test
    @Guarantee(7)
    default void deadlineStandsStillWithoutAConnectionAndMovesAgainAfterwards() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        long proven = session.provenUntilNanos();
        long later = session.ticker().nanos() + timeoutNanos() / 5;
        eventually(() -> session.ticker().nanos() >= later, "a fifth of the timeout passes");
        assertThat(session.provenUntilNanos()).isEqualTo(proven);
        fixture().restore(session);
        eventually(() -> session.provenUntilNanos() > proven, "the deadline moves again");
    }

    @Test
    @Guarantee(7)
    default void deadlineStandsStillWhileNothingIsHeard() {
        fixture().require(FaultKind.HANG);
        Session session = openElsewhere("tester");
        long before = session.provenUntilNanos();
        long hungAt = session.ticker().nanos();
        fixture().hang(session);
        eventually(() -> session.ticker().nanos() >= hungAt + timeoutNanos() / 2, "half a timeout passes");
        assertThat(session.provenUntilNanos())
                .isGreaterThanOrEqualTo(before)
                .isLessThanOrEqualTo(hungAt + longestProof());
        fixture().restore(session);
    }

    @Test
    @Guarantee({6, 7})
    default void serviceDoesNotExpireASessionBeforeItsDeadline() {
        fixture().require(FaultKind.HANG);
        Session owner = openElsewhere("owner");
        Session other = open("other");
        createOwned(owner, A, "mine");
        fixture().hang(owner);
        eventually(() -> !exists(other, A), "the silent session expires");
        assertThat(owner.ticker().nanos()).isGreaterThanOrEqualTo(owner.provenUntilNanos());
        fixture().restore(owner);
    }

    /**
     * A client that pauses between the sending of a renewal and the arrival of its confirmation must not count from the
     * latter. The world is stepped finely, so that some of the pauses fall between the two.
     */
    @Tag("virtual-time")
    @Test
    @Guarantee(7)
    default void pauseOfTheClientIsNotCountedAsProven() {
        fixture().require(FaultKind.PAUSE);
        VirtualTime time = fixture().virtualTime().orElse(null);
        Assumptions.assumeTrue(time != null, "it takes virtual time to pause between sending and receiving");
        Session session = open();
        Duration pause = fixture().sessionTimeout().dividedBy(4);
        for (int i = 0; i < 300; i++) {
            time.advance(Duration.ofMillis(1 + i % 7));
            long pausedAt = session.ticker().nanos();
            fixture().pause(session, pause);
            time.advance(pause.minusNanos(1));
            AtomicLong proven = new AtomicLong();
            CompletableFuture<Void> resumed = new CompletableFuture<>();
            session.eventLoop().execute(() -> {
                proven.set(session.provenUntilNanos());
                resumed.complete(null);
            });
            await(resumed);
            assertThat(proven.get()).isLessThanOrEqualTo(pausedAt + longestProof());
        }
    }

    /**
     * Holds back the reply to a write. An implementation that counts from the arrival of the reply claims a full proof
     * from then on in every round. One that counts from the sending may do so by chance, if it renewed the session just
     * before.
     */
    @Tag("virtual-time")
    @Test
    @Guarantee(7)
    default void lateReplyProvesNoMoreThanAPromptOne() {
        fixture().require(FaultKind.HANG);
        Session session = openElsewhere("tester");
        AtomicInteger changes = new AtomicInteger();
        session.onState(state -> changes.incrementAndGet());
        long delay = timeoutNanos() / 8;
        long leastProof = Long.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            fixture().hang(session);
            Commit write =
                    Commit.builder().create(PARENT.child("late" + i), null).build();
            CompletableFuture<Long> proven = session.commit(write).thenApply(result -> session.provenUntilNanos());
            long resumeAt = session.ticker().nanos() + delay;
            eventually(() -> session.ticker().nanos() >= resumeAt, "the reply is late");
            fixture().restore(session);
            leastProof = Math.min(leastProof, await(proven) - resumeAt);
        }
        Assumptions.assumeTrue(
                changes.get() == 0,
                "the reply was lost instead of late, and the client has reconnected and renewed its session");
        assertThat(leastProof).isLessThanOrEqualTo(longestProof() - delay / 2);
    }

    @Test
    @Guarantee(7)
    default void deadlineIsNotMovedByTheEndOfTheSession() {
        Session session = open();
        await(session.commit(Commit.builder().createOwned(A, null).build()));
        long before = session.provenUntilNanos();
        session.close();
        assertThat(session.provenUntilNanos())
                .isGreaterThanOrEqualTo(before)
                .isLessThanOrEqualTo(session.ticker().nanos() + longestProof());
    }

    private long timeoutNanos() {
        return fixture().sessionTimeout().toNanos();
    }

    private long longestProof() {
        return fixture().longestProof().toNanos();
    }
}
