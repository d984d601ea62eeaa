package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.SteppedEnsemble;
import io.quorate.spi.BackendView;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Proofs;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A session moves between the members of its process. Only answers that prove its life extend its leases. */
class MemberChoiceTest {

    private final SteppedEnsemble ensemble = new SteppedEnsemble(3).start();
    private List<Member> reachable = List.of();
    private long now;
    private final SteppedEventLoops eventLoops = new SteppedEventLoops(() -> now, () -> {}, () -> {});
    private final FrontEnd frontEnd = new FrontEnd(
            () -> reachable,
            () -> {},
            new Timers(() -> now, due -> {}),
            eventLoops,
            new Random(1),
            Duration.ofSeconds(10),
            new HeapBudget(1L << 30));

    @Test
    void sessionLeavesAGoneMemberForOneOfTheSameVersion() {
        Session session = openOn(1);
        long version = ensemble.member(1).sessionService().version();
        ensemble.pause(1);
        // Member 2 starts again, in an epoch that member 1 never learns of.
        ensemble.stop(2);
        ensemble.stop(3);
        ensemble.start(2);
        ensemble.start(3);
        ensemble.until(ensemble.member(2)::isServing);
        assertThat(ensemble.member(2).sessionService().version()).isEqualTo(version);

        reachable = List.of(ensemble.member(2));

        assertThat(afterATick(create(session, "/a"))).isCompleted();
    }

    @Test
    void lateReadIndexDoesNotMakeTheEnsembleLookRestored() {
        Session session = openOn(3);
        ensemble.pause(1);
        assertThat(afterATick(create(session, "/a"))).isCompleted();
        // Member 1 lags, so the session asks the leader through it. The answer waits at the paused member.
        moveTo(List.of(ensemble.member(1)));
        ensemble.member(1).runOnce();
        ensemble.tick();
        moveTo(List.of(ensemble.member(3)));
        assertThat(afterATick(create(session, "/b"))).isCompleted();
        moveTo(List.of());

        ensemble.resume(1);
        CompletableFuture<?> waiting = afterATick(create(session, "/c"));
        moveTo(List.of(ensemble.member(3)));

        assertThat(afterATick(waiting)).isCompleted();
    }

    /** The leader may have heard only the first request. */
    @Test
    void repeatedOpeningProvesFromItsFirstRequest() {
        CompletableFuture<Session> opening = beginOpeningOn(1);
        runClient();
        long firstSent = now;

        ensemble.stop(1);
        reachable = List.of(ensemble.member(2));
        ensemble.until(() -> afterATick(opening).isDone());

        Session session = opening.join();
        assertThat(session.provenUntilNanos())
                .isEqualTo(firstSent + Proofs.provenNanos(session.options().timeout()));
    }

    @Test
    void repeatedWriteProvesNothing() {
        Session session = openOn(1);
        long before = session.provenUntilNanos();
        CompletableFuture<?> write = create(session, "/a");
        runClient();

        // The next member applies the first copy. The second copy and the renewal never reach the leader.
        Interference losesRequests = message -> switch (message) {
            case WRITE, OTHER -> Interference.Delivery.IS_LOST;
            case CONNECT, WRITE_REPLY -> Interference.Delivery.ARRIVES;
        };
        frontEnd.sessions().forEach(each -> each.core.link.interfere(losesRequests));
        moveTo(List.of(ensemble.member(2)));

        assertThat(afterATick(write)).isCompleted();
        assertThat(session.provenUntilNanos()).isEqualTo(before);
    }

    @Test
    void answerOfTheFormerMemberProvesNothing() {
        Session session = openOn(1);
        long before = session.provenUntilNanos();
        CompletableFuture<?> read = session.get(Key.of("/a"), Read.LATEST);
        runClient();

        ensemble.pause(2);
        moveTo(List.of(ensemble.member(2)));
        ensemble.tick();
        // A local read makes the session look for answers.
        CompletableFuture<?> local = afterATick(session.get(Key.of("/a"), Read.ANY));

        assertThat(session.provenUntilNanos()).isEqualTo(before);
        assertThat(read).isNotDone();
        assertThat(local).isNotDone();
    }

    @Test
    void readOfTheMembersOwnStateProvesNothing() {
        Session session = openOn(1);
        long before = session.provenUntilNanos();

        assertThat(afterATick(session.get(Key.of("/a"), Read.ANY))).isCompleted();

        assertThat(session.provenUntilNanos()).isEqualTo(before);
    }

    @Test
    void restartedLeaderDoesNotRenewAnEndedSession() {
        long session = openOn(1).id().value();
        ensemble.member(3).requireServing().expire(session);
        ensemble.until(() -> ensemble.member(1).state().session(session).isEmpty());
        List.of(1, 2, 3).forEach(ensemble::stop);
        ensemble.start(2);
        ensemble.start(3);
        ensemble.until(ensemble.member(3)::isServing);

        AtomicBoolean isConfirmed = new AtomicBoolean();
        ensemble.member(3).requireServing().joinRound(session, index -> {}, () -> isConfirmed.set(true));
        ensemble.tick();

        assertThat(isConfirmed).isFalse();
    }

    @Test
    void memberKeepsASessionUntilClosedIsPublished() {
        Session session = openOn(1);
        long id = session.id().value();

        CompletableFuture<?> closed = session.closeAsync();
        // The session's event loop, which publishes the state, does not run yet.
        frontEnd.runOnce();
        ensemble.tick();

        assertThat(ensemble.member(1).state().session(id)).isPresent();
        assertThat(afterATick(closed)).isCompleted();
        assertThat(ensemble.member(1).state().session(id)).isEmpty();
    }

    private Session openOn(int member) {
        CompletableFuture<Session> opening = beginOpeningOn(member);
        ensemble.until(() -> afterATick(opening).isDone());
        return opening.join();
    }

    private CompletableFuture<Session> beginOpeningOn(int member) {
        reachable = List.of(ensemble.member(member));
        EmbeddedBackend backend = new EmbeddedBackend(
                frontEnd,
                "test",
                () -> new BackendView("test", false, List.of()),
                () -> CompletableFuture.completedFuture(null),
                client -> {});
        return backend.open(SessionOptions.builder("ana").build());
    }

    private static CompletableFuture<?> create(Session session, String key) {
        return session.commit(Commit.builder().create(Key.of(key), null).build());
    }

    private void moveTo(List<Member> members) {
        reachable = members;
        frontEnd.sessions().forEach(session -> session.core.detach());
        runClient();
    }

    private <T> CompletableFuture<T> afterATick(CompletableFuture<T> operation) {
        runClient();
        ensemble.tick();
        runClient();
        return operation;
    }

    private void runClient() {
        now += FrontEnd.RETRY_DELAY.toNanos();
        boolean worked = true;
        while (worked) {
            worked = frontEnd.runOnce() || eventLoops.runNext();
        }
    }
}
