package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.SteppedEnsemble;
import io.quorate.spi.BackendView;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A session moves between the members of its process. */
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
        long version = ensemble.member(1).serving().version();
        ensemble.pause(1);
        // Member 2 starts again, in an epoch that member 1 never learns of.
        ensemble.stop(2);
        ensemble.stop(3);
        ensemble.start(2);
        ensemble.start(3);
        ensemble.until(ensemble.member(2)::isServing);
        assertThat(ensemble.member(2).serving().version()).isEqualTo(version);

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

    private Session openOn(int member) {
        reachable = List.of(ensemble.member(member));
        EmbeddedBackend backend = new EmbeddedBackend(
                frontEnd,
                "test",
                () -> new BackendView("test", false, List.of()),
                () -> CompletableFuture.completedFuture(null),
                client -> {});
        CompletableFuture<Session> opening =
                backend.open(SessionOptions.builder("ana").build());
        ensemble.until(() -> afterATick(opening).isDone());
        return opening.join();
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
