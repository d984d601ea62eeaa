package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.testing.Counts;
import io.quorate.remote.testing.Frame;
import io.quorate.remote.testing.Operation;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Watch;
import io.quorate.support.Gate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session that issues more reads than a server should have to buffer. */
@Gate
final class ReadsInFlightTest {

    private static final Key KEY = Key.of("entry");
    private static final Bytes FIRST = Bytes.utf8("first");
    private static final int READS = 600;

    @SuppressWarnings("NullAway.Init")
    private static ZooKeeperServers servers;

    @SuppressWarnings("NullAway.Init")
    private ZooKeeperFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private Session session;

    @BeforeAll
    static void startServer() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterAll
    static void stopServer() throws Exception {
        servers.close();
    }

    @BeforeEach
    void open() {
        fixture = new ZooKeeperFixture(servers);
        session = fixture.opened(() -> fixture.backend().open(fixture.options("reader")));
        fixture.await(session.commit(Commit.builder().create(KEY, FIRST).build()));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /** Issues operations in one task of the event loop, so that no reply is handled between them. */
    private <T> T together(Supplier<CompletableFuture<T>> operations) {
        return fixture.await(
                CompletableFuture.supplyAsync(operations, session.eventLoop()).thenCompose(result -> result));
    }

    private static CompletableFuture<Void> many(IntFunction<CompletableFuture<?>> operation) {
        return CompletableFuture.allOf(
                IntStream.range(0, READS).mapToObj(operation).toArray(CompletableFuture<?>[]::new));
    }

    private int mostInFlight(IntFunction<CompletableFuture<?>> operation) throws Exception {
        Counts counts = fixture.proxy(session).measure(() -> together(() -> many(operation)));
        int inFlight = 0;
        int most = 0;
        for (Frame frame : counts.trace()) {
            if (frame.op() == Operation.MULTI_READ) {
                inFlight += frame.direction() == Frame.Direction.TO_SERVER ? 1 : -1;
                most = Math.max(most, inFlight);
            }
        }
        return most;
    }

    @Test
    void getsListingsAndWatchesInFlightAreBounded() throws Exception {
        assertThat(mostInFlight(i -> session.get(KEY, Read.LATEST))).isBetween(1, 128);
        assertThat(mostInFlight(i -> session.list(KEY, Listing.Content.ENTRIES, Read.ANY)))
                .isBetween(1, 128);
        assertThat(mostInFlight(i -> {
                    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
                    session.watch(KEY, Watch.Scope.ENTRY, batch -> loaded.complete(true));
                    return loaded;
                }))
                .isBetween(1, 128);
    }

    @Test
    void waitingReadsKeepTheirOrderAndPrecedeALaterWrite() {
        List<Integer> order = new ArrayList<>();
        List<Optional<Entry>> results = new ArrayList<>();

        Optional<Entry> last = together(() -> {
            CompletableFuture<Void> reads = many(i -> session.get(KEY, Read.ANY).thenAccept(entry -> {
                order.add(i);
                results.add(entry);
            }));
            CompletableFuture<?> write = session.commit(
                    Commit.builder().update(KEY, Bytes.utf8("second")).build());
            return CompletableFuture.allOf(reads, write).thenCombine(session.get(KEY, Read.ANY), (all, read) -> read);
        });

        assertThat(order).hasSize(READS).isSorted();
        assertThat(results)
                .allSatisfy(entry -> assertThat(entry.orElseThrow().value()).isEqualTo(FIRST));
        assertThat(last.orElseThrow().value()).isEqualTo(Bytes.utf8("second"));
    }

    @Test
    void waitingSnapshotPrecedesALaterWriteOfItsKey() {
        Key other = Key.of("other");

        Snapshot snapshot = together(() -> {
            CompletableFuture<Void> reads = many(i -> session.get(other, Read.ANY));
            CompletableFuture<Snapshot> earlier = session.snapshot(KEY);
            CompletableFuture<?> write =
                    session.commit(Commit.builder().delete(KEY).build());
            return CompletableFuture.allOf(reads, write).thenCompose(all -> earlier);
        });

        assertThat(snapshot.entries()).extracting(Entry::value).containsExactly(FIRST);
    }

    @Test
    void ticketDoesNotWaitForAllReads() {
        Key queue = Key.of("queue");
        fixture.await(session.enqueue(queue, "x", null));

        boolean wereReadsDone = together(() -> {
            CompletableFuture<Void> reads = many(i -> session.get(KEY, Read.ANY));
            return session.enqueue(queue, "x", null).thenApply(ticket -> reads.isDone());
        });

        assertThat(wereReadsDone).isFalse();
    }

    @Test
    void waitingReadsContinueAfterAReconnection() {
        CompletableFuture<Frame> cut =
                fixture.proxy(session).cutAfterRequest(frame -> frame.isRequestFor(Operation.MULTI_READ));
        CompletableFuture<Void> reads = many(i -> session.get(KEY, Read.ANY));

        fixture.await(cut);
        fixture.restore(session);

        fixture.await(reads);
    }

    @Test
    void largeValuesAreListedAFewAtATime() throws Exception {
        Bytes value = Bytes.of(new byte[60_000]);
        for (int i = 0; i < 200; i++) {
            fixture.await(session.commit(
                    Commit.builder().create(KEY.child("n" + i), value).build()));
        }

        Counts counts = fixture.proxy(session)
                .measure(() -> assertThat(fixture.await(session.list(KEY, Listing.Content.ENTRIES, Read.ANY))
                                .entries())
                        .hasSize(200));

        // The sizes are unknown at first. The last requests aim at replies of 2 MiB.
        List<Integer> nodes = counts.requestFrames().stream()
                .filter(frame -> frame.op() == Operation.MULTI_READ)
                .map(frame -> frame.paths().size())
                .toList();
        assertThat(nodes).containsExactly(1, 64, 64, 34, 34, 4);
    }

    @Test
    void fewLargeValuesDoNotSlowTheReadOfManySmallOnes() throws Exception {
        for (int i = 0; i < 4; i++) {
            Commit.Builder commit = Commit.builder().create(KEY.child("large" + i), Bytes.of(new byte[500_000]));
            fixture.await(session.commit(commit.build()));
        }
        for (int i = 0; i < 20; i++) {
            Commit.Builder commit = Commit.builder();
            for (int j = 0; j < 100; j++) {
                commit.create(KEY.child("n" + i + "-" + j), FIRST);
            }
            fixture.await(session.commit(commit.build()));
        }

        Counts counts = fixture.proxy(session)
                .measure(() -> assertThat(fixture.await(session.list(KEY, Listing.Content.ENTRIES, Read.ANY))
                                .entries())
                        .hasSize(2_004));

        assertThat(counts.requestFrames().stream()
                        .filter(frame -> frame.op() == Operation.MULTI_READ)
                        .count())
                .isLessThan(40);
    }
}
