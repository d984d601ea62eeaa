package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.QuorateException;
import io.quorate.SessionExpiredException;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Owned entries: they live exactly as long as their session. */
interface OwnedEntryContract extends ContractWorld {

    @Test
    @Guarantee(6)
    default void ownedEntryNamesItsOwnerToAllSessions() {
        Session owner = open("owner");
        createOwned(owner, A, "mine");
        assertThat(existing(openElsewhere("other"), A).owner()).isEqualTo(owner.id());
    }

    @Test
    @Guarantee(6)
    default void ownedEntryCanBeDeletedByAnySession() {
        Session owner = open("owner");
        createOwned(owner, A, "mine");
        delete(openElsewhere("other"), A);
        assertThat(exists(owner, A)).isFalse();
    }

    @Test
    @Guarantee({6, 11})
    default void closeRemovesAllThatTheSessionOwnsInOneCommit() {
        Session owner = openElsewhere("owner");
        Session other = open("other");
        RecordedView view = ownSeveral(owner, other);
        owner.close();
        eventually(() -> view.entries().size() == 1, "what the session owned is gone");
        assertVanishedInOneBatch(view);
    }

    @Test
    @Guarantee(6)
    default void expiryRemovesAllThatTheSessionOwnsInOneCommit() {
        fixture().require(FaultKind.EXPIRE);
        Session owner = openElsewhere("owner");
        Session other = open("other");
        RecordedView view = ownSeveral(owner, other);
        fixture().expire(owner);
        eventually(() -> view.entries().size() == 1, "what the session owned is gone");
        assertVanishedInOneBatch(view);
    }

    private RecordedView ownSeveral(Session owner, Session other) {
        create(other, A, "not owned");
        RecordedView view = begunWatching(other, PARENT, Watch.Scope.SUBTREE);
        for (String name : List.of("x", "y", "z")) {
            createOwned(owner, PARENT.child(name), "owned");
        }
        delete(other, A);
        long last = createOwned(owner, PARENT.child("last"), "owned").revision();
        eventually(() -> view.revision() >= last, "the entries are seen");
        return view;
    }

    private void assertVanishedInOneBatch(RecordedView view) {
        List<WatchBatch> removing = view.batches().stream()
                .filter(batch -> batch.changes().stream()
                        .anyMatch(change -> change instanceof WatchBatch.Change.Removed
                                && !change.key().equals(A)))
                .toList();
        assertThat(removing)
                .singleElement()
                .satisfies(batch -> assertThat(batch.changes())
                        .containsExactlyInAnyOrder(
                                new WatchBatch.Change.Removed(PARENT.child("x")),
                                new WatchBatch.Change.Removed(PARENT.child("y")),
                                new WatchBatch.Change.Removed(PARENT.child("z")),
                                new WatchBatch.Change.Removed(PARENT.child("last"))));
    }

    @Test
    @Guarantee(6)
    default void silentSessionExpires() {
        fixture().require(FaultKind.HANG);
        Session owner = openElsewhere("owner");
        Session other = open("other");
        createOwned(owner, A, "mine");
        fixture().hang(owner);
        eventually(() -> !exists(other, A), "the silent session loses what it owned");
        fixture().restore(owner);
        eventually(() -> owner.state() == SessionState.EXPIRED, "the owner learns of it");
    }

    @Test
    @Guarantee(6)
    default void ownedEntrySurvivesAReconnection() {
        fixture().require(FaultKind.CUT);
        Session owner = openElsewhere("owner");
        createOwned(owner, A, "mine");
        fixture().cut(owner);
        eventually(() -> owner.state() == SessionState.SUSPENDED, "the session is suspended");
        fixture().restore(owner);
        eventually(() -> owner.state() == SessionState.CONNECTED, "the session is connected again");
        assertThat(existing(open("other"), A).owner()).isEqualTo(owner.id());
    }

    @Test
    @Guarantee(6)
    default void ownedEntrySurvivesARestartOfTheService() {
        fixture().require(FaultKind.STOP_SERVICE);
        Session owner = open("owner");
        createOwned(owner, A, "mine");
        fixture().stopService();
        eventually(() -> owner.state() == SessionState.SUSPENDED, "the session is suspended");
        fixture().startService();
        assertThat(existing(owner, A).owner()).isEqualTo(owner.id());
    }

    @Test
    @Guarantee(6)
    default void expiredSessionCreatesNothing() {
        fixture().require(FaultKind.EXPIRE);
        Session owner = openElsewhere("owner");
        Session other = open("other");
        fixture().expire(owner);
        CompletableFuture<CommitResult> late =
                owner.commit(Commit.builder().createOwned(A, null).build());
        CompletableFuture<Ticket> lateTicket = owner.enqueue(QUEUE, "w", null);
        assertThat(failure(QuorateException.class, late).outcome())
                .isNotEqualTo(QuorateException.Outcome.DID_NOT_HAPPEN);
        failure(SessionExpiredException.class, lateTicket);
        eventually(() -> owner.state() == SessionState.EXPIRED, "the owner learns of its end");
        assertThat(exists(other, A)).isFalse();
        assertThat(countChildren(other, QUEUE)).isZero();
    }

    /**
     * This is the upper bound that the documentation states: it is how long a lock stays taken after its holder died.
     */
    @Test
    @Guarantee(6)
    default void entriesOfASilentClientEndWithinTwoTimeouts() {
        fixture().require(FaultKind.HANG);
        Session silent = openElsewhere("silent");
        Session other = open("other");
        createOwned(silent, A, "mine");
        fixture().hang(silent);
        assertEndsWithinTwoTimeouts(other);
        fixture().restore(silent);
    }

    /** Sessions outlive an outage of the service, but not for longer than without one. */
    @Test
    @Guarantee(6)
    default void entriesOfASilentClientEndAfterAnOutage() {
        fixture().require(FaultKind.HANG, FaultKind.STOP_SERVICE);
        Session silent = openElsewhere("silent");
        Session other = open("other");
        createOwned(silent, A, "mine");
        fixture().hang(silent);
        fixture().stopService();
        fixture().startService();
        assertEndsWithinTwoTimeouts(other);
        fixture().restore(silent);
    }

    private void assertEndsWithinTwoTimeouts(Session other) {
        long begin = other.ticker().nanos();
        eventually(() -> !exists(other, A), "the entry of the silent client is removed");
        if (fixture().virtualTime().isPresent()) {
            assertThat(Duration.ofNanos(other.ticker().nanos() - begin))
                    .isLessThanOrEqualTo(fixture().sessionTimeout().multipliedBy(2));
        }
    }
}
