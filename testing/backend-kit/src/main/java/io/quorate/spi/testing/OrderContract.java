package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Order: operations of one session on one key apply in the order in which they were issued, and no caller has to wait.
 */
interface OrderContract extends ContractWorld {

    int IN_FLIGHT = 100;

    @Test
    @Guarantee(3)
    default void commitsInFlightOnOneKeyApplyInIssueOrder() {
        Session session = open();
        create(session, A, "start");
        assertRising(issueUpdates(session));
        assertThat(text(session, A)).isEqualTo("v" + (IN_FLIGHT - 1));
    }

    @Test
    @Guarantee({3, 9})
    default void commitsInFlightApplyInIssueOrderAcrossAReconnection() {
        fixture().require(FaultKind.CUT);
        Session session = open();
        create(session, A, "start");
        List<CompletableFuture<CommitResult>> updates = issueUpdates(session);
        await(updates.get(0));
        fixture().cut(session);
        fixture().restore(session);
        assertRising(updates);
        assertThat(text(session, A)).isEqualTo("v" + (IN_FLIGHT - 1));
    }

    @Test
    @Guarantee({3, 9})
    default void commitsInFlightApplyInIssueOrderWhenTheFirstRequestIsLost() {
        fixture().require(FaultKind.LOSE_REQUEST);
        Session session = open();
        create(session, A, "start");
        fixture().loseNextRequest(session);
        assertRising(issueUpdates(session));
        assertThat(text(session, A)).isEqualTo("v" + (IN_FLIGHT - 1));
    }

    private List<CompletableFuture<CommitResult>> issueUpdates(Session session) {
        List<CompletableFuture<CommitResult>> updates = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            updates.add(session.commit(updating(A, "v" + i)));
        }
        return updates;
    }

    private void assertRising(List<CompletableFuture<CommitResult>> updates) {
        List<Long> revisions =
                updates.stream().map(update -> await(update).revision()).toList();
        assertThat(revisions).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @Guarantee(3)
    default void readSeesTheCommitsIssuedBeforeIt() {
        Session session = open();
        List<CompletableFuture<CommitResult>> commits = new ArrayList<>();
        List<CompletableFuture<Optional<Entry>>> reads = new ArrayList<>();
        commits.add(
                session.commit(Commit.builder().create(A, Bytes.utf8("start")).build()));
        for (int i = 0; i < 20; i++) {
            commits.add(session.commit(updating(A, "v" + i)));
            reads.add(session.get(A, i % 2 == 0 ? Read.LATEST : Read.ANY));
        }
        for (int i = 0; i < 20; i++) {
            Entry read = await(reads.get(i)).orElseThrow();
            assertThat(read.modRevision())
                    .as("read behind update %d", i)
                    .isEqualTo(await(commits.get(i + 1)).revision());
        }
    }

    @Test
    @Guarantee(3)
    default void commitThatFailsDoesNotHoldUpThoseBehindIt() {
        Session session = open();
        CompletableFuture<CommitResult> first =
                session.commit(Commit.builder().create(A, Bytes.utf8("1")).build());
        CompletableFuture<CommitResult> second =
                session.commit(Commit.builder().create(A, Bytes.utf8("2")).build());
        CompletableFuture<CommitResult> third = session.commit(updating(A, "3"));
        await(first);
        failure(CommitFailedException.Reason.KEY_EXISTS, second);
        await(third);
        assertThat(text(session, A)).isEqualTo("3");
    }

    @Test
    @Guarantee(3)
    default void operationsOfDifferentKindsOnOneKeyApplyInIssueOrder() {
        Session session = open();
        CompletableFuture<CommitResult> created =
                session.commit(Commit.builder().create(A, Bytes.utf8("1")).build());
        CompletableFuture<Optional<Entry>> present = session.get(A, Read.LATEST);
        CompletableFuture<CommitResult> deleted =
                session.commit(Commit.builder().delete(A).build());
        CompletableFuture<Optional<Entry>> absent = session.get(A, Read.LATEST);
        CompletableFuture<CommitResult> again =
                session.commit(Commit.builder().createOwned(A, Bytes.utf8("2")).build());
        assertThat(await(present))
                .map(Entry::createRevision)
                .contains(await(created).revision());
        await(deleted);
        assertThat(await(absent)).isEmpty();
        assertThat(existing(session, A).createRevision()).isEqualTo(await(again).revision());
    }

    @Test
    @Guarantee(3)
    default void operationsIssuedOnTheEventLoopKeepTheirOrderToo() {
        Session session = open();
        create(session, A, "start");
        List<CompletableFuture<CommitResult>> updates = new ArrayList<>();
        CompletableFuture<Void> issued = new CompletableFuture<>();
        session.eventLoop().execute(() -> {
            updates.addAll(issueUpdates(session));
            issued.complete(null);
        });
        await(issued);
        assertRising(updates);
        assertThat(text(session, A)).isEqualTo("v" + (IN_FLIGHT - 1));
    }

    @Test
    default void writesCompleteAfterEarlierBatchesFromTheRoot() {
        Session outer = open();
        Key below = fixture().namespace().resolve("inner");
        Session inner =
                open(fixture().options("inner").toBuilder().namespace(below).build());
        Key watched = outer.location().resolve(A.toString());
        List<WatchBatch> batches = new CopyOnWriteArrayList<>();
        Watch watch = inner.watchAbsolute(watched, batches::add);
        try (watch) {
            eventually(() -> batches.size() == 1, "the first batch arrives");
            assertThat(inner.location()).isEqualTo(outer.location().child("inner"));

            create(outer, A, "first");
            int beforeTicket = await(inner.enqueue(QUEUE, "w", null).thenApply(ticket -> batches.size()));
            assertThat(beforeTicket).isEqualTo(2);
            update(outer, A, "second");
            Commit commit = Commit.builder().create(B, null).build();
            int beforeCommit = await(inner.commit(commit).thenApply(result -> batches.size()));
            assertThat(beforeCommit).isEqualTo(3);
        }
        assertThat(batches.get(2).changes()).extracting(WatchBatch.Change::key).containsExactly(watched);
    }
}
