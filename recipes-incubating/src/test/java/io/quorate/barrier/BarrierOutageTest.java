package io.quorate.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.ServiceState;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Barriers and latches on a backend that is slow or refuses requests, and their messages, in virtual time. */
final class BarrierOutageTest extends RecipeContract {

    private static final String NAME = "phase";
    private static final Key QUEUE = DistributedBarrier.ROOT.child(NAME);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** The commits and watches of the altered client. */
    private final List<String> requests = new ArrayList<>();

    /** Replaces operations of the altered client, by their names. */
    private final Map<String, Function<Supplier<Object>, Object>> faults = new HashMap<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    // ---- messages

    @Test
    void timeoutNamesThePartiesThatAreLate() {
        CompletableFuture<Arrival> ana = arrive(open("ana"), 2);
        Arrival ben = await(arrive(open("ben"), 2));
        await(ana).leaveAsync(LONG);

        assertTimesOut(
                DistributedBarrier.of(open("cleo"), NAME, 2).enterAsync(SECOND),
                "these parties have not left: ana, ben");
        await(ben.leaveAsync(LONG));
        ana = arrive(open("ana"), 2);
        await(arrive(open("ben"), 2));
        assertTimesOut(await(ana).leaveAsync(SECOND), "these parties have not left: ben");
    }

    @Test
    void timeoutCountsThePartiesAndTheirOldSessions() {
        Quorate old = open("ana", Duration.ofSeconds(10));
        CompletableFuture<Arrival> waiting = arrive(old, 2);
        fixture().pause(session(old), SECOND.multipliedBy(2));

        assertTimesOut(
                DistributedBarrier.of(open("ana"), NAME, 2).enterAsync(SECOND),
                "2 of 2 parties are there, but 1 of them may be old sessions of restarted ones");

        assertThat(waiting).isNotDone();
    }

    @Test
    void brokenRoundNamesThePartiesThatAreGone() {
        CompletableFuture<Arrival> ana = arrive(open("ana"), 2);
        await(arrive(open("ben"), 2)).close();

        assertThatThrownBy(() -> await(await(ana).leaveAsync(LONG)))
                .isInstanceOf(RoundBrokenException.class)
                .hasMessageMatching(".*these parties are gone: ben(;.*)?");
    }

    // ---- unknown outcomes

    @Test
    void asynchronousCallsEndWhileTheBackendIsDown() {
        Quorate ana = open("ana", Duration.ofSeconds(30));
        CompletableFuture<Arrival> entering = arrive(ana, 2);
        await(arrive(open("ben"), 2));
        Arrival arrival = await(entering);
        Session session = session(ana);
        fixture().cut(session);

        List<CompletableFuture<?>> calls = List.of(
                arrival.leaveAsync(SECOND),
                DistributedBarrier.of(ana, "other", 2).enterAsync(SECOND));
        ((ModelFixture) fixture()).time().advance(Duration.ofSeconds(12));

        for (CompletableFuture<?> call : calls) {
            assertThat(call).isDone();
            assertThatThrownBy(() -> await(call)).isInstanceOf(OutcomeUnknownException.class);
        }
        fixture().restore(session);
    }

    @Test
    void partyThatIsClosedWhileLeavingKnowsNoOutcome() {
        CompletableFuture<Arrival> ana = arrive(open("ana"), 2);
        Arrival ben = await(arrive(open("ben"), 2));
        await(ana).leaveAsync(LONG);

        CompletableFuture<Void> leaving = ben.leaveAsync(LONG);
        ben.close();

        assertThatThrownBy(() -> await(leaving)).isInstanceOf(OutcomeUnknownException.class);
    }

    // ---- requests

    @Test
    void partiesEnterBeforeTheyWatchTheWholeQueue() {
        faults.put("watch(SUBTREE)", BarrierOutageTest::overloaded);
        Quorate client = altered();
        List<CompletableFuture<Arrival>> entering = new ArrayList<>(List.of(arrive(client, 3), arrive(client, 3)));
        assertThat(requests).containsOnly("watch(ENTRY)");

        entering.add(arrive(client, 3));

        entering.forEach(this::await);
        assertThat(requests).containsOnlyOnce("commit");
    }

    /** The first state of the watch is then empty, and the embedded backend gives it revision 0. */
    @Test
    void partyNoticesARemovalBeforeItsWatchBegins() {
        List<WatchListener> listeners = new ArrayList<>();
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (method.equals("watch") && Watch.Scope.SUBTREE.equals(arguments.get(1))) {
                listeners.add((WatchListener) Objects.requireNonNull(arguments.get(2)));
                return ((Session) target).watch(QUEUE, Watch.Scope.SUBTREE, batch -> {});
            }
            return call.get();
        });
        Quorate client = open(backend, options("ana"));
        List<CompletableFuture<Arrival>> entering = List.of(arrive(client, 2), arrive(client, 2));
        List<Arrival> working = entering.stream().map(this::await).toList();

        fixture().deleteRaw(QUEUE);
        listeners.forEach(listener -> listener.onBatch(new WatchBatch(0, true, false, List.of())));

        eventually(() -> working.stream().allMatch(Arrival::isBroken), "the round is broken");
    }

    @Test
    void partyKeepsOneWatchWhileItWorksAndNoneAfterwards() {
        Quorate client = open("ana");
        ServiceState idle = fixture().audit();
        CompletableFuture<Arrival> waiting = arrive(client, 2);
        waiting.cancel(false);
        eventually(() -> fixture().audit().equals(idle), "the party that gave up keeps nothing");

        List<CompletableFuture<Arrival>> entering = List.of(arrive(client, 2), arrive(client, 2));
        assertThat(recipeWatches()).isEqualTo(2);
        entering.stream().map(each -> await(each).leaveAsync(LONG)).toList().forEach(this::await);

        eventually(() -> fixture().audit().equals(idle), "the parties that left keep nothing");
    }

    // ---- timeouts

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void zeroTimeoutEndsAsSoonAsThePartyKnowsTheOthers(int ahead) {
        Quorate client = open("ana");
        for (int i = 0; i < ahead; i++) {
            arrive(client, 2);
        }

        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(client, NAME, 2).enterAsync(Duration.ZERO);
        time().advance(SECOND);

        assertThat(entering).isCompletedExceptionally();
    }

    @Test
    void timeoutOfEnteringDoesNotLimitTheWork() {
        Quorate client = open("ana");
        CompletableFuture<Arrival> first =
                DistributedBarrier.of(client, NAME, 2).enterAsync(SECOND);
        Arrival second = await(DistributedBarrier.of(client, NAME, 2).enterAsync(SECOND));
        time().advance(SECOND.multipliedBy(2));

        CompletableFuture<Void> leaving = await(first).leaveAsync(LONG);
        time().advance(SECOND);

        await(second.leaveAsync(LONG));
        await(leaving);
    }

    @Test
    void partyWithoutATicketTimesOutWithTheReason() {
        faults.put("enqueueAll", call -> CompletableFuture.failedFuture(busy()));

        assertTimesOut(DistributedBarrier.of(altered(), NAME, 1).enterAsync(SECOND), "the backend is busy");
    }

    @Test
    void partyWhoseTicketIsGoneAtItsTimeoutGivesUp() {
        Quorate client = open("ana", Duration.ofSeconds(10));
        Session session = session(client);
        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(client, NAME, 2).enterAsync(SECOND);
        time().advance(SECOND.dividedBy(2));
        fixture().cut(session);
        time().advance(SECOND);

        fixture().deleteRaw(QUEUE);
        fixture().restore(session);

        assertTimesOut(entering, "not all parties are there");
    }

    // ---- faults

    @Test
    void refusedCommitsAreRepeatedWithPauses() {
        faults.put("commit", call -> CompletableFuture.failedFuture(busy()));
        CompletableFuture<Arrival> entering = arrive(altered(), 1);
        time().advance(SECOND);
        assertThat(requests).hasSizeBetween(3, 12);

        faults.clear();

        await(await(entering).leaveAsync(LONG));
    }

    @Test
    void roundDoesNotOpenWithAPartyThatHasJustGivenUp() {
        CompletableFuture<Arrival> ana = arrive(open("ana"), 2);
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        faults.put("commit", call -> sent.thenCompose(now -> (CompletableFuture<?>) call.get()));
        CompletableFuture<Arrival> ben = arrive(altered(), 2);

        ana.cancel(false);
        time().advance(SECOND);
        sent.complete(true);
        time().advance(SECOND);

        assertThat(ben).isNotDone();
        await(arrive(open("cleo"), 2));
        await(ben);
    }

    @Test
    void ticketThatTheBackendRejectsFailsTheParty() {
        faults.put("enqueueAll", call -> {
            throw new TooLargeException("entries", 1, 2);
        });

        assertThatThrownBy(() -> await(DistributedBarrier.of(altered(), NAME, 1).enterAsync(LONG)))
                .isInstanceOf(TooLargeException.class);
    }

    @Test
    void partyThatWaitsForAnotherWritesItsTicketOnce() {
        CompletableFuture<Arrival> first = arrive(altered(), 2);
        await(arrive(open("ben"), 2));

        await(first).leaveAsync(LONG);
        time().advance(SECOND);

        assertThat(requests).containsOnlyOnce("commit");
    }

    // ---- giving up

    @Test
    void cancelledLeaveBreaksTheRound() {
        CompletableFuture<Arrival> ana = arrive(open("ana"), 2);
        Arrival ben = await(arrive(open("ben"), 2));

        await(ana).leaveAsync(LONG).cancel(false);

        time().advance(SECOND);
        assertThat(ben.isBroken()).isTrue();
    }

    @Test
    void blockingCallThatEndsWithoutAnAnswerGivesUp() {
        Quorate client = altered();
        faults.put("commit", call -> new CompletableFuture<>());
        assertThatThrownBy(() -> DistributedBarrier.of(client, NAME, 1).enter(SECOND))
                .isInstanceOf(OutcomeUnknownException.class);
        faults.clear();
        Arrival arrival = await(arrive(client, 1));

        faults.put("commit", call -> new CompletableFuture<>());
        assertThatThrownBy(() -> arrival.leave(SECOND)).isInstanceOf(OutcomeUnknownException.class);

        await(arrive(open("ben"), 1));
    }

    @Test
    void closedClientIsTheReasonOfEachFailure() {
        Quorate client = open("ana");
        Arrival working = await(arrive(client, 1));
        CompletableFuture<Arrival> waiting = arrive(client, 1);

        await(client.closeAsync());

        assertThatThrownBy(() -> await(waiting)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(working.leaveAsync(LONG))).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> DistributedBarrier.of(client, NAME, 1)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> DistributedCountDownLatch.of(client, NAME, 1))
                .isInstanceOf(SessionClosedException.class);
    }

    // ---- latches

    @Test
    void latchOfTheLargestSizeIsResetByOneCommit() {
        DistributedCountDownLatch latch =
                DistributedCountDownLatch.of(altered(), NAME, DistributedCountDownLatch.MAX_PARTS);
        ServiceState idle = fixture().audit();
        CompletableFuture<Void> open = latch.awaitAsync();
        for (int part = 0; part < DistributedCountDownLatch.MAX_PARTS; part++) {
            await(latch.countDownAsync("part-" + part));
        }
        await(open);
        eventually(() -> fixture().audit().equals(idle), "the waiter has stopped watching");
        faults.put("commit", call -> {
            faults.put("commit", later -> CompletableFuture.failedFuture(busy()));
            return call.get();
        });

        await(latch.resetAsync());

        assertThat(await(latch.countedPartsAsync())).isEmpty();
        assertThat(latch.name()).isEqualTo(NAME);
        assertThat(latch).hasToString("latch 'phase'");
    }

    @Test
    void resetSucceedsWhileAnotherClientResets() {
        DistributedCountDownLatch other = DistributedCountDownLatch.of(open("other"), NAME, 1);
        await(other.countDownAsync("part"));
        faults.put("commit", call -> other.resetAsync().thenCompose(done -> (CompletableFuture<?>) call.get()));

        await(DistributedCountDownLatch.of(altered(), NAME, 1).resetAsync());

        assertThat(await(other.getCountAsync())).isOne();
    }

    @Test
    void resetAlsoRemovesAPartThatIsCountedMeanwhile() {
        DistributedCountDownLatch other = DistributedCountDownLatch.of(open("other"), NAME, 2);
        await(other.countDownAsync("first"));
        faults.put("commit", call -> {
            faults.clear();
            return other.countDownAsync("late").thenCompose(done -> (CompletableFuture<?>) call.get());
        });

        await(DistributedCountDownLatch.of(altered(), NAME, 2).resetAsync());

        assertThat(await(other.countedPartsAsync())).isEmpty();
    }

    // ---- short forms

    /** Opens the client whose requests the fields of this test record and alter. */
    private Quorate altered() {
        Backend backend = AlteredBackend.of(fixture().backend(), (operation, call) -> {
            if (operation.equals("commit") || operation.startsWith("watch(")) {
                requests.add(operation);
            }
            return faults.getOrDefault(operation, Supplier::get).apply(call);
        });
        return open(backend, options("altered"));
    }

    private static Object overloaded(Supplier<Object> unusedCall) {
        throw busy();
    }

    private static BackendUnavailableException busy() {
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.OVERLOADED, "the backend is busy", null);
    }

    /** Begins to enter, and gives all parties the time to react. */
    private CompletableFuture<Arrival> arrive(Quorate client, int parties) {
        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(client, NAME, parties).enterAsync(LONG);
        time().advance(Duration.ofMillis(200));
        return entering;
    }

    private void assertTimesOut(CompletableFuture<?> stage, String reason) {
        assertThatThrownBy(() -> await(stage))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining(reason);
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }
}
