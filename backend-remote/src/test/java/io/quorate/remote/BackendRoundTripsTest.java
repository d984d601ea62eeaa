package io.quorate.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.remote.testing.Counts;
import io.quorate.remote.testing.Recording;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.support.Full;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the requests of each operation of the backend interface between client and server. */
@Full
class BackendRoundTripsTest {

    private static final Key K = Key.of("k");
    private static final Key QUEUE = Key.of("services/billing/locks/ledger");

    private static @Nullable ZooKeeperServers servers;

    private ZooKeeperFixture fixture;
    private Session session;
    private ZooKeeperProxy proxy;

    @BeforeAll
    static void startServers() throws Exception {
        servers = ZooKeeperServers.standalone();
    }

    @AfterAll
    static void stopServers() throws Exception {
        requireNonNull(servers).close();
    }

    @BeforeEach
    void open() {
        fixture = new ZooKeeperFixture(requireNonNull(servers));
        session = fixture.opened(() -> fixture.backend()
                .open(fixture.options("counted").toBuilder()
                        .timeout(java.time.Duration.ofSeconds(60))
                        .build()));
        proxy = fixture.proxy(session);
        create(session, K, "1");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void create(Session by, Key key, String value) {
        fixture.await(by.commit(Commit.builder().create(key, Bytes.utf8(value)).build()));
    }

    private <T> Counts cost(Supplier<CompletableFuture<T>> operation) throws Exception {
        return proxy.measure(() -> fixture.await(operation.get()));
    }

    private static void assertCost(Counts counts, int roundTrips, int writes) {
        assertThat(counts.roundTrips()).as(counts.toString()).isEqualTo(roundTrips);
        assertThat(counts.writes()).as(counts.toString()).isEqualTo(writes);
    }

    private Session other() {
        return fixture.opened(() -> fixture.backend().open(fixture.options("other")));
    }

    @Test
    void readsTakeOneRoundTripAndLatestOnesOneWrite() throws Exception {
        assertCost(cost(() -> session.get(K, Read.ANY)), 1, 0);
        assertCost(cost(() -> session.get(K, Read.SYNCED)), 1, 0);
        assertCost(cost(() -> session.get(K, Read.LATEST)), 1, 1);
    }

    @Test
    @SuppressWarnings("DistinctVarargsChecker")
    void readsThatAreIssuedTogetherShareOneBarrier() throws Exception {
        assertCost(
                cost(() -> CompletableFuture.supplyAsync(
                                () -> CompletableFuture.allOf(
                                        session.get(K, Read.LATEST),
                                        session.get(K, Read.LATEST),
                                        session.list(QUEUE, Listing.Content.KEYS, Read.LATEST)),
                                session.eventLoop())
                        .thenCompose(all -> all)),
                1,
                1);
    }

    @Test
    void listingTheKeysOfAQueueTakesOneRoundTripAndNoWrite() throws Exception {
        fixture.await(session.enqueue(QUEUE, "x", null));
        assertCost(cost(() -> session.list(QUEUE, Listing.Content.KEYS, Read.ANY)), 1, 0);
        assertCost(cost(() -> session.list(QUEUE, Listing.Content.KEYS, Read.SYNCED)), 1, 0);
    }

    @Test
    void commitsTakeOneRoundTrip() throws Exception {
        Ticket ticket = fixture.await(session.enqueue(QUEUE, "x", null));
        Bytes value = Bytes.utf8("2");
        assertCost(cost(() -> session.commit(Commit.builder().update(K, value).build())), 1, 1);
        assertCost(
                cost(() -> session.commit(Commit.builder()
                        .guard(ticket.guard())
                        .guard(Guard.exists(K))
                        .update(K, value)
                        .create(Key.of("new"), null)
                        .build())),
                1,
                1);
        Entry known = fixture.await(session.get(K, Read.ANY)).orElseThrow();
        assertCost(
                cost(() -> session.commit(Commit.builder()
                        .guard(Guard.unchanged(known))
                        .update(known, value)
                        .build())),
                1,
                1);
    }

    @Test
    void revisionThatThisSessionHasNotSeenIsLookedUpInOneMoreRoundTrip() throws Exception {
        Session other = other();
        Key theirs = Key.of("theirs");
        create(other, theirs, "1");
        Entry unknown = fixture.await(other.get(theirs, Read.ANY)).orElseThrow();
        assertCost(
                cost(() -> session.commit(Commit.builder().update(unknown, null).build())), 2, 1);
    }

    @Test
    void chainOfConditionalUpdatesTakesOneRoundTripEach() throws Exception {
        for (int i = 0; i < 5; i++) {
            AtomicReference<Entry> read = new AtomicReference<>();
            assertCost(cost(() -> session.get(K, Read.ANY).thenAccept(entry -> read.set(entry.orElseThrow()))), 1, 0);
            Entry known = requireNonNull(read.get());
            assertCost(
                    cost(() -> session.commit(
                            Commit.builder().update(known, Bytes.utf8("x")).build())),
                    1,
                    1);
        }
    }

    @Test
    void missingParentsCostTwoMoreRoundTrips() throws Exception {
        assertCost(
                cost(() -> session.commit(
                        Commit.builder().create(Key.of("a/b/c/d"), null).build())),
                3,
                2);
    }

    @Test
    void ticketTakesOneRoundTripAndTwoWhenFourLevelsAreMissing() throws Exception {
        assertThat(cost(() -> session.enqueue(QUEUE, "x", null)).roundTrips()).isEqualTo(2);
        Counts warm = cost(() -> session.enqueue(QUEUE, "x", null));
        assertCost(warm, 1, 1);
        assertThat(warm.requests()).isEqualTo(2);
    }

    @Test
    void watchAndTicketInOneTurnTakeOneRoundTrip() throws Exception {
        fixture.await(session.enqueue(QUEUE, "x", null));
        List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        assertCost(
                cost(() -> CompletableFuture.supplyAsync(
                                () -> {
                                    session.watch(QUEUE, Watch.Scope.QUEUE, batches::add);
                                    return session.enqueue(QUEUE, "x", null);
                                },
                                session.eventLoop())
                        .thenCompose(ticket -> ticket)),
                1,
                1);
        assertThat(batches).hasSize(2);
    }

    @Test
    void ticketIsReleasedInOneRoundTrip() throws Exception {
        Ticket ticket = fixture.await(session.enqueue(QUEUE, "x", null));
        assertCost(cost(() -> session.dequeue(ticket)), 1, 1);
    }

    private List<Ticket> threeTickets() {
        return Stream.generate(() -> fixture.await(session.enqueue(QUEUE, "x", null)))
                .limit(3)
                .toList();
    }

    private CompletableFuture<Void> releaseTogether(List<Ticket> tickets) {
        return CompletableFuture.supplyAsync(
                        () -> tickets.stream().map(session::dequeue).toArray(CompletableFuture<?>[]::new),
                        session.eventLoop())
                .thenCompose(CompletableFuture::allOf);
    }

    private List<Key> queue() {
        return fixture.await(session.list(QUEUE, Listing.Content.KEYS, Read.LATEST))
                .keys();
    }

    @Test
    void simultaneousReleasesShareOneWrite() throws Exception {
        List<Ticket> tickets = threeTickets();

        assertCost(cost(() -> releaseTogether(tickets)), 1, 1);
        assertThat(queue()).isEmpty();
    }

    @Test
    void evictedTicketDoesNotPreventTheOtherReleases() {
        List<Ticket> tickets = threeTickets();
        fixture.await(
                other().commit(Commit.builder().delete(tickets.get(1).key()).build()));

        fixture.await(releaseTogether(tickets));
        assertThat(queue()).isEmpty();
    }

    @Test
    void busySessionReleasesWithoutAnotherWrite() {
        Ticket ticket = fixture.await(session.enqueue(QUEUE, "x", null));

        fixture.await(CompletableFuture.supplyAsync(
                        () -> {
                            Stream.of("a", "b", "c").forEach(name -> session.get(Key.of(name), Read.ANY));
                            return session.dequeue(ticket);
                        },
                        session.eventLoop())
                .thenCompose(released -> released));
        assertThat(queue()).isEmpty();
    }

    @Test
    void watcherLearnsOfAHandOverWithoutARequest() throws Exception {
        Session other = other();
        Ticket theirs = fixture.await(other.enqueue(QUEUE, "x", null));
        List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        session.watch(QUEUE, Watch.Scope.QUEUE, batches::add);
        fixture.await(session.enqueue(QUEUE, "x", null));
        Recording recording = proxy.startCounting();
        fixture.await(other.dequeue(theirs));
        fixture.eventually(() -> batches.size() == 3, "the hand-over is delivered");
        Counts counts = recording.stop();
        assertThat(counts.requests()).as(counts.toString()).isZero();
        assertThat(counts.notifications()).isEqualTo(1);
    }

    @Test
    void commitInAWatchedSubtreeIsReadInTwoRoundTripsAtMost() throws Exception {
        Session other = other();
        List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        session.watch(Key.of("config"), Watch.Scope.SUBTREE, batches::add);
        fixture.eventually(() -> batches.size() == 1, "the first batch arrives");
        Recording recording = proxy.startCounting();
        fixture.await(other.commit(Commit.builder()
                .create(Key.of("config/a"), null)
                .create(Key.of("config/b"), null)
                .create(Key.of("config/c"), null)
                .build()));
        fixture.eventually(() -> batches.size() == 2, "the commit is delivered");
        // One if all events of the commit are here when the first of them is handled; its reply comes behind the
        // others.
        Counts counts = recording.stop();
        assertThat(counts.roundTrips()).as(counts.toString()).isBetween(1, 2);
        assertThat(counts.writes()).isZero();
        assertThat(batches.get(1).changes()).hasSize(4);
    }

    @Test
    void snapshotTakesOneRoundTripPerLevel() throws Exception {
        create(session, Key.of("config/a"), "1");
        create(session, Key.of("config/b"), "2");
        Counts counts = cost(() -> session.snapshot(Key.of("config")));
        // The removal of the watch follows in the background.
        assertThat(counts.roundTrips()).as(counts.toString()).isBetween(2, 3);
        assertThat(counts.requests()).as(counts.toString()).isEqualTo(5);
    }
}
