package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.TooLargeException;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The state never outgrows the smallest heap of all members. */
class HeapLimitTest {

    private static final long LARGE = 256L << 20;
    private static final long SMALL = 16L << 20;
    private static final int SMALL_MEMBER = 2;

    private final Random random = new Random(1);
    private final Deque<Key> written = new ArrayDeque<>();
    private int keys;

    private static final class OneSmallHeap implements Environment {
        @Override
        public long heapBytes(int member) {
            return 3 * (member == SMALL_MEMBER ? SMALL : LARGE);
        }
    }

    private static EmbeddedEnsemble start() {
        EnsembleOptions config = EnsembleOptions.builder(3)
                .electionTimeout(Duration.ofMillis(300))
                .build();
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(config, (plain, controls) -> new OneSmallHeap())
                .start();
        eventually(
                "all members have reported",
                () -> status(ensemble).stream()
                        .allMatch(member -> member.state().limitBytes() < SMALL));
        return ensemble;
    }

    private static void eventually(String what, java.util.concurrent.Callable<Boolean> condition) {
        Awaitility.await(what).atMost(Duration.ofSeconds(30)).until(condition);
    }

    /** Returns the status of all running members at this moment. */
    private static List<MemberStatus> status(EmbeddedEnsemble ensemble) {
        return ensemble.host()
                .onLoop(() ->
                        ensemble.host().members().stream().map(MemberStatus::of).toList());
    }

    private static Session open(Backend backend) {
        return DurableEnsemble.await(
                backend.open(SessionOptions.builder("writer").build()));
    }

    private void write(Session session, int bytes) {
        Key key = Key.of("/values/" + keys++);
        DurableEnsemble.await(session.commit(
                Commit.builder().create(key, Bytes.of(new byte[bytes])).build()));
        written.add(key);
    }

    private void delete(Session session) {
        DurableEnsemble.await(
                session.commit(Commit.builder().delete(written.remove()).build()));
    }

    private void fill(Session session) {
        assertThatThrownBy(() -> {
                    while (keys < 100_000) {
                        write(session, random.nextInt(100_000));
                    }
                })
                .matches(BackendUnavailableException.Reason.STORAGE_FULL::isReasonOf, "STORAGE_FULL")
                .hasMessageContaining("delete some");
    }

    private static void assertWithinLimit(EmbeddedEnsemble ensemble) {
        assertThat(status(ensemble))
                .isNotEmpty()
                .allSatisfy(member ->
                        assertThat(member.state().bytes()).isPositive().isLessThanOrEqualTo(SMALL / 8));
    }

    @Test
    void writesAreRefusedAtTheLimitOfTheSmallestHeap() {
        try (EmbeddedEnsemble ensemble = start()) {
            Backend backend = ensemble.backend();
            Session session = open(backend);
            Ticket ticket = DurableEnsemble.await(session.enqueue(Key.of("/queue"), "w", null));
            Session other = open(backend);
            fill(session);
            assertWithinLimit(ensemble);
            DurableEnsemble.await(session.dequeue(ticket));
            other.close();
            open(backend).close();
            assertThat(status(ensemble)).allMatch(member -> member.state().entries() >= written.size());
            while (written.size() > 2) {
                delete(session);
            }
            write(session, 100_000);
        }
    }

    @Test
    void commitThatNoLeaderCouldReceiveFailsBeforeItIsSent() {
        try (EmbeddedEnsemble ensemble = start()) {
            Session session = open(ensemble.backend());
            Commit.Builder commit = Commit.builder();
            Bytes value = Bytes.of(new byte[500_000]);
            for (int i = 0; i < 100; i++) {
                commit.create(Key.of("/k" + i), value);
            }

            assertThat(session.commit(commit.build()))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(TooLargeException.class);
        }
    }

    @Test
    void limitHoldsAfterALeaderChangeWithoutTheSmallMember() {
        try (EmbeddedEnsemble ensemble = start()) {
            Session session = open(ensemble.backend());
            ensemble.kill(SMALL_MEMBER);
            ensemble.start(SMALL_MEMBER);
            for (int round = 0; round < 3; round++) {
                eventually("a leader", () -> ensemble.leader().isPresent());
                int leader = ensemble.leader().orElseThrow();
                fill(session);
                assertWithinLimit(ensemble);
                ensemble.stop(leader);
                fill(session);
                assertWithinLimit(ensemble);
                ensemble.start(leader);
            }
        }
    }

    @Test
    void alertBeginsBeforeWritesAreRefusedAndEndsAfterDeletions() {
        try (EmbeddedEnsemble ensemble = start()) {
            Session session = open(ensemble.backend());
            assertThat(status(ensemble)).allMatch(member -> member.alert().isEmpty());
            long limit = SMALL / 8;
            while (status(ensemble).get(0).state().bytes() < limit * 79 / 100 - 10_000) {
                write(session, 10_000);
            }
            assertThat(status(ensemble)).allMatch(member -> member.alert().isEmpty());
            while (status(ensemble).get(0).state().bytes() < limit * 81 / 100) {
                write(session, 10_000);
            }
            eventually(
                    "all members warn",
                    () -> status(ensemble).stream()
                            .allMatch(member -> member.alert()
                                    .filter(alert -> alert.startsWith("member 2 can hold 2 MiB of entries"))
                                    .isPresent()));
            for (int i = 0; i < 10; i++) {
                delete(session);
            }
            eventually(
                    "the alerts end",
                    () -> status(ensemble).stream()
                            .allMatch(member -> member.alert().isEmpty()));
        }
    }
}
