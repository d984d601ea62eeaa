package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.SteppedEnsemble;
import io.quorate.embedded.internal.session.SteppedEventLoops;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Member 1 asks for changes of the members in virtual time. Member 3 leads. */
final class ChangeRequestsTest {

    private static final MemberChange OBSERVE = new MemberChange(MemberChange.Kind.OBSERVE, 4, "", "");

    private final SteppedEnsemble ensemble = new SteppedEnsemble(3).start();
    private final Member member = ensemble.member(1);
    private final SteppedEventLoops eventLoops = new SteppedEventLoops(() -> 0, () -> {}, () -> {});
    private final ChangeRequests requests = new ChangeRequests();
    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final Logger log = new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    private final List<MemberList> recorded = new ArrayList<>();
    private CompletableFuture<Boolean> audit = CompletableFuture.completedFuture(true);

    private CompletableFuture<Void> ask(MemberChange change) {
        return requests.add(
                ChangeRequests.Request.of(log, "test", change).recordedBy((done, before) -> {
                    recorded.add(before);
                    return audit;
                }),
                eventLoops.open("change"));
    }

    private void rounds(int count) {
        for (int i = 0; i < count * MemberHost.TICKS_PER_ELECTION; i++) {
            requests.update(member);
            ensemble.tick();
            eventLoops.runNext();
        }
    }

    private static void assertFailed(CompletableFuture<Void> change, String reason) {
        assertThatThrownBy(() -> change.getNow(null)).hasMessageContaining(reason);
    }

    @Test
    void requestOutlivesTheLeaderAndIsRecordedOnce() {
        CompletableFuture<Void> change = ask(OBSERVE);
        requests.update(member);
        ensemble.stop(3);
        rounds(5);
        CompletableFuture<Void> repeated = ask(OBSERVE);
        rounds(1);

        assertThat(change).isCompleted();
        assertThat(repeated).isCompleted();
        assertThat(recorded).singleElement().hasToString("[1, 2, 3]");
        assertThat(events).noneMatch(event -> event.getLevel() == Level.WARN);
    }

    @Test
    void additionDoesNotUndoALaterRemoval() {
        CompletableFuture<Void> change = ask(new MemberChange(MemberChange.Kind.ADD, 4, "", ""));
        rounds(1);
        assertThat(change).as("the member does not vote yet").isNotDone();

        ensemble.change(2, MemberChange.Kind.BAN, 4);
        rounds(2);

        assertFailed(change, "was removed");
        assertThat(member.members().banned()).containsExactly(4);
    }

    @Test
    void refusedOrCancelledRequestIsNotSentLater() {
        ensemble.change(2, MemberChange.Kind.ADD, 5);
        CompletableFuture<Void> refused = ask(OBSERVE);
        rounds(1);
        assertFailed(refused, "still joining");

        ask(OBSERVE).cancel(false);
        ensemble.change(2, MemberChange.Kind.REMOVE, 5);
        rounds(2);

        assertThat(member.members()).hasToString("[1, 2, 3]");
        assertThat(recorded).isEmpty();
    }

    @Test
    void requestIsCheckedAgainAfterAnotherChange() {
        CompletableFuture<MemberChange> firstCheck = new CompletableFuture<>();
        ChangeRequests.Preparation check = present -> present.members().containsKey(5)
                ? CompletableFuture.failedFuture(new IllegalStateException("the address of member 5"))
                : firstCheck;
        CompletableFuture<Void> change =
                requests.add(new ChangeRequests.Request(log, "test", check), eventLoops.open("change"));
        rounds(1);

        ensemble.change(2, MemberChange.Kind.OBSERVE, 5);
        rounds(1);
        firstCheck.complete(OBSERVE);
        rounds(2);

        assertFailed(change, "the address of member 5");
        assertThat(member.members().members()).doesNotContainKey(4);
    }

    @Test
    void requestsOfARemovedMemberFailAndDoNotRunLater() {
        CompletableFuture<MemberChange> check = new CompletableFuture<>();
        CompletableFuture<Void> earlier =
                requests.add(new ChangeRequests.Request(log, "test", present -> check), eventLoops.open("change"));
        rounds(1);
        ensemble.change(2, MemberChange.Kind.BAN, 1);
        rounds(3);
        assertFailed(earlier, "an operator has removed member 1");
        CompletableFuture<Void> later = ask(OBSERVE);
        rounds(6);
        assertFailed(later, "an operator has removed member 1");

        check.complete(OBSERVE);
        ensemble.change(2, MemberChange.Kind.ADD, 1);
        rounds(10);
        assertThat(member.members()).hasToString("[1, 2, 3]");

        CompletableFuture<Void> afterItsReturn = ask(OBSERVE);
        rounds(1);
        assertThat(afterItsReturn).isCompleted();
    }

    @Test
    void requestWaitsForItsCheckAndFailsWithIt() {
        CompletableFuture<MemberChange> check = new CompletableFuture<>();
        CompletableFuture<Void> change =
                requests.add(new ChangeRequests.Request(log, "test", present -> check), eventLoops.open("change"));
        rounds(1);

        check.completeExceptionally(new IllegalStateException("wrong address"));
        rounds(1);

        assertThatThrownBy(() -> change.getNow(null)).cause().hasMessage("wrong address");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeWithoutAnAuditRecordEndsWithAWarning(boolean fails) {
        audit = new CompletableFuture<>();
        CompletableFuture<Void> change = ask(OBSERVE);
        rounds(19);
        assertThat(change).isNotDone();

        if (fails) {
            audit.completeExceptionally(new IllegalStateException("full"));
        }
        rounds(2);

        assertThat(change).isCompleted();
        assertThat(events).filteredOn(event -> event.getLevel() == Level.WARN).hasSize(1);
    }

    @Test
    void haltFailsPresentAndLaterRequests() {
        CompletableFuture<Void> change = ask(OBSERVE);
        member.halt("test");
        rounds(1);

        assertFailed(change, "has halted");
        assertFailed(ask(OBSERVE), "has halted");
    }
}
