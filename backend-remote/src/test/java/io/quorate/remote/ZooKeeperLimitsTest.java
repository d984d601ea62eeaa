package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.TooLargeException;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A session at the limits of a real server, which has the default {@code jute.maxbuffer}. */
@Timeout(120)
@Gate
final class ZooKeeperLimitsTest {

    private static final Key KEY = Key.of("entry");
    private static final Key OWNED = Key.of("owned");
    private static final Key LONG_PARENT = Key.of(("/" + "x".repeat(220)).repeat(4));

    private final Key namespace = ZooKeeperFixture.newName();

    @SuppressWarnings("NullAway.Init")
    private ZooKeeperServers servers;

    @SuppressWarnings("NullAway.Init")
    private ZooKeeperFixture fixture;

    @BeforeEach
    void startServer() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterEach
    void stopServer() throws Exception {
        try {
            fixture.close();
        } finally {
            servers.close();
        }
    }

    private Session open(UnaryOperator<ZooKeeperOptions.Builder> settings) {
        fixture = new ZooKeeperFixture(servers, namespace, settings);
        Session session = await(fixture.backend().open(fixture.options("client")));
        await(session.commit(Commit.builder().createOwned(OWNED, value(1)).build()));
        return session;
    }

    private static Bytes value(int bytes) {
        return Bytes.of(new byte[bytes]);
    }

    private static CompletableFuture<CommitResult> create(Session session, Key key, int bytes) {
        return session.commit(Commit.builder().create(key, value(bytes)).build());
    }

    @Test
    void requestAboveTheServersLimitFailsAlone() {
        Session session = open(options -> options.maxRequestBytes(2_000_000).maxValueBytes(2_000_000));

        CompletableFuture<CommitResult> tooLarge = create(session, KEY, 1_100_000);
        CompletableFuture<CommitResult> sameKey = create(session, KEY, 7);
        CompletableFuture<CommitResult> large = create(session, Key.of("large"), 1_000_000);

        assertThatThrownBy(() -> fixture.await(tooLarge))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("jute.maxbuffer");
        await(sameKey);
        await(large);
        assertThat(await(session.get(OWNED, Read.LATEST))).isPresent();

        List<SessionState> states = new CopyOnWriteArrayList<>();
        session.onState(states::add);
        assertThatThrownBy(() -> fixture.await(create(session, Key.of("again"), 1_200_000)))
                .isInstanceOf(TooLargeException.class);
        assertThat(states).as("changes of the connection").isEmpty();
    }

    @Test
    void tooManyNamesAreRefusedOnTheSameConnection() {
        Session session = open(options -> options);
        List<SessionState> states = new CopyOnWriteArrayList<>();
        await(create(session, KEY, 0));
        for (int first = 0; first < Listing.MAX_NAMES; first += 100) {
            Commit.Builder commit = Commit.builder();
            IntStream.range(first, first + 100).forEach(each -> commit.create(KEY.child("child-" + each), null));
            await(session.commit(commit.build()));
        }
        session.onState(states::add);
        assertThat(await(session.list(KEY, Listing.Content.NAMES, Read.LATEST)).keys())
                .hasSize(Listing.MAX_NAMES);

        await(create(session, KEY.child("one-more"), 0));

        assertThatThrownBy(() -> fixture.await(session.list(KEY, Listing.Content.NAMES, Read.LATEST)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("/entry has too many children");
        assertThat(await(session.get(OWNED, Read.LATEST))).isPresent();
        assertThat(states).as("changes of the connection").isEmpty();
    }

    @Test
    void closeFailsTheWritesThatItHasNoTimeFor() {
        Session session = open(options -> options.connectionTimeout(Duration.ofSeconds(5)));
        await(create(session, KEY, 0));
        fixture.proxy(session).delay(Duration.ofMillis(50));
        List<CompletableFuture<CommitResult>> writes = new ArrayList<>();
        for (int bytes = 1; bytes <= 100; bytes++) {
            writes.add(session.commit(Commit.builder().update(KEY, value(bytes)).build()));
            // The next write waits for the reply to this read.
            session.get(KEY, Read.LATEST);
        }

        fixture.await(session.closeAsync());

        Session reader = await(fixture.backend().open(fixture.options("reader")));
        int stored = requireNonNull(
                        await(reader.get(KEY, Read.LATEST)).orElseThrow().value())
                .size();
        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(writes.subList(stored, writes.size()))
                .as("the writes that are not stored")
                .isNotEmpty()
                .allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void largeCommitSucceedsAfterOrdinaryConnectionLosses() {
        Session session = open(options -> options);

        fixture.loseNextRequest(session);
        CompletableFuture<?> cuts = cutLargeProbes(session, 1);
        await(create(session, KEY, 500_000));

        assertThat(cuts).isCompleted();
    }

    @Test
    void commitThatHasHappenedIsNeverReportedAsTooLarge() {
        Session session = open(options -> options);

        fixture.loseNextReply(session);
        CompletableFuture<?> cuts = cutLargeProbes(session, 3);
        long revision = fixture.await(create(session, KEY, 500_000)).revision();

        assertThat(cuts).isCompleted();
        assertThat(await(session.get(KEY, Read.LATEST)).orElseThrow().createRevision())
                .isEqualTo(revision);
    }

    /** Breaks so many connections at their second probe, as a server with a lower limit would. */
    private CompletableFuture<Void> cutLargeProbes(Session session, int connections) {
        Map<Integer, Integer> firstProbes = new ConcurrentHashMap<>();
        Predicate<Frame> secondProbe = frame -> frame.paths().contains("/quorate-probe")
                && firstProbes.computeIfAbsent(frame.connection(), unused -> frame.xid()) != frame.xid();
        return CompletableFuture.allOf(IntStream.range(0, connections)
                .mapToObj(i -> fixture.proxy(session).cutBeforeRequest(secondProbe))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void repliesArriveDespiteALowLimitInTheClientProperties() {
        Session session = open(options -> options.clientProperties(Map.of("jute.maxbuffer", "16384")));
        await(create(session, KEY, 100_000));
        Commit.Builder children = Commit.builder();
        for (int i = 0; i < 100; i++) {
            children.create(KEY.child("c".repeat(200) + i), value(0));
        }
        await(session.commit(children.build()));

        assertThat(await(session.get(KEY, Read.LATEST))).isPresent();
        assertThat(await(session.list(KEY, Listing.Content.KEYS, Read.LATEST)).keys())
                .hasSize(100);
    }

    private static CompletableFuture<CommitResult> ownHundred(Session session, int batch) {
        Commit.Builder commit = Commit.builder();
        for (int i = 0; i < 100; i++) {
            commit.createOwned(LONG_PARENT.child(batch + "-" + i), value(0));
        }
        return session.commit(commit.build());
    }

    @Test
    void serverRestartsAfterTheEndOfAFullSession() throws Exception {
        Session session = open(options -> options);
        await(create(session, LONG_PARENT, 0));
        List<CompletableFuture<Boolean>> refused = new ArrayList<>();
        for (int batch = 0; batch < 30; batch++) {
            refused.add(ownHundred(session, batch).handle((done, failure) -> Reason.OVERLOADED.isReasonOf(failure)));
        }
        long refusals = refused.stream().filter(fixture::await).count();
        await(session.closeAsync());

        servers.restart();

        assertThat(refusals).isEqualTo(9);
        assertThat(servers.ephemeralsBelow(namespace.toString())).isEmpty();
    }

    @Test
    void entriesThatAnotherClientDeletesMakeRoom() {
        Session session = open(options -> options.maxRequestBytes(150_000).maxValueBytes(1_000));
        for (int batch = 0; batch < 3; batch++) {
            await(ownHundred(session, batch));
        }
        assertThatThrownBy(() -> fixture.await(ownHundred(session, 3))).matches(Reason.OVERLOADED::isReasonOf);

        fixture.deleteRaw(LONG_PARENT);

        await(ownHundred(session, 3));
    }

    @Test
    void sessionAboveAHardQuotaReadsAndDeletes() {
        Session session = open(options -> options);
        await(create(session, KEY, 10_000));
        Entry entry = await(session.get(KEY, Read.LATEST)).orElseThrow();
        // Leaves data in the node that the next renewal empties.
        await(session.commit(Commit.builder().update(entry, value(10_000)).build()));
        servers.setHardQuota(namespace.toString(), -1, 5_000);

        assertThatThrownBy(() -> fixture.await(create(session, Key.of("more"), 1)))
                .matches(Reason.STORAGE_FULL::isReasonOf);
        long proven = session.provenUntilNanos();
        assertThat(await(session.get(OWNED, Read.LATEST))).isPresent();
        assertThat(session.provenUntilNanos() - proven).isPositive();

        await(session.commit(Commit.builder().delete(KEY).build()));
        await(create(session, Key.of("more"), 1));
    }
}
