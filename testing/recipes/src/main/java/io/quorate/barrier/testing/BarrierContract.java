package io.quorate.barrier.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.RoundBrokenException;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of barriers, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time, where no thread could let time pass meanwhile.
 */
public abstract class BarrierContract extends RecipeContract {

    private static final String NAME = "nightly/phase";
    private static final Key QUEUE = Key.of("/barriers/nightly~/phase");

    /** Longer than any test takes. */
    private static final Duration LONG = Duration.ofMinutes(5);

    private static final Duration SHORT = Duration.ofMillis(100);

    private final Map<String, Quorate> byOwner = new HashMap<>();

    // ---- entering

    @Test
    void partiesEnterAndLeaveTogether() {
        List<Quorate> clients = List.of(open("ana"), open("ben"), open("cleo"));
        for (int round = 0; round < 3; round++) {
            List<CompletableFuture<Arrival>> entering = new ArrayList<>();
            clients.forEach(client ->
                    entering.add(DistributedBarrier.of(client, NAME, 3).enterAsync(LONG)));
            List<Arrival> arrivals = entering.stream().map(this::await).toList();
            List<CompletableFuture<Void>> leaving = new ArrayList<>();
            for (Arrival arrival : arrivals) {
                assertThat(leaving).allSatisfy(each -> assertThat(each).isNotDone());
                leaving.add(arrival.leaveAsync(LONG));
            }
            leaving.forEach(this::await);
            assertThat(arrivals).noneMatch(Arrival::isBroken);
        }
    }

    @Test
    void allPartiesEnterOrNone() {
        CompletableFuture<Arrival> ana = barrier("ana").enterAsync(SHORT);
        CompletableFuture<Arrival> ben = barrier("ben").enterAsync(SHORT);
        assertThatThrownBy(() -> await(ana)).isInstanceOf(TimeoutExceededException.class);
        assertThatThrownBy(() -> await(ben)).isInstanceOf(TimeoutExceededException.class);

        CompletableFuture<Arrival> cleo = barrier("cleo").enterAsync(SHORT);

        assertThatThrownBy(() -> await(cleo)).isInstanceOf(TimeoutExceededException.class);
    }

    /** Of parties that come while others give up, all enter or none. */
    @Test
    void partiesThatGiveUpTakeNoOthersWithThem() {
        List<Quorate> clients = List.of(open("ana"), open("ben"), open("cleo"));
        for (int millis = 1; millis < 9; millis++) {
            List<CompletableFuture<Arrival>> entering = new ArrayList<>();
            for (Quorate client : clients) {
                entering.add(DistributedBarrier.of(client, NAME, 3).enterAsync(Duration.ofMillis(millis)));
            }
            List<Arrival> entered = new ArrayList<>();
            for (CompletableFuture<Arrival> each : entering) {
                try {
                    entered.add(await(each));
                } catch (TimeoutExceededException e) {
                    // The others must not enter either.
                }
            }
            assertThat(entered.size()).isIn(0, 3);
            entered.forEach(Arrival::close);
        }
    }

    @Test
    void noPartyEntersEarly() {
        fixture().require(FaultKind.CUT);
        Watcher<SortedMap<Key, Entry>> queue = watch();
        Quorate client = open("ana");
        CompletableFuture<Arrival> ana = DistributedBarrier.of(client, NAME, 3).enterAsync(LONG);
        awaitParties(queue, 1);
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() != SessionState.SUSPENDED, "the connection is back");
        CompletableFuture<Arrival> ben = barrier("ben").enterAsync(LONG);
        awaitParties(queue, 2);

        assertThat(ana).isNotDone();
        assertThat(ben).isNotDone();
        CompletableFuture<Arrival> cleo = barrier("cleo").enterAsync(LONG);
        for (CompletableFuture<Arrival> each : List.of(ana, ben, cleo)) {
            await(each);
        }
    }

    @Test
    void surplusPartyWaitsForNextRound() {
        Watcher<SortedMap<Key, Entry>> queue = watch();
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();
        for (String owner : List.of("ana", "ben", "cleo", "dan")) {
            entering.add(barrier(owner).enterAsync(LONG));
            awaitParties(queue, entering.size());
        }
        List<Arrival> first = entering.subList(0, 3).stream().map(this::await).toList();
        entering.add(barrier("eve").enterAsync(LONG));
        entering.add(barrier("finn").enterAsync(LONG));
        awaitParties(queue, 6);
        List<CompletableFuture<Arrival>> next = entering.subList(3, 6);
        assertThat(next).allSatisfy(each -> assertThat(each).isNotDone());

        List<CompletableFuture<Void>> leaving =
                first.stream().map(arrival -> arrival.leaveAsync(LONG)).toList();
        leaving.forEach(this::await);

        next.forEach(this::await);
    }

    @Test
    void partyWithAnotherNumberIsRefused() {
        Watcher<SortedMap<Key, Entry>> queue = watch();
        CompletableFuture<Arrival> ana = barrier("ana").enterAsync(LONG);
        awaitParties(queue, 1);
        CompletableFuture<Arrival> two =
                DistributedBarrier.of(open("ben"), NAME, 2).enterAsync(LONG);

        assertThatThrownBy(() -> await(two))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("3 parties for ana, but 2 for this client");

        awaitParties(queue, 1);
        List<CompletableFuture<Arrival>> others =
                List.of(barrier("ben").enterAsync(LONG), barrier("cleo").enterAsync(LONG));
        others.forEach(this::await);
        await(ana);
    }

    @Test
    void badInputIsRefusedBeforeAnythingIsSent() {
        Quorate client = open("ana");
        assertThatThrownBy(() -> DistributedBarrier.of(client, NAME, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> DistributedBarrier.of(client, NAME, DistributedBarrier.MAX_PARTIES + 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 to 100");
        await(DistributedBarrier.of(client, NAME, 1).enterAsync(Duration.ofSeconds(Long.MAX_VALUE)));
    }

    /**
     * The commit that opens this round is the largest one. The same one closes it, so that the parties need not leave.
     */
    @Tag("real-time")
    @Test
    void hundredPartiesEnter() {
        assumeRealTime();
        List<Quorate> clients = List.of(open("ana"), open("ben"));
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();
        for (int i = 0; i < DistributedBarrier.MAX_PARTIES; i++) {
            DistributedBarrier barrier =
                    DistributedBarrier.of(clients.get(i % 2), NAME, DistributedBarrier.MAX_PARTIES);
            entering.add(barrier.enterAsync(LONG));
        }

        entering.forEach(this::await);
    }

    // ---- leaving

    @Test
    void leaveRespectsTimeout() {
        List<Arrival> arrivals = enterAll();
        CompletableFuture<Void> patient = arrivals.get(0).leaveAsync(LONG);
        CompletableFuture<Void> impatient = arrivals.get(1).leaveAsync(SHORT);

        assertThatThrownBy(() -> await(impatient)).isInstanceOf(TimeoutExceededException.class);

        assertThatThrownBy(() -> await(patient)).isInstanceOf(RoundBrokenException.class);
        eventually(arrivals.get(2)::isBroken, "the party that never leaves is notified, too");
        enterAll();
    }

    @Test
    void closeWithoutLeaveBreaksTheRoundForAll() {
        List<Arrival> arrivals = enterAll();
        List<String> notified = new CopyOnWriteArrayList<>();
        arrivals.get(0).onBroken(() -> {
            throw new AssertionError("a user's listener fails");
        });
        arrivals.get(0).onBroken(() -> notified.add("first"));
        arrivals.get(0).onBroken(() -> notified.add("closed")).close();
        CompletableFuture<Void> leaving = arrivals.get(1).leaveAsync(LONG);

        arrivals.get(2).close();

        assertThatThrownBy(() -> await(leaving)).isInstanceOf(RoundBrokenException.class);
        eventually(() -> !notified.isEmpty(), "the listener is notified");
        arrivals.get(0).onBroken(() -> notified.add("late"));
        eventually(() -> notified.size() == 2, "the late listener is notified");
        assertThat(notified).containsExactly("first", "late");
        assertThatThrownBy(() -> await(arrivals.get(0).leaveAsync(LONG))).isInstanceOf(RoundBrokenException.class);
        assertThat(arrivals.get(0).lastFailure()).containsInstanceOf(RoundBrokenException.class);
        assertThatThrownBy(() -> await(arrivals.get(2).leaveAsync(LONG))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closeAfterLeaveBreaksNothing() {
        List<Arrival> arrivals = enterAll();
        arrivals.stream().map(arrival -> arrival.leaveAsync(LONG)).toList().forEach(this::await);

        arrivals.forEach(arrival -> await(arrival.closeAsync()));

        assertThat(arrivals).noneMatch(Arrival::isBroken).allMatch(arrival -> arrival.state() == RecipeState.CLOSED);
    }

    @Test
    void lastPartyEntersAndLeavesWithZeroTimeout() throws InterruptedException {
        Watcher<SortedMap<Key, Entry>> queue = watch();
        CompletableFuture<Arrival> ana =
                DistributedBarrier.of(open("ana"), NAME, 2).enterAsync(LONG);
        awaitParties(queue, 1);
        Quorate ben = open("ben");

        Arrival last = DistributedBarrier.of(ben, NAME, 2).enter(Duration.ZERO);
        CompletableFuture<Void> leaving = await(ana).leaveAsync(LONG);
        eventually(
                () -> queue.current().values().stream()
                        .anyMatch(entry -> !entry.key().equals(QUEUE) && entry.modRevision() > entry.createRevision()),
                "the first party has ended its work");
        await(session(ben).snapshot(QUEUE));
        last.leave(Duration.ZERO);

        await(leaving);
    }

    @Test
    void zeroTimeoutWaitsForTheBackendButNotForOthers() {
        Watcher<SortedMap<Key, Entry>> queue = watch();
        Quorate client = open("ana");

        assertThatThrownBy(() -> await(DistributedBarrier.of(client, NAME, 2).enterAsync(Duration.ZERO)))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("parties are there");
        await(await(DistributedBarrier.of(client, NAME, 1).enterAsync(Duration.ZERO))
                .leaveAsync(Duration.ZERO));

        awaitParties(queue, 0);
    }

    // ---- faults

    @Test
    void expiredPartyBreaksTheRound() {
        fixture().require(FaultKind.EXPIRE);
        List<Arrival> arrivals = enterAll();
        CompletableFuture<Void> leaving = arrivals.get(0).leaveAsync(LONG);

        fixture().expire(session(clients().get(clients().size() - 1)));

        assertThatThrownBy(() -> await(leaving)).isInstanceOf(RoundBrokenException.class);
        eventually(() -> arrivals.stream().allMatch(Arrival::isBroken), "all parties are notified");
        enterAll();
    }

    @Test
    void waitingPartyWhoseSessionExpiresLinesUpAgain() {
        fixture().require(FaultKind.EXPIRE);
        Watcher<SortedMap<Key, Entry>> queue = watch();
        Quorate client = open("ana");
        CompletableFuture<Arrival> ana = DistributedBarrier.of(client, NAME, 3).enterAsync(LONG);
        awaitParties(queue, 1);
        Key before = queue.current().lastKey();

        fixture().expire(session(client));
        eventually(() -> parties(queue) == 1 && !queue.current().containsKey(before), "it waits again");

        List<CompletableFuture<Arrival>> others =
                List.of(barrier("ben").enterAsync(LONG), barrier("cleo").enterAsync(LONG));
        others.forEach(this::await);
        await(ana);
    }

    @Test
    void refusedPartyLinesUpOnTheNextSession() {
        fixture().require(FaultKind.EXPIRE);
        AtomicInteger requests = new AtomicInteger();
        Backend backend = AlteredBackend.of(
                fixture().newBackend(),
                (operation, call) -> operation.equals("enqueueAll") && requests.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new BackendUnavailableException("the backend is busy", null))
                        : call.get());
        Quorate client = open(backend, options("ana"));
        CompletableFuture<Arrival> ana = DistributedBarrier.of(client, NAME, 1).enterAsync(LONG);
        eventually(() -> requests.get() == 1, "the backend has refused a ticket");

        fixture().expire(session(client));

        await(ana);
    }

    @Test
    void deletedPartiesLineUpAgainOrBreakTheRound() {
        fixture().require(FaultKind.DELETE_RAW);
        Watcher<SortedMap<Key, Entry>> queue = watch();
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();
        for (String owner : List.of("ana", "ben")) {
            entering.add(barrier(owner).enterAsync(LONG));
            awaitParties(queue, entering.size());
        }
        deleteAll();
        entering.add(barrier("cleo").enterAsync(LONG));
        List<Arrival> working = entering.stream().map(this::await).toList();

        deleteAll();
        eventually(() -> working.stream().allMatch(Arrival::isBroken), "the round is broken");

        List<Arrival> arrivals = enterAll();
        CompletableFuture<Void> leaving = arrivals.get(0).leaveAsync(LONG);
        deleteAll();
        assertThatThrownBy(() -> await(leaving)).isInstanceOf(RoundBrokenException.class);
        enterAll();
    }

    private void deleteAll() {
        try {
            fixture().deleteRaw(QUEUE);
        } catch (IllegalStateException e) {
            // A tool that deletes one by one finds the queue in use again; every entry of before is gone by then.
        }
    }

    @Test
    void lostRepliesChangeNothing() {
        fixture().require(FaultKind.LOSE_REPLY);
        Watcher<SortedMap<Key, Entry>> queue = watch();
        List<Quorate> clients = List.of(open("ana"), open("ben"));
        CompletableFuture<Arrival> ana =
                DistributedBarrier.of(clients.get(0), NAME, 2).enterAsync(LONG);
        awaitParties(queue, 1);
        fixture().loseNextReply(session(clients.get(1)));
        Arrival ben = await(DistributedBarrier.of(clients.get(1), NAME, 2).enterAsync(LONG));
        fixture().loseNextReply(session(clients.get(0)));
        CompletableFuture<Void> leaving = await(ana).leaveAsync(LONG);
        fixture().loseNextReply(session(clients.get(1)));

        await(ben.leaveAsync(LONG));

        await(leaving);
    }

    @Tag("real-time")
    @Test
    void enteringEndsInTimeWhileTheServiceIsDown() {
        fixture().require(FaultKind.STOP_SERVICE);
        assumeRealTime();
        DistributedBarrier connected = barrier("ana");
        fixture().stopService();
        DistributedBarrier neverConnected = DistributedBarrier.of(openLazily("ben"), NAME, 3);

        for (DistributedBarrier barrier : List.of(connected, neverConnected)) {
            assertThatThrownBy(() -> barrier.enter(SHORT))
                    .isInstanceOfAny(TimeoutExceededException.class, OutcomeUnknownException.class)
                    .hasMessageContaining("100 ms");
        }

        fixture().startService();
    }

    // ---- giving up

    /** Without that, the party would keep its place for ever, and no further round could begin. */
    @Tag("real-time")
    @Test
    void partyThatIsInterruptedBeforeItLeavesBreaksTheRound() {
        assumeRealTime();
        Watcher<SortedMap<Key, Entry>> queue = watch();
        DistributedBarrier barrier = DistributedBarrier.of(open("ana"), NAME, 1);

        assertThatThrownBy(() -> barrier.run(LONG, Thread.currentThread()::interrupt))
                .isInstanceOf(InterruptedException.class);

        awaitParties(queue, 0);
    }

    /** A client that cancels the request for a ticket too late gets the ticket. */
    @Test
    void partyThatGivesUpWhileItsTicketArrivesLeavesNothing() {
        Backend backend = AlteredBackend.of(
                fixture().newBackend(),
                (operation, call) -> operation.equals("enqueueAll")
                        ? new TooLateToCancel((CompletableFuture<?>) call.get())
                        : call.get());
        Watcher<SortedMap<Key, Entry>> queue = watch();
        Quorate client = open(backend, options("ana"));
        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(client, NAME, 2).enterAsync(LONG);
        awaitParties(queue, 1);

        entering.cancel(false);

        awaitParties(queue, 0);
    }

    /** The result of an operation that arrives at the moment in which its caller cancels it. */
    private static final class TooLateToCancel extends CompletableFuture<Object> {

        private final CompletableFuture<?> result;

        TooLateToCancel(CompletableFuture<?> result) {
            this.result = result;
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            result.thenAccept(this::complete);
            return false;
        }
    }

    // ---- short forms

    private DistributedBarrier barrier(String owner) {
        return DistributedBarrier.of(byOwner.computeIfAbsent(owner, this::open), NAME, 3);
    }

    /** Lets three clients enter, the same ones each time. */
    private List<Arrival> enterAll() {
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();
        for (String owner : List.of("ana", "ben", "cleo")) {
            entering.add(barrier(owner).enterAsync(LONG));
        }
        return entering.stream().map(this::await).toList();
    }

    private Watcher<SortedMap<Key, Entry>> watch() {
        return open("watcher").watch(QUEUE);
    }

    private void awaitParties(Watcher<SortedMap<Key, Entry>> queue, int count) {
        eventually(() -> parties(queue) == count, count + " parties are there");
    }

    private static long parties(Watcher<SortedMap<Key, Entry>> queue) {
        try {
            return queue.current().keySet().stream()
                    .filter(key -> !key.equals(QUEUE))
                    .count();
        } catch (BackendUnavailableException e) {
            return 0;
        }
    }
}
