package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.embedded.internal.member.EnsembleLoop;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.embedded.internal.transport.tcp.RefusingThreads;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The promises of an ensemble to its user. */
@Isolated("checks the threads of the whole JVM")
class EmbeddedEnsembleTest {

    private static final Key KEY = Key.of("/a");

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3);

    @AfterEach
    void close() {
        ensemble.close();
    }

    private Session open() {
        return Writers.await(ensemble.backend()
                .open(SessionOptions.builder("tester")
                        .timeout(Duration.ofSeconds(30))
                        .build()));
    }

    private int sessionsKept() {
        return ensemble.host()
                .onLoop(() -> ensemble.host().members().stream()
                        .mapToInt(member -> member.state().sessions().size())
                        .max()
                        .orElse(0));
    }

    @Test
    void startedEnsembleNamesItsLeader() {
        assertThat(ensemble.leader()).isEmpty();
        ensemble.start();
        int leader = ensemble.leader().orElseThrow();
        assertThat(ensemble.status()).hasSize(3);
        MemberStatus status = ensemble.status().get(leader - 1);
        assertThat(status.role()).isEqualTo(BackendView.Role.LEADER);
        assertThat(status.toString()).contains("member " + leader, "LEADER", "epoch 1");
        assertThat(ensemble.toString()).contains("member 1", "member 2", "member 3");
    }

    @Test
    void stoppedMemberIsDescribedAsUnreachableAndMayStartAgain() {
        ensemble.start();
        ensemble.stop(2);
        assertThat(ensemble.status().get(1).toString()).isEqualTo("member 2 STOPPED");
        ensemble.stop(2);
        ensemble.start(2);
        assertThatIllegalStateException().isThrownBy(() -> ensemble.start(2)).withMessageContaining("runs already");
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> ensemble.status().get(1).condition() == MemberStatus.Condition.RUNNING);
    }

    @Test
    void memberThatStandsStillFallsBehind() {
        ensemble.start();
        int still = ensemble.leader().orElseThrow() == 1 ? 2 : 1;
        ensemble.host().setPaused(still, true);
        try (Session session = open()) {
            for (int i = 0; i < 10; i++) {
                Writers.await(session.commit(
                        Commit.builder().create(KEY.child("n" + i), null).build()));
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Writers.await(ensemble.backend().describe())
                                    .members()
                                    .get(still - 1)
                                    .behind()
                                    .orElse(0)
                            >= 10);
        }
    }

    @Test
    void memberThatDoesNotExistIsRefused() {
        ensemble.start();
        assertThatIllegalArgumentException().isThrownBy(() -> ensemble.stop(4)).withMessageContaining("no member 4");
        assertThatIllegalArgumentException().isThrownBy(() -> ensemble.start(0)).withMessageContaining("1 to 3");
    }

    @Test
    void ensembleThatDoesNotRunRefusesWhatNeedsOne() {
        assertThatIllegalStateException().isThrownBy(() -> ensemble.stop(1)).withMessageContaining("start it first");
        ensemble.close();
        assertThatIllegalStateException().isThrownBy(() -> ensemble.start(1));
        assertThatIllegalStateException().isThrownBy(ensemble::backend);
    }

    /** The process may have threads left when the caller tries again. */
    @Test
    void ensembleThatFoundNoThreadStartsWithTheNextCall() throws ReflectiveOperationException {
        EnsembleOptions options =
                EnsembleOptions.builder(1).startTimeout(Duration.ofSeconds(5)).build();
        try (EmbeddedEnsemble single = EmbeddedEnsemble.of(options)) {
            refuseThreadOnce(single);
            assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(single::start);
            assertThat(single.start().leader()).hasValue(1);
        }
    }

    private static void refuseThreadOnce(EmbeddedEnsemble of) throws ReflectiveOperationException {
        EnsembleLoop loop = (EnsembleLoop) field(MemberHost.class, "loop").get(of.host());
        field(EnsembleLoop.class, "thread").set(loop, new RefusingThreads("", 1).newThread(loop));
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Test
    void threadsEndWithTheEnsemble() {
        ensemble.start();
        List<Thread> mine = threads();
        assertThat(mine).isNotEmpty();
        Session session = open();
        Writers.await(session.get(KEY, Read.LATEST));
        mine = threads();
        ensemble.close();
        assertThat(mine).noneMatch(Thread::isAlive);
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("quorate"))
                .toList();
    }

    @Test
    void closedIsPublishedBeforeTheMembersHearOfIt() {
        ensemble.start();
        Session session = open();
        long id = session.id().value();
        Writers.await(session.commit(Commit.builder().createOwned(KEY, null).build()));
        AtomicBoolean stillThere = new AtomicBoolean();
        session.onState(state -> stillThere.set(ensemble.host()
                .onLoop(() -> ensemble.host().members().stream()
                        .allMatch(member -> member.state().session(id).isPresent()))));
        session.close();
        assertThat(stillThere).isTrue();
        assertThat(sessionsKept()).isZero();
    }

    @Test
    void openingThatMustBeRepeatedLeavesNoSecondSession() {
        ensemble.start();
        Backend backend = ensemble.backend();
        SessionOptions options =
                SessionOptions.builder("opener").timeout(Duration.ofSeconds(60)).build();
        List<CompletableFuture<Session>> openings = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            int leader = ensemble.leader().orElseThrow();
            for (int i = 0; i < 40; i++) {
                openings.add(backend.open(options));
            }
            ensemble.kill(leader);
            ensemble.start(leader);
            // The others may have succeeded before. This one needs the next leader.
            openings.add(backend.open(options));
            openings.forEach(Writers::await);
        }
        assertThat(sessionsKept()).isEqualTo(openings.size());
    }

    @Test
    void tooManyOperationsAreRefusedBeforeTheyAreQueued() {
        ensemble.start();
        ClientSession session = (ClientSession) open();
        Writers.await(session.commit(Commit.builder().create(KEY, null).build()));
        session.interfere(message -> Interference.Delivery.BREAKS_CONNECTION);
        List<CompletableFuture<CommitResult>> admitted = new ArrayList<>();
        CompletableFuture<CommitResult> last = update(session);
        while (!last.isCompletedExceptionally()) {
            admitted.add(last);
            last = update(session);
        }
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(last::get)
                .withCauseInstanceOf(BackendUnavailableException.class)
                .withMessageContaining("32768 operations of a session");
        session.interfere(null);
        admitted.forEach(Writers::await);
        Writers.await(update(session));
    }

    /** A ticket that stayed would keep all others waiting. */
    @Test
    void ticketIsReleasedWhileOtherOperationsAreRefused() {
        ensemble.start();
        ClientSession session = (ClientSession) open();
        Writers.await(session.commit(Commit.builder().create(KEY, null).build()));
        Key queue = Key.of("queue");
        Ticket ticket = Writers.await(session.enqueue(queue, "x", null));
        session.interfere(message -> Interference.Delivery.BREAKS_CONNECTION);
        CompletableFuture<CommitResult> last = update(session);
        while (!last.isCompletedExceptionally()) {
            last = update(session);
        }
        CompletableFuture<Void> removal = session.dequeue(ticket);
        session.interfere(null);

        Writers.await(removal);
        assertThat(Writers.await(session.list(queue, Listing.Content.KEYS, Read.LATEST))
                        .keys())
                .isEmpty();
    }

    private static CompletableFuture<CommitResult> update(Session session) {
        return session.commit(Commit.builder().update(KEY, Bytes.utf8("v")).build());
    }

    @Test
    void readIsNotOvertakenByALaterWriteWhenTheLinkBreaks() {
        ensemble.start();
        ClientSession session = (ClientSession) open();
        Writers.await(
                session.commit(Commit.builder().create(KEY, Bytes.utf8("0")).build()));
        for (int i = 1; i <= 50; i++) {
            String before = String.valueOf(i - 1);
            var read = session.get(KEY, Read.LATEST);
            var write = session.commit(
                    Commit.builder().update(KEY, Bytes.utf8(String.valueOf(i))).build());
            if (i % 2 == 0) {
                session.interfere(message -> Interference.Delivery.BREAKS_CONNECTION);
                session.interfere(null);
            }
            assertThat(Writers.await(read).orElseThrow().value()).isEqualTo(Bytes.utf8(before));
            Writers.await(write);
        }
    }
}
