package io.quorate.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.spi.Generation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores and moves that fail, are cancelled, or meet another one. */
final class UnfinishedTransferTest extends TwoSites {

    private void assertReported(boolean canBeCancelled, String... state) {
        assertThat(unfinished).hasSize(1);
        assertThat(unfinished.get(0).toString()).contains(state);
        assertThat(unfinished.get(0).canBeCancelled()).isEqualTo(canBeCancelled);
    }

    @Test
    void failureBeforeTheFirstDeletionOpensBothPlaces() {
        target.put(KEY, "former");

        assertThatThrownBy(() -> move(afterClaim(TwoSites::fail))).hasMessage("failed");

        assertReported(false, "old, namespace /shop serves", "new, namespace /shop is open and as it was before");
        assertThat(List.of(source, target)).allMatch(Site::serves);
        assertThat(target.data()).isEqualTo(Map.of(KEY, "former"));
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void failureThatChangedNothingKeepsItsType() {
        BackendUnavailableException down = new BackendUnavailableException("down", null);
        source.failCommits(commit -> commit.ops().get(0).key().equals(Generation.KEY), down);

        assertThatThrownBy(this::move).isSameAs(down);

        assertReported(false, "/shop serves", "as it was before");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void targetWithoutRoomGetsItsFormerEntriesBack(boolean hadEntries) throws Exception {
        backUp();
        if (hadEntries) {
            target.put("/shop/former", "kept");
        }
        var former = target.data();
        target.failCommits(
                commit -> commit.ops().stream()
                        .anyMatch(
                                op -> op instanceof Op.Create && op.key().name().equals("key")),
                new BackendUnavailableException(BackendUnavailableException.Reason.STORAGE_FULL, "full", null));

        isRefused(this::restore, "no room for the backup", "former entries again");

        assertThat(target.serves()).isTrue();
        assertThat(target.data()).isEqualTo(former);
    }

    @Test
    void failureInAnEmptyTargetCanBeCancelled() throws Exception {
        assertThatThrownBy(() -> move(when(report -> !target.data().isEmpty(), TwoSites::fail)))
                .hasMessage("failed");
        assertReported(true, "/shop serves", "its entries are incomplete");

        assertThat(cancelMove()).isTrue();

        assertThat(target.serves()).isTrue();
        assertThat(target.data()).isEmpty();
    }

    @Test
    void secondRunKeepsTheEntriesThatTheFirstHasSaved() throws Exception {
        target.put(KEY, "former");
        assertThatThrownBy(() -> move(when(report -> target.data().containsValue("new"), TwoSites::fail)))
                .hasMessage("failed");
        assertReported(false, "its entries are incomplete");
        Path saved = unfinished.get(0).replaced().orElseThrow();
        isRefused(this::cancelMove, "the source serves, but", saved.toString());

        assertThat(move(options().replace(false).saveDirectory(directory.resolve("missing")))
                        .replaced())
                .contains(saved);

        assertThat(losses).singleElement().asString().contains("that an unfinished restore or move has left");
    }

    @Test
    void lostReplyOfTheLastStepReportsTheNewEntries() {
        target.interceptor = (session, method, arguments, call) ->
                method.equals("commit") && sets(Generation.State.ACTIVE).test((Commit) requireNonNull(arguments.get(0)))
                        ? ((CompletableFuture<?>) call.get()).thenCompose(done -> new CompletableFuture<Boolean>())
                        : call.get();

        assertThatThrownBy(this::restore).isInstanceOf(OutcomeUnknownException.class);

        assertReported(false, "is open, and has the new entries");
    }

    @Test
    void sourceStaysClosedIfOnlyTheLastStepFails() throws Exception {
        target.failCommits(sets(Generation.State.ACTIVE), new BackendUnavailableException("down", null));
        assertThatThrownBy(this::move).isInstanceOf(OutcomeUnknownException.class);
        assertReported(false, "is closed for good");
        target.heal();

        isRefused(source.backups()::cancelMove, "run the move again");
        isRefused(target.backups()::cancelRestore, "may have closed its source for good");
        assertThat(List.of(source, target)).noneMatch(Site::serves);
        assertThat(move().notes()).singleElement().asString().contains("restart the clients");
        assertThat(move().notes()).containsExactly("this move was already complete");
    }

    @Test
    void targetIsProtectedBeforeTheSourceClosesForGood() throws Exception {
        backUp();
        source.failCommits(sets(Generation.State.MOVED), new InternalError("killed"));
        isKilled(this::move);

        isRefused(target.backups()::cancelRestore, "a move has copied all entries");
        isRefused(() -> restore(options().replace(false)), "another restore or move into the target is not complete");
        restore();

        assertThat(doubts.get(Doubt.OTHER_DATA)).contains("lacks only its last step");
        assertThat(losses).contains("another restore or move into the target is abandoned");
    }

    @Test
    void repeatedMoveDoesNotOpenAPlaceThatHasMovedOn() throws Exception {
        move();
        Site third = new Site(time, "third");
        isRefused(() -> source.backups().move(third.backend(), "new", options().build()), "has already moved to new");
        target.backups().move(third.backend(), "third", options().build());

        isRefused(this::move, "has already moved to new");
        assertThat(target.serves()).isFalse();
    }

    @Test
    void moveStopsIfItsSourceWasOpenedAndClosedAgain() {
        Site third = new Site(time, "third");
        third.failCommits(commit -> true, new InternalError("killed"));

        isRefused(
                () -> move(at(Progress.Phase.RESTORING, () -> {
                    assertThat(source.backups().cancelMove()).isTrue();
                    source.put(KEY, "acknowledged");
                    isKilled(() -> source.backups()
                            .move(third.backend(), "third", options().build()));
                })),
                "an operator has cancelled this one");

        assertReported(true, "old, namespace /shop is closed to clients");
        assertThat(List.of(source, target)).noneMatch(Site::serves);
        isRefused(this::move, "a move to third is not complete");
    }

    @Test
    void cancelledRestoreWritesNothing() {
        isRefused(
                () -> restore(at(
                        Progress.Phase.RESTORING,
                        () -> assertThat(target.backups().cancelRestore()).isTrue())),
                "has cancelled this one");
        assertThat(target.data()).isEmpty();

        target.put(KEY, "former");
        isRefused(() -> restore(afterClaim(target.backups()::cancelRestore)), "has cancelled this one");
        assertThat(target.serves()).isTrue();
        assertThat(target.data()).isEqualTo(Map.of(KEY, "former"));
    }

    @Test
    void restoreThatWasTakenOverWritesNothing() {
        isRefused(
                () -> restore(at(
                        Progress.Phase.RESTORING,
                        () -> isKilled(() -> restore(at(Progress.Phase.RESTORING, TwoSites::kill))))),
                "another restore or move has begun");

        assertReported(false, "let that one end first");
        assertThat(target.data()).isEmpty();
    }

    @Test
    void failedRestoreDoesNotCancelAnEarlierOne() {
        isKilled(() -> restore(afterClaim(TwoSites::kill)));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        target.failCommits(commit -> isFirst.getAndSet(false), new BackendUnavailableException("down", null));

        isRefused(this::restore, "down");

        assertReported(true, "is closed to clients, and has its former entries");
    }

    @Test
    void restoreStopsIfTheGenerationChangedAfterItsCheck() {
        isRefused(
                () -> restore(
                        at(Progress.Phase.READING, () -> target.setGeneration("/shop", Generation.State.ACTIVE, FAR))),
                "another restore or move has begun");

        assertThat(target.generation().offset()).isEqualTo(FAR);
    }

    @Test
    void restoreEndsDespiteTheEntriesOfManyEarlierOnes() throws Exception {
        isKilled(() -> restore(afterClaim(TwoSites::kill)));
        IntStream.range(0, 130).forEach(i -> target.put("/shop/~generation/step-" + i, ""));

        restore();

        assertThat(target.entries("/shop/~generation").stream().skip(1))
                .allMatch(entry -> entry.key().name().startsWith("step-"));
    }

    @Test
    void failedUndoKeepsTheFirstFailureAndTheInterrupt() {
        target.failCommits(sets(Generation.State.ACTIVE), new IllegalStateException("undo"));

        Throwable failure = catchThrowable(() -> restore(afterClaim(() -> {
            Thread.currentThread().interrupt();
            fail();
        })));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).hasMessage("failed").hasSuppressedException(new IllegalStateException("undo"));
        assertReported(true, "the state is unknown");
    }

    @Test
    void cancellationSaysWhetherItOpenedAPlace() throws Exception {
        assertThat(List.of(
                        cancelMove(),
                        source.backups().cancelMove(),
                        source.backups().cancelRestore()))
                .containsOnly(false);
        isRefused(source.backups("/shpo")::cancelMove, "nothing was cancelled");
        isRefused(source.backups("/shpo")::cancelRestore, "nothing was cancelled");
    }

    @Test
    void cancellationRefusesTheWrongPlaces() throws Exception {
        Site third = new Site(time, "third");
        isKilled(() -> move(afterClaim(TwoSites::kill)));

        isRefused(() -> source.backups().cancelMove(third.backend()), "the target of this move is new");
        isRefused(() -> third.backups().cancelMove(target.backend()), "another restore or move has closed");
        isRefused(target.backups()::cancelMove, "this is the target");
        isRefused(source.backups()::cancelRestore, "is moving to new");
        isRefused(source.backups("/shop/eu")::cancelMove, "is moving to new");
        isRefused(target.backups("/shop/eu")::cancelRestore, "is not complete");
        assertThat(List.of(source, target)).noneMatch(Site::serves);

        Backups byOtherUri = Backups.of(source.builder("operator", "/")
                .openLazily(source.withPath("/shop"))
                .admin());
        assertThat(byOtherUri.cancelMove(target.withPath("/shop"))).isTrue();
    }

    @Test
    void unreadableGenerationNeedsARestore() throws Exception {
        target.put("/shop/~generation", "damaged");

        isRefused(target.backups()::cancelRestore, "is unknown");
        isRefused(target.backups("/shop/eu")::cancelRestore, "cannot be read");
        assertThat(target.sessionsOfCommands()).isZero();
        restore();

        assertThat(target.serves()).isTrue();
    }

    @Test
    void interruptDuringTheUndoStaysSet() {
        assertThatThrownBy(() -> restore(afterClaim(() -> {
                    target.failCommits(
                            commit -> {
                                Thread.currentThread().interrupt();
                                return false;
                            },
                            new AssertionError());
                    fail();
                })))
                .hasMessage("failed");

        assertThat(Thread.interrupted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"clock", "confirmation", "onDoubt", "notices", "progress", "onUnfinished"})
    void callbackThatThrowsEndsARestoreAndASecondOneSucceeds(String callback) throws Exception {
        target.put("/shop/other", "former");
        BackupOptions.Builder faulty = switch (callback) {
            case "clock" -> options().clock(UnfinishedTransferTest::failed);
            case "confirmation" -> options().confirmation(loss -> failed());
            case "onDoubt" -> options().onDoubt((doubt, finding) -> failed());
            case "notices" -> options().notices(line -> fail());
            case "progress" -> at(Progress.Phase.RESTORING, TwoSites::fail);
            default ->
                at(Progress.Phase.RESTORING, TwoSites::fail).onUnfinished(state -> {
                    throw new IllegalStateException("must not hide the first failure");
                });
        };

        assertThatThrownBy(() -> restore(faulty)).hasMessage("failed");

        restore();
        assertThat(target.data()).isEqualTo(source.data());
    }

    @SuppressWarnings({"TypeParameterUnusedInFormals", "DoNotCallSuggester"}) // It stands for any result.
    private static <T> T failed() {
        throw new IllegalStateException("failed");
    }

    @Test
    void closingTheClientEndsItsCommand() {
        Quorate operator = source.client("operator", "/shop");

        assertThatThrownBy(() -> Backups.of(operator.admin())
                        .backup(
                                file(),
                                at(Progress.Phase.READING, () -> time.await(operator.closeAsync()))
                                        .build()))
                .isInstanceOf(SessionClosedException.class);
    }

    @Test
    void sessionOfAKilledCommandIsNoClient() throws Exception {
        target.client("backup tool of a killed process", "/shop");

        restore();

        assertThat(doubts).isEmpty();
    }
}
