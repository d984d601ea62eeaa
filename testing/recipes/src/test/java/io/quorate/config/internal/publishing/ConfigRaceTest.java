package io.quorate.config.internal.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigModel;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.ConfigWatcher.Rejection;
import io.quorate.config.DefaultValue;
import io.quorate.config.Rollout;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One request of a publisher or a watcher is late, and an operator changes the configuration meanwhile. */
@SuppressWarnings("NullAway.Init")
final class ConfigRaceTest extends ConfigModel {

    private static final Key ROOT = Key.of("/config/shop");
    private static final String REVISIONS = "/config-revisions/shop/";
    private static final Rollout PLAN = Rollout.inStages("1").bake(Duration.ofSeconds(5));

    record Limit(@DefaultValue("1") int max) {}

    /** Holds a request until {@code gate} completes, and fails it if that fails. */
    private record Delay(String method, String argument, CompletableFuture<Boolean> gate) {}

    private final Queue<Delay> delays = new ArrayDeque<>();
    private final List<Integer> seen = new ArrayList<>();
    private ConfigPublisher operator;
    private Quorate slowClient;
    private ConfigPublisher slow;
    private boolean watchesAreSilent;

    @BeforeEach
    void openClients() {
        operator = open("operator").configPublisher(NAME);
        slowClient = open(
                AlteredBackend.intercepting(
                        model.newBackend(), (target, method, arguments, call) -> intercept(method, arguments, call)),
                options("slow"));
        slow = slowClient.configPublisher(NAME);
        publish(max(10));
    }

    @AfterEach
    void eachDelayHasMetItsRequest() {
        assertThat(delays).isEmpty();
    }

    @Test
    void latePromotionCannotPublishAWithdrawnRollout() {
        watch(open("a"));
        var rollout = operator.rollOutAsync(max(20), PLAN);
        pass(1);
        var commit = delay("commit", ConfigTree.HEAD);
        var promotion = slow.publishAsync(ConfigUpdate.promote(2));
        pass(1);

        rollout.cancel(false);
        resume(commit);

        assertThatThrownBy(() -> await(promotion)).hasMessageContaining("is not the running canary");
        assertThat(seen).containsExactly(10, 20, 10);
    }

    @Test
    void lateWithdrawalCannotUndoAPromotion() {
        watch(open("a"));
        publish(max(20).asCanaryForPercent(1));
        var commit = delay("commit", ConfigTree.HEAD);
        var withdrawal = slow.withdrawCanaryAsync();

        publish(ConfigUpdate.promote(2));
        resume(commit);

        assertThat(await(withdrawal)).isFalse();
        assertThat(seen).containsExactly(10, 20);
    }

    @Test
    void rolloutDoesNotPromoteACanaryThatAnOperatorTookOver() {
        watch(open("a"));
        var rollout = slow.rollOutAsync(max(20), PLAN);
        pass(1);
        var commit = delay("commit", ConfigTree.HEAD);
        pass(5);

        publish(ConfigUpdate.promote(2).asCanaryFor(List.of("a")));
        resume(commit);
        pass(30);

        assertThatThrownBy(() -> await(rollout)).hasMessageEndingWith("withdrawn: an operator has ended it");
        assertThat(await(operator.statusAsync()))
                .hasToString("0 of 1 instances accepted revision 1; a accepted canary 2");
    }

    @Test
    void unconfirmedLastStepIsNotReportedAsWithdrawn() {
        watch(open("a"));
        var rollout = slow.rollOutAsync(max(20), PLAN);
        pass(1);

        delay("commit", ConfigTree.HEAD).completeExceptionally(new OutcomeUnknownException("no reply", null));

        assertThatThrownBy(() -> await(rollout)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void unconfirmedCandidateHasCertainlyPublishedNothing() {
        watch(open("a"));

        delay("commit", ConfigTree.CANDIDATE).completeExceptionally(new OutcomeUnknownException("no reply", null));

        assertThatThrownBy(() -> slow.publish(max(20)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("nothing was published");
    }

    @Test
    void timeoutAfterAConflictHasCertainlyPublishedNothing() {
        var commit = delay("commit", ConfigTree.HEAD);
        var secondAttempt = delay("snapshot", NAME);
        model.time()
                .after(
                        Duration.ofSeconds(1),
                        () -> operator.publishAsync(max(30)).thenRun(() -> commit.complete(true)));

        assertThatThrownBy(() -> slow.publish(max(20))).isInstanceOf(TimeoutExceededException.class);
        resume(secondAttempt);

        assertThat(await(operator.readAsync()).entries().text("max")).contains("30");
    }

    @Test
    void checkFindsARefusalThatItsWatchHasMissed() {
        watch(open("a"));
        ConfigWatcher<Limit> leaving = watch(open("b"));
        watchesAreSilent = true;

        var check = slow.checkAsync(max(-1));
        pass(1);
        leaving.close();

        assertThat(await(check)).hasToString("a: max is negative");
    }

    @Test
    void checkDoesNotWaitForAnInstanceThatHasJustLeft() {
        ConfigWatcher<Limit> leaving = watch(open("a"));
        var candidate = delay("commit", ConfigTree.CANDIDATE);
        var check = slow.checkAsync(max(20).checkWithin(Duration.ofHours(1)));
        pass(1);

        leaving.close();
        resume(candidate);

        assertThat(check).isCompleted();
    }

    @Test
    void readStartsAgainIfAPublishRemovesItsRevision() {
        var read = delay("get", REVISIONS + 1);
        var current = slow.readAsync();

        publish(max(20).keepHistory(1));
        resume(read);

        assertThat(await(current).revision()).isEqualTo(2);
    }

    @Test
    void failedReadIsNotTakenForADamagedRevision() {
        delay("get", REVISIONS + 1).completeExceptionally(new BackendUnavailableException("busy", null));

        assertThatThrownBy(() -> slow.check(ConfigUpdate.document("{}"))).hasMessageContaining("busy");
    }

    @Test
    void deletionAlsoRemovesARevisionThatArrivesMeanwhile() {
        var commit = delay("commit", ConfigTree.HEAD);
        var deletion = slow.deleteAsync();

        publish(max(20));
        resume(commit);

        assertThat(await(deletion)).isTrue();
        assertThat(model.service().keys()).noneMatch(key -> key.segments().contains(NAME));
    }

    @Test
    void lateDeletionOfALongHistorySparesALaterPublish() {
        IntStream.range(0, 130).forEach(i -> await(operator.publishAsync(max(i).keepHistory(200))));
        var commit = delay("commit", REVISIONS);
        assertThatThrownBy(() -> slow.delete()).isInstanceOf(OutcomeUnknownException.class);

        publish(max(20));
        resume(commit);

        assertThat(await(operator.historyAsync())).hasSize(132);
        // One commit cannot remove so many revisions, so the next publish removes the rest.
        publish(max(30).keepHistory(1));
        publish(max(40));
        assertThat(model.service().keys())
                .filteredOn(key -> key.toString().contains(REVISIONS))
                .hasSize(1);
    }

    @Test
    void noInstanceRunsAPlainTreeThatIsDeletedInPart() throws InterruptedException {
        operator.delete();
        for (int i = 0; i < 300; i++) {
            await(slowClient.commitAsync(Commit.builder()
                    .create(ROOT.child("k" + i), Bytes.utf8("1"))
                    .build()));
        }
        var builder = ConfigWatcher.builder(NAME, ConfigCodec.raw());
        var running = builder.start(open("a"));
        pass(1);
        delay("commit", "/k0").completeExceptionally(new BackendUnavailableException("busy", null));

        assertThatThrownBy(() -> slow.forceDelete()).hasMessageContaining("busy");
        var starting = builder.start(open("b"));
        pass(1);

        assertThat(running.current().value().size()).isEqualTo(300);
        assertThatThrownBy(starting::current).hasMessageContaining("is deleted in part; delete it again");
        assertThatThrownBy(() -> publish(max(20))).hasMessageContaining("is deleted in part");
        assertThat(operator.forceDelete()).isTrue();
        pass(1);
        assertThat(running.current().value().size()).isEqualTo(300);
        assertThat(model.service().keys()).noneMatch(key -> key.startsWith(ROOT));
    }

    @Test
    void canaryThatEndsWhileItIsReadNeverRuns() {
        watch(slowClient);
        // The check reads the published revision first.
        delay("get", REVISIONS + 1).complete(true);
        var read = delay("get", REVISIONS + 1);
        publish(max(20).asCanaryForPercent(1));

        await(operator.withdrawCanaryAsync());
        resume(read);

        assertThat(seen).containsExactly(10);
    }

    @Test
    void revisionThatIsRemovedWhileItIsReadIsNoRejection() {
        List<Rejection> rejections = new ArrayList<>();
        watch(slowClient).onRejection(rejections::add);
        var read = delay("get", REVISIONS + 2);
        publish(max(20).keepHistory(1));

        publish(max(30));
        resume(read);

        assertThat(seen).containsExactly(10, 30);
        assertThat(rejections).isEmpty();
    }

    @Test
    void slowReadIsNeitherDroppedNorOvertaken() {
        watch(slowClient);
        var read = delay("get", REVISIONS + 2);
        publish(max(20));

        publish(max(30));
        resume(read);

        assertThat(seen).containsExactly(10, 20, 30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateSearchOfTheHistoryYieldsToANewerRevision(boolean isNewestValid) {
        publish(max(-1));
        var read = delay("get", REVISIONS + 1);
        watch(slowClient);

        Session session = session(slowClient);
        model.cut(session);
        await(operator.publishAsync(max(20).force()));
        await(operator.publishAsync(max(isNewestValid ? 20 : -2).force()));
        model.restore(session);
        pass(3);
        resume(read);
        pass(10);

        assertThat(seen).containsOnly(20);
    }

    @Test
    void searchOfTheHistoryRepeatsAFailedRead() {
        publish(max(20));
        publish(max(-1));
        delay("get", REVISIONS + 2).completeExceptionally(new BackendUnavailableException("busy", null));

        watch(slowClient);
        pass(10);

        assertThat(seen).containsExactly(20);
    }

    @Test
    void promotionArrivesAfterALongOutageDuringItsRead() {
        ConfigWatcher<Limit> watcher = watch(slowClient);
        publish(max(20).asCanaryForPercent(1));
        var read = delay("get", REVISIONS + 2);
        publish(ConfigUpdate.promote(2));

        model.stopService();
        model.time().advance(model.sessionTimeout().plusMillis(200));
        model.startService();
        resume(read);
        pass(10);

        assertThat(watcher.current().revision()).isEqualTo(2);
    }

    @Test
    void newConfigurationWithTheSameNumberArrivesAfterACut() {
        watch(slowClient);
        Session session = session(slowClient);

        model.cut(session);
        await(operator.forceDeleteAsync());
        assertThat(await(operator.publishAsync(max(20).force())).revision()).isEqualTo(1);
        model.restore(session);
        pass(3);

        assertThat(seen).containsExactly(10, 20);
    }

    @Test
    void instanceLeavesItsCanaryAsSoonAsItsSessionExpires() {
        watch(slowClient);
        publish(max(20).asCanaryForPercent(1));
        var read = delay("get", REVISIONS + 1);

        model.expire(session(slowClient));
        pass(2);

        assertThat(seen).containsExactly(10, 20, 10);
        resume(read);
    }

    @Test
    void publishGivesUpAfterAHundredConflicts() {
        for (int i = 0; i < 100; i++) {
            delay("commit", ConfigTree.HEAD)
                    .completeExceptionally(CommitFailedException.unexpectedRevision(0, ROOT.child(ConfigTree.HEAD), 1));
        }

        assertThatThrownBy(() -> slow.publish(max(20))).isInstanceOf(CommitFailedException.class);
    }

    /** Delays the slow client's next request whose arguments contain a string. */
    private CompletableFuture<Boolean> delay(String method, String argument) {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        delays.add(new Delay(method, argument, gate));
        return gate;
    }

    private Object intercept(String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        Delay next = delays.peek();
        if (next != null && next.method().equals(method) && arguments.toString().contains(next.argument())) {
            // The copy lets the request arrive even if the caller cancels it.
            return delays.remove()
                    .gate()
                    .thenCompose(open -> (CompletableFuture<?>) call.get())
                    .copy();
        }
        Object result = call.get();
        if (watchesAreSilent && result instanceof Watch watch) {
            watch.close();
        }
        return result;
    }

    private void resume(CompletableFuture<Boolean> request) {
        pass(1);
        request.complete(true);
        pass(1);
    }

    private ConfigWatcher<Limit> watch(Quorate client) {
        ConfigWatcher<Limit> watcher = ConfigWatcher.builder(NAME, Limit.class)
                .require(limit -> limit.max() >= 0, "max is negative")
                .start(client);
        watcher.onChange(change -> seen.add(change.after().value().max()));
        pass(1);
        return watcher;
    }

    private void publish(ConfigUpdate update) {
        pass(1);
        await(operator.publishAsync(update));
        pass(1);
    }
}
