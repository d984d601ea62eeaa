package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** Watches: scopes, gaps that the backend closes, the end of a watch, and listeners that throw. */
interface WatchContract extends ContractWorld {

    /** All failures of user code, by number. */
    List<UserFailure> FAILURES = List.of(UserFailure.values());

    // ------------------------------------------------------------ the first batch

    @Test
    @Guarantee(4)
    default void firstBatchIsTheWholeState() {
        Session session = open();
        create(session, A.child("x"), "ax");
        create(session, B, "b");
        Ticket ticket = enqueue(session);
        long before = update(session, A, "a").revision();
        RecordedView subtree = begunWatching(session, PARENT, Watch.Scope.SUBTREE);
        RecordedView entry = begunWatching(session, A, Watch.Scope.ENTRY);
        RecordedView queue = begunWatching(session, QUEUE, Watch.Scope.QUEUE);
        assertThat(subtree.entries()).containsOnlyKeys(PARENT, A, A.child("x"), B, QUEUE, ticket.key());
        assertThat(entry.entries()).containsOnlyKeys(A);
        assertThat(entry.shows(A, "a")).isTrue();
        assertThat(queue.places()).containsExactly(ticket.place());
        assertThat(subtree.revision()).isGreaterThanOrEqualTo(before);
        assertThat(List.of(subtree, entry, queue))
                .allSatisfy(view -> assertThat(view.batches()).singleElement().satisfies(batch -> {
                    assertThat(batch.initial()).isTrue();
                    assertThat(batch.gap()).isFalse();
                }));
    }

    @Test
    @Guarantee(4)
    default void firstBatchComesEvenIfNothingHasEverExisted() {
        Session session = open();
        List<RecordedView> views = new ArrayList<>();
        for (Watch.Scope scope : Watch.Scope.values()) {
            views.add(begunWatching(session, A, scope));
        }
        long created = create(session, B, "b").revision();

        // Each revision before the first write is true, and so is 0.
        for (RecordedView view : views) {
            assertThat(view.revision()).isBetween(0L, created - 1);
            assertThat(view.batches()).containsExactly(new WatchBatch(view.revision(), true, false, List.of()));
        }
    }

    @Test
    @Guarantee(4)
    default void firstBatchComesEvenIfNothingExistsAnyMore() {
        Session session = open();
        create(session, A, "a");
        delete(session, A);
        RecordedView view = begunWatching(session, A, Watch.Scope.SUBTREE);
        assertThat(view.entries()).isEmpty();
        assertThat(view.batches())
                .singleElement()
                .satisfies(batch -> assertThat(batch.initial()).isTrue());
    }

    @Test
    @Guarantee(4)
    default void firstBatchIsNoOlderThanTheLastDeletionThatItReflects() {
        Session session = open();
        create(session, A.child("gone"), "g");
        create(session, B, "b");
        long deletion = delete(session, A.child("gone")).revision();
        RecordedView view = begunWatching(session, PARENT, Watch.Scope.SUBTREE);
        assertThat(view.entries()).doesNotContainKey(A.child("gone")).containsKey(B);
        assertThat(view.revision()).isGreaterThanOrEqualTo(deletion);
    }

    // ------------------------------------------------------------ what is in scope

    @Test
    @Guarantee(4)
    default void entryScopeIsTheKeyItself() {
        Session session = open();
        RecordedView view = begunWatching(session, A, Watch.Scope.ENTRY);
        create(session, A.child("child"), "c");
        update(session, A, "a");
        update(session, A.child("child"), "c2");
        create(session, PARENT.child("ab"), "sibling");
        delete(session, A.child("child"));
        long last = delete(session, A).revision();
        eventually(() -> view.revision() >= last, "the deletion is seen");
        assertThat(view.entries()).isEmpty();
        assertThat(view.batches())
                .allSatisfy(batch -> assertThat(batch.changes())
                        .allSatisfy(change -> assertThat(change.key()).isEqualTo(A)));
    }

    @Test
    @Guarantee({4, 8})
    default void ticketWatchReportsEachNewValueAndTheRemoval() {
        Session owner = open("owner");
        Session other = openElsewhere("other");
        Ticket ahead = enqueue(owner);
        Ticket ticket = enqueue(owner);
        RecordedView own = begunWatching(owner, ticket.key(), Watch.Scope.ENTRY);
        RecordedView view = begunWatching(other, ticket.key(), Watch.Scope.ENTRY);
        eventually(() -> view.shows(ticket.key(), "waiting"), "the other session sees the ticket");
        assertThat(existing(view, ticket.key()).owner()).isEqualTo(owner.id());
        assertThat(existing(view, ticket.key()).createRevision()).isEqualTo(ticket.revision());

        await(owner.dequeue(ahead));
        long changed = update(other, ticket.key(), "please hurry").revision();
        eventually(() -> view.shows(ticket.key(), "please hurry"), "the other session sees the new value");
        eventually(() -> own.shows(ticket.key(), "please hurry"), "the owner sees the new value");
        assertThat(existing(view, ticket.key()).modRevision()).isEqualTo(changed);
        assertThat(existing(own, ticket.key()).createRevision()).isEqualTo(ticket.revision());

        await(owner.dequeue(ticket));
        eventually(() -> own.entries().isEmpty() && view.entries().isEmpty(), "both see that the ticket is gone");
        assertThat(view.revision()).isGreaterThan(changed);
    }

    @Test
    @Guarantee(4)
    default void removalOfATicketNamesOnlyTheFirstOneThatIsLeft() {
        Session owner = open("owner");
        Session watcher = openElsewhere("watcher");
        Ticket first = enqueue(owner);
        Ticket leaves = enqueue(owner);
        enqueue(owner);
        RecordedView view = begunWatching(watcher, leaves.key(), Watch.Scope.ENTRY);
        eventually(() -> view.entries().containsKey(leaves.key()), "the watcher sees the ticket");
        await(owner.dequeue(leaves));
        eventually(() -> view.entries().isEmpty(), "the ticket is seen to be gone");
        assertThat(view.batches().stream().flatMap(batch -> batch.changes().stream()))
                .filteredOn(WatchBatch.Change.Removed.class::isInstance)
                .singleElement()
                .isIn(
                        new WatchBatch.Change.Removed(leaves.key()),
                        new WatchBatch.Change.Removed(leaves.key(), Optional.of(first.place())));
    }

    private static Entry existing(RecordedView view, Key key) {
        Entry entry = view.entry(key);
        if (entry == null) {
            throw new AssertionError("the view shows no " + key);
        }
        return entry;
    }

    @Test
    @Guarantee({4, 6})
    default void ticketWatchReportsTheEndOfTheOwnersSession() {
        Session owner = openElsewhere("owner");
        Session watcher = open("watcher");
        Ticket ticket = enqueue(owner);
        RecordedView view = begunWatching(watcher, ticket.key(), Watch.Scope.ENTRY);
        eventually(() -> view.entries().keySet().equals(Set.of(ticket.key())), "the watcher sees the ticket");
        await(owner.closeAsync());
        eventually(() -> view.entries().isEmpty(), "the ticket is seen to be gone");
        RecordedView late = begunWatching(watcher, ticket.key(), Watch.Scope.ENTRY);
        assertThat(late.entries()).isEmpty();
    }

    @Test
    @Guarantee({4, 5})
    default void ticketWatchReportsTheTicketsStateAfterAGap() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        Session owner = open("owner");
        Ticket stays = enqueue(owner);
        Ticket leaves = enqueue(owner);
        RecordedView staying = begunWatching(watcher, stays.key(), Watch.Scope.ENTRY);
        RecordedView leaving = begunWatching(watcher, leaves.key(), Watch.Scope.ENTRY);
        suspend(watcher);
        update(owner, stays.key(), "changed");
        await(owner.dequeue(leaves));
        fixture().restore(watcher);
        eventually(() -> staying.shows(stays.key(), "changed"), "the new value arrives");
        eventually(() -> leaving.entries().isEmpty(), "the removal arrives");
    }

    @Test
    @Guarantee(4)
    default void subtreeScopeIsTheKeyAndAllBelow() {
        Session session = open();
        RecordedView view = begunWatching(session, A, Watch.Scope.SUBTREE);
        create(session, A.child("x").child("y"), "deep");
        create(session, PARENT.child("ab"), "only looks as if it were below");
        create(session, B, "b");
        long last = update(session, A, "a").revision();
        eventually(() -> view.revision() >= last, "the update is seen");
        assertThat(view.entries())
                .containsOnlyKeys(A, A.child("x"), A.child("x").child("y"));
    }

    @Test
    @Guarantee(4)
    default void queueScopeIsTheTicketsOfTheQueue() {
        Session session = open();
        RecordedView view = begunWatching(session, QUEUE, Watch.Scope.QUEUE);
        Ticket first = enqueue(session);
        Ticket second = enqueue(session);
        create(session, QUEUE.child("no-ticket"), "x");
        update(session, first.key(), "another value");
        await(session.dequeue(first));
        eventually(() -> view.places().equals(List.of(second.place())), "the queue is seen as it is");
        assertThat(view.entries()).isEmpty();
        assertThat(view.batches().stream().flatMap(batch -> batch.changes().stream()))
                .filteredOn(change -> !change.key().equals(first.key()))
                .containsExactly(new WatchBatch.Change.Joined(second.place()));
    }

    @Test
    @Guarantee(4)
    default void rootIsWatchedAsASubtree() {
        Session session = open();
        RecordedView view = begunWatching(session, Key.ROOT, Watch.Scope.SUBTREE);
        long revision = create(session, A, "a").revision();
        eventually(() -> view.revision() >= revision, "the creation is seen");
        assertThat(view.entries()).containsOnlyKeys(PARENT, A);
    }

    // ------------------------------------------------------------ gaps

    @Test
    @Guarantee(5)
    default void gapBringsTheViewUpToDate() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        Session writer = open("writer");
        long first = 0;
        for (String name : List.of("updated", "deleted", "recreated", "untouched")) {
            first = create(writer, PARENT.child(name), "same").revision();
        }
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        long begun = first;
        eventually(() -> view.revision() >= begun, "the member of the watcher has come as far");
        int before = view.batches().size();
        suspend(watcher);
        update(writer, PARENT.child("updated"), "other");
        delete(writer, PARENT.child("deleted"));
        delete(writer, PARENT.child("recreated"));
        create(writer, PARENT.child("recreated"), "same");
        long last = create(writer, PARENT.child("created"), "new").revision();
        fixture().restore(watcher);
        eventually(() -> view.revision() >= last, "the gap is closed");
        assertThat(view.entries().values())
                .containsExactlyElementsOf(await(writer.snapshot(PARENT)).entries());
        // The member that serves the watcher now may itself lag behind; later changes are reported as usual.
        List<WatchBatch> since = view.batches().subList(before, view.batches().size());
        assertThat(since.get(0).gap()).isTrue();
        assertThat(since).noneMatch(WatchBatch::initial);
        assertThat(since.subList(1, since.size())).noneMatch(WatchBatch::gap);
        assertThat(since.stream()
                        .flatMap(batch -> batch.changes().stream())
                        .map(change -> change.key().name()))
                .containsOnly("updated", "deleted", "recreated", "created");
    }

    @Test
    @Guarantee(5)
    default void gapBringsAViewOfAQueueUpToDate() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        Session other = open("other");
        Ticket leaves = enqueue(other);
        Ticket stays = enqueue(other);
        RecordedView view = begunWatching(watcher, QUEUE, Watch.Scope.QUEUE);
        List<QueueEntry> begun = List.of(leaves.place(), stays.place());
        eventually(() -> view.places().equals(begun), "the member of the watcher has come as far");
        int before = view.batches().size();
        suspend(watcher);
        await(other.dequeue(leaves));
        Ticket joins = enqueue(other);
        fixture().restore(watcher);
        List<QueueEntry> expected = List.of(stays.place(), joins.place());
        eventually(() -> view.places().equals(expected), "the gap is closed");
        assertThat(view.batches().get(before).gap()).isTrue();
    }

    @Test
    @Guarantee(5)
    default void gapReportsThatEverythingIsGone() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        Session writer = open("writer");
        create(writer, A.child("x"), "x");
        RecordedView view = begunWatching(watcher, A, Watch.Scope.SUBTREE);
        eventually(() -> view.entry(A.child("x")) != null, "the member of the watcher has come as far");
        suspend(watcher);
        await(writer.commit(Commit.builder().delete(A.child("x")).delete(A).build()));
        fixture().restore(watcher);
        eventually(() -> view.entries().isEmpty(), "the deletions arrive");
    }

    @Test
    @Guarantee(5)
    default void gapWithoutChangesIsReportedByAnEmptyBatch() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        create(watcher, A, "a");
        RecordedView view = begunWatching(watcher, A, Watch.Scope.ENTRY);
        suspend(watcher);
        fixture().restore(watcher);
        eventually(() -> view.batches().size() == 2, "the gap is reported");
        assertThat(view.batches().get(1).gap()).isTrue();
        assertThat(view.batches().get(1).changes()).isEmpty();
        assertThat(view.shows(A, "a")).isTrue();
    }

    @Test
    @Guarantee(5)
    default void watchThatIsSetWhileSuspendedIsServedLater() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        suspend(watcher);
        RecordedView view = watching(watcher, A, Watch.Scope.ENTRY);
        create(open("writer"), A, "a");
        assertThat(view.hasBegun()).isFalse();
        fixture().restore(watcher);
        eventually(() -> view.shows(A, "a"), "the first batch arrives");
    }

    @Test
    @Guarantee(5)
    default void watchSurvivesARestartOfTheService() {
        fixture().require(FaultKind.STOP_SERVICE);
        Session session = open();
        create(session, A, "before");
        RecordedView view = begunWatching(session, A, Watch.Scope.ENTRY);
        fixture().stopService();
        fixture().startService();
        update(session, A, "after");
        eventually(() -> view.shows(A, "after"), "the update arrives");
    }

    @Test
    @Guarantee(5)
    default void watchSurvivesTheLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        Session watcher = openElsewhere("watcher");
        Session writer = open("writer");
        create(writer, A, "before");
        RecordedView view = begunWatching(watcher, A, Watch.Scope.ENTRY);
        fixture().killLeader();
        update(writer, A, "after");
        eventually(() -> view.shows(A, "after"), "the update arrives");
    }

    @Test
    @Guarantee(5)
    default void deletionByAnOperatorIsSeen() {
        fixture().require(FaultKind.DELETE_RAW);
        Session session = open();
        Ticket ticket = enqueue(session);
        create(session, A.child("x"), "x");
        RecordedView queue = begunWatching(session, QUEUE, Watch.Scope.QUEUE);
        RecordedView subtree = begunWatching(session, A, Watch.Scope.SUBTREE);
        fixture().deleteRaw(ticket.key());
        fixture().deleteRaw(A);
        eventually(() -> queue.places().isEmpty(), "the ticket is seen to be gone");
        eventually(() -> subtree.entries().isEmpty(), "the entries are seen to be gone");
    }

    private void suspend(Session session) {
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
    }

    // ------------------------------------------------------------ the end of a watch

    @Test
    @Guarantee(4)
    default void closedWatchGetsNothingMore() {
        Session session = open();
        RecordedView closed = new RecordedView(session.eventLoop()::inEventLoop);
        RecordedView open = begunWatching(session, A, Watch.Scope.ENTRY);
        Watch watch = session.watch(A, Watch.Scope.ENTRY, closed);
        eventually(closed::hasBegun, "the first batch arrives");
        CompletableFuture<Void> isClosed = new CompletableFuture<>();
        session.eventLoop().execute(() -> {
            watch.close();
            watch.close();
            isClosed.complete(null);
        });
        await(isClosed);
        create(session, A, "a");
        eventually(() -> open.entry(A) != null, "the other watch continues");
        assertThat(closed.batches()).hasSize(1);
        session.close();
        assertThat(closed.ends()).isEmpty();
    }

    @Test
    @Guarantee(4)
    default void watchClosedBeforeItsFirstBatchGetsNone() {
        Session session = open();
        create(session, A, "a");
        RecordedView view = new RecordedView(session.eventLoop()::inEventLoop);
        CompletableFuture<Void> isClosed = new CompletableFuture<>();
        session.eventLoop().execute(() -> {
            session.watch(A, Watch.Scope.ENTRY, view).close();
            isClosed.complete(null);
        });
        await(isClosed);
        begunWatching(session, A, Watch.Scope.ENTRY);
        assertThat(view.batches()).isEmpty();
    }

    /** The watch is closed by a reply that its first batch follows closely. */
    @Test
    @Guarantee(4)
    default void watchClosedWhileItsFirstBatchIsUnderWayGetsNone() {
        Session session = open();
        create(session, A, "a");
        for (int i = 0; i < 10; i++) {
            RecordedView view = new RecordedView(session.eventLoop()::inEventLoop);
            CompletableFuture<Integer> batchesAtTheClose = new CompletableFuture<>();
            session.eventLoop().execute(() -> {
                CompletableFuture<?> reply = session.get(A, Read.LATEST);
                Watch watch = session.watch(A, Watch.Scope.ENTRY, view);
                reply.thenRun(() -> {
                    watch.close();
                    batchesAtTheClose.complete(view.batches().size());
                });
            });
            int atTheClose = await(batchesAtTheClose);
            begunWatching(session, A, Watch.Scope.ENTRY);
            assertThat(view.batches()).hasSize(atTheClose);
        }
    }

    @Test
    @Guarantee(4)
    default void closedWatchLeavesNothingAtTheService() {
        Session session = open();
        List<Watch> watches = new ArrayList<>();
        for (Watch.Scope scope : Watch.Scope.values()) {
            RecordedView view = new RecordedView(session.eventLoop()::inEventLoop);
            watches.add(session.watch(QUEUE, scope, view));
            watches.add(session.watch(QUEUE, scope, view));
            eventually(() -> view.batches().size() == 2, "both first batches arrive");
        }
        assertThat(fixture().audit().watches()).isPositive();
        watches.forEach(Watch::close);
        eventually(() -> fixture().audit().watches() == 0, "the service forgets the watches");
    }

    @Test
    @Guarantee(4)
    default void watchReturnsItsKeyAndScope() {
        Session session = open();
        Watch watch = session.watch(A, Watch.Scope.SUBTREE, batch -> {});
        assertThat(watch.key()).isEqualTo(A);
        assertThat(watch.scope()).isEqualTo(Watch.Scope.SUBTREE);
    }

    @Test
    @Guarantee({10, 11})
    default void endOfTheSessionEndsItsWatches() {
        Session session = open();
        RecordedView view = begunWatching(session, A, Watch.Scope.ENTRY);
        session.close();
        eventually(() -> !view.ends().isEmpty(), "the end is reported");
        assertThat(view.ends()).singleElement().isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> session.watch(A, Watch.Scope.ENTRY, batch -> {}))
                .isInstanceOf(SessionClosedException.class);
    }

    @Test
    @Guarantee(10)
    default void expiryOfTheSessionEndsItsWatches() {
        fixture().require(FaultKind.EXPIRE);
        Session session = openElsewhere("expires");
        RecordedView view = begunWatching(session, A, Watch.Scope.ENTRY);
        fixture().expire(session);
        eventually(() -> !view.ends().isEmpty(), "the end is reported");
        assertThat(view.ends()).singleElement().isInstanceOf(SessionExpiredException.class);
        assertThatThrownBy(() -> session.watch(A, Watch.Scope.ENTRY, batch -> {}))
                .isInstanceOf(SessionExpiredException.class);
    }

    // ------------------------------------------------------------ bad listeners

    @Test
    @Guarantee(4)
    default void listenerThatThrowsKeepsReceivingAndHurtsNoOther() {
        Session session = open();
        Queue<WatchBatch> received = new ConcurrentLinkedQueue<>();
        session.watch(A, Watch.Scope.ENTRY, batch -> {
            received.add(batch);
            FAILURES.get(received.size() % FAILURES.size()).raise();
        });
        RecordedView other = begunWatching(session, A, Watch.Scope.ENTRY);
        create(session, A, "a");
        for (UserFailure failure : UserFailure.values()) {
            long each = update(session, A, failure.name()).revision();
            eventually(() -> other.revision() >= each, "the other listener is up to date");
        }
        long last = update(session, A, "b").revision();
        eventually(() -> other.revision() >= last, "the other listener is up to date");
        eventually(
                () -> received.stream().anyMatch(batch -> batch.revision() >= last),
                "the listener that throws is up to date");
    }

    @Test
    @Guarantee(4)
    default void listenerMayOperateOnItsSession() {
        Session session = open();
        CompletableFuture<CommitResult> answer = new CompletableFuture<>();
        session.watch(A, Watch.Scope.ENTRY, batch -> {
            if (batch.changes().size() == 1 && !answer.isDone()) {
                session.commit(Commit.builder().create(B, Bytes.utf8("answer")).build())
                        .thenAccept(answer::complete);
            }
        });
        create(session, A, "question");
        await(answer);
        assertThat(text(session, B)).isEqualTo("answer");
    }
}
