package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Watches show the truth: each batch leads to a state that was committed, and no reply overtakes it. */
interface WatchTruthContract extends ContractWorld {

    // ------------------------------------------------------------ every batch is the truth

    /** Both keys change in each commit, so a view that shows two different numbers has seen half a commit. */
    @Test
    @Guarantee(4)
    default void commitIsNeverSeenHalfApplied() {
        Session watcher = open("watcher");
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        List<Session> writers = List.of(watcher, openElsewhere("writer-1"), openElsewhere("writer-2"));
        await(watcher.commit(Commit.builder()
                .create(A, Bytes.utf8("start"))
                .create(B, Bytes.utf8("start"))
                .build()));
        List<CompletableFuture<CommitResult>> commits = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Bytes value = Bytes.utf8("v" + i);
            commits.add(writers.get(i % 3)
                    .commit(Commit.builder().update(A, value).update(B, value).build()));
        }
        long last = commits.stream()
                .mapToLong(commit -> await(commit).revision())
                .max()
                .orElseThrow();
        eventually(() -> view.revision() >= last, "the last commit is seen");
        assertThat(view.moments()).allSatisfy(moment -> {
            Entry a = moment.entries().get(A);
            Entry b = moment.entries().get(B);
            assertThat(a == null).isEqualTo(b == null);
            if (a != null && b != null) {
                assertThat(a.modRevision()).isEqualTo(b.modRevision());
                assertThat(a.value()).isEqualTo(b.value());
            }
        });
    }

    /** All that happened is known from the results of the commits, and every view is compared with it. */
    @Test
    @Guarantee({4, 5})
    default void viewIsTheTruthAtTheRevisionOfEachBatch() {
        Session watcher = open("watcher");
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        RandomWriters writers = new RandomWriters(List.of(watcher, openElsewhere("writer")));
        await(writers.run(80));
        long last = await(writers.finish());
        eventually(() -> view.revision() >= last, "the last commit is seen");
        writers.check(view);
    }

    @Test
    @Guarantee({4, 5})
    default void viewIsTheTruthAcrossReconnections() {
        fixture().require(FaultKind.CUT);
        Session watcher = openElsewhere("watcher");
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        RandomWriters writers = new RandomWriters(List.of(open("writer-1"), open("writer-2")));
        for (int i = 0; i < 5; i++) {
            CompletableFuture<?> writing = writers.run(15);
            fixture().cut(watcher);
            eventually(() -> watcher.state() == SessionState.SUSPENDED, "the session is suspended");
            await(writing);
            fixture().restore(watcher);
            // Without this wait, the five cuts merge into one outage, which can outlast the session.
            eventually(() -> watcher.state() == SessionState.CONNECTED, "the session is connected again");
        }
        long last = await(writers.finish());
        eventually(() -> view.revision() >= last, "the last commit is seen");
        writers.check(view);
    }

    /** Sessions that create, update and delete a few keys at random, and the history that results. */
    final class RandomWriters {

        private static final List<Key> KEYS =
                List.of(A, B, PARENT.child("c"), PARENT.child("d").child("e"), PARENT.child("d"));

        final ConcurrentSkipListMap<Long, Map<Key, @Nullable Bytes>> truth = new ConcurrentSkipListMap<>();
        private final List<Session> sessions;
        private final Random random = new Random(20);
        private final AtomicInteger values = new AtomicInteger();

        RandomWriters(List<Session> sessions) {
            this.sessions = sessions;
        }

        CompletableFuture<?> run(int commits) {
            List<CompletableFuture<?>> all = new ArrayList<>();
            for (int i = 0; i < commits; i++) {
                Session session = sessions.get(random.nextInt(sessions.size()));
                all.add(tryOne(session, KEYS.get(random.nextInt(KEYS.size())), random.nextInt(3)));
            }
            return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
        }

        /**
         * Writes again and returns the revision. A view must come to it, but need not come to that of a deletion just
         * after a creation, which together change nothing.
         */
        CompletableFuture<Long> finish() {
            Key key = PARENT.child("last");
            Bytes value = Bytes.utf8("last");
            return sessions.get(0)
                    .commit(Commit.builder().create(key, value).build())
                    .thenApply(result -> {
                        truth.put(result.revision(), Map.of(key, value));
                        return result.revision();
                    });
        }

        private CompletableFuture<?> tryOne(Session session, Key key, int kind) {
            Bytes value = Bytes.utf8("v" + values.incrementAndGet());
            Commit commit = switch (kind) {
                case 0 -> Commit.builder().create(key, value).build();
                case 1 -> Commit.builder().update(key, value).build();
                default -> Commit.builder().delete(key).build();
            };
            return session.commit(commit).handle((result, failure) -> {
                if (failure == null) {
                    Map<Key, @Nullable Bytes> change = new HashMap<>();
                    change.put(key, kind == 2 ? null : value);
                    truth.put(result.revision(), change);
                }
                return null;
            });
        }

        /** Parents come without a value of their own and are left out of the comparison. */
        void check(RecordedView view) {
            for (RecordedView.Moment moment : view.moments()) {
                Map<Key, Bytes> expected = new TreeMap<>();
                truth.headMap(moment.batch().revision(), true)
                        .values()
                        .forEach(change -> change.forEach((key, value) -> {
                            if (value == null) {
                                expected.remove(key);
                            } else {
                                expected.put(key, value);
                            }
                        }));
                Map<Key, Bytes> seen = new TreeMap<>();
                moment.entries()
                        .forEach((key, entry) -> entry.optionalValue().ifPresent(value -> seen.put(key, value)));
                assertThat(seen).as("view at %s", moment.batch()).isEqualTo(expected);
            }
        }
    }

    @Test
    @Guarantee(4)
    default void latestStateAlwaysArrives() {
        Session watcher = open("watcher");
        Session writer = openElsewhere("writer");
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        create(writer, A, "start");
        List<CompletableFuture<CommitResult>> commits = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            commits.add(writer.commit(updating(A, "v" + i)));
        }
        commits.forEach(this::await);
        eventually(() -> view.shows(A, "v49"), "the last value arrives");
        Snapshot snapshot = await(watcher.snapshot(PARENT));
        assertThat(view.entries().values()).containsExactlyElementsOf(snapshot.entries());
    }

    // ------------------------------------------------------------ replies and batches

    @Test
    @Guarantee(4)
    default void replyOfACommitDoesNotOvertakeItsBatch() {
        Session session = open();
        RecordedView view = begunWatching(session, PARENT, Watch.Scope.SUBTREE);
        List<CompletableFuture<?>> checks = new ArrayList<>();
        checks.add(session.commit(Commit.builder().create(A, null).build())
                .thenAccept(result -> assertThat(view.revision()).isGreaterThanOrEqualTo(result.revision())));
        for (int i = 0; i < 30; i++) {
            checks.add(session.commit(updating(A, "v" + i))
                    .thenAccept(result -> assertThat(view.revision()).isGreaterThanOrEqualTo(result.revision())));
        }
        checks.forEach(this::await);
    }

    @Test
    @Guarantee(4)
    default void replyOfAReadDoesNotOvertakeTheBatchThatShowsTheSame() {
        Session watcher = open("watcher");
        Session writer = openElsewhere("writer");
        create(writer, A, "start");
        RecordedView view = begunWatching(watcher, PARENT, Watch.Scope.SUBTREE);
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            checks.add(writer.commit(updating(A, "v" + i)));
            checks.add(watcher.get(A, i % 2 == 0 ? Read.LATEST : Read.ANY)
                    .thenAccept(read -> assertThat(view.revision())
                            .isGreaterThanOrEqualTo(read.orElseThrow().modRevision())));
            checks.add(watcher.snapshot(PARENT)
                    .thenAccept(snapshot -> assertThat(view.revision())
                            .isGreaterThanOrEqualTo(
                                    snapshot.entry(A).orElseThrow().modRevision())));
        }
        checks.forEach(this::await);
    }

    @Test
    @Guarantee({4, 8})
    default void replyOfAnEnqueueDoesNotOvertakeItsBatch() {
        Session session = open();
        RecordedView view = begunWatching(session, QUEUE, Watch.Scope.QUEUE);
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            checks.add(session.enqueue(QUEUE, "w", null).thenAccept(ticket -> {
                assertThat(view.places()).contains(ticket.place());
                assertThat(view.revision()).isGreaterThanOrEqualTo(ticket.revision());
            }));
        }
        checks.forEach(this::await);
    }

    @Test
    @Guarantee({4, 9})
    default void originalResultOfALostReplyDoesNotOvertakeTheBatchEither() {
        fixture().require(FaultKind.LOSE_REPLY);
        Session session = open();
        create(session, A, "start");
        RecordedView view = begunWatching(session, PARENT, Watch.Scope.SUBTREE);
        fixture().loseNextReply(session);
        await(session.commit(updating(A, "end"))
                .thenAccept(result -> assertThat(view.revision()).isGreaterThanOrEqualTo(result.revision())));
    }
}
