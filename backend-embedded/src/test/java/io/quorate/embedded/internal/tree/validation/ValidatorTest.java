package io.quorate.embedded.internal.tree.validation;

import static io.quorate.embedded.internal.tree.Fixture.commit;
import static io.quorate.embedded.internal.tree.Fixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.Fixture;
import io.quorate.embedded.internal.tree.SnapshotTest;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import io.quorate.spi.Listing;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The leader judges each request once, on the state after all earlier proposals. */
class ValidatorTest {

    private static final Bytes VALUE = Bytes.utf8("v");

    @Test
    void overlayIsEmptyOnceEverythingIsApplied() {
        Fixture leader = new Fixture();
        long session = leader.open();
        for (int i = 0; i < 100; i++) {
            leader.judge(leader.write(session, commit().createOwned(key("/a/" + i), VALUE)));
        }
        leader.applyAll();
        leader.judge(new Request.CloseSession(Long.MAX_VALUE, true));
        assertThat(leader.validator.pending.proposals).isEmpty();
    }

    @Test
    void endOfASessionDeletesItsPendingNodesToo() {
        Fixture leader = new Fixture();
        long session = leader.open();
        long other = leader.open();
        leader.run(leader.write(session, commit().createOwned(key("/applied"), VALUE)));
        leader.run(leader.write(session, commit().createOwned(key("/taken"), VALUE)));
        leader.judge(leader.write(session, commit().createOwned(key("/pending"), VALUE)));
        leader.judge(leader.write(other, commit().delete(key("/taken"))));
        leader.judge(leader.write(other, commit().createOwned(key("/taken"), VALUE)));
        ValidationResult verdict = leader.judge(new Request.CloseSession(session, false));
        assertThat(((Txn) verdict).changes())
                .containsExactly(new NodeChange.Deleted("/applied"), new NodeChange.Deleted("/pending"));
        leader.applyAll();
        leader.state.checkInvariants();
        assertThat(leader.state.get(key("/taken"))).isPresent();
    }

    /** The whole cluster restarts and the session never returns (ZOOKEEPER-1367). Its end must delete its nodes. */
    @Test
    void sessionFromASnapshotCanBeClosed() {
        Fixture leader = new Fixture();
        long session = leader.open();
        leader.run(leader.write(session, commit().createOwned(key("/e"), VALUE)));
        StateMachine loaded = SnapshotTest.load(SnapshotTest.write(leader.state, 64));
        Validator validator = new Validator(loaded, TreeLimits.DEFAULT);
        ValidationResult verdict = validator.validate(new Request.CloseSession(session, true), 3, 0);
        assertThat(loaded.get(key("/e"))).isPresent();
        loaded.apply(3, ((Txn) verdict));
        assertThat(loaded.get(key("/e"))).isEmpty();
        loaded.checkInvariants();
    }

    /** In ZOOKEEPER-4306, the transaction that closes the session was larger than the members could read. */
    @Test
    @SuppressWarnings("ReferenceEquality")
    void endOfASessionAlwaysFitsATransaction() {
        Fixture leader = new Fixture();
        long session = leader.open();
        String parent = "/" + "p".repeat(255) + "/" + "p".repeat(255) + "/" + "p".repeat(255) + "/";
        Result result = Result.Done.INSTANCE;
        int created = 0;
        while (result == Result.Done.INSTANCE) {
            result = leader.run(leader.write(session, commit().createOwned(key(parent + created), VALUE)));
            created++;
        }
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.LimitExceeded.class,
                        exceeded -> assertThat(exceeded.limit()).isEqualTo(LimitKind.EPHEMERAL_PATH_BYTES));
        Txn end = (Txn) leader.judge(new Request.CloseSession(session, true));
        assertThat(new TxnCodec().encode(end)).hasSizeLessThan(TreeLimits.HARD_TXN_BYTES);
        leader.applyAll();
        assertThat(leader.state
                        .list(key(parent.substring(0, parent.length() - 1)), Listing.Content.KEYS)
                        .keys())
                .isEmpty();
    }

    @Test
    void commitThatExceedsATransactionChangesNothing() {
        Fixture leader = new Fixture();
        long session = leader.open();
        Commit.Builder commit = commit();
        for (int i = 0; i < 9; i++) {
            commit.create(key("/big/" + i), Bytes.of(new byte[512 * 1024]));
        }
        assertThat(leader.run(leader.write(session, commit)))
                .isInstanceOfSatisfying(
                        Result.LimitExceeded.class,
                        exceeded -> assertThat(exceeded.limit()).isEqualTo(LimitKind.TXN_BYTES));
        assertThat(leader.state.get(key("/big"))).isEmpty();
        leader.state.checkInvariants();
    }

    @Test
    void queueStaysInOrderWhenItsSequenceCounterWrapsAround() {
        Fixture leader = new Fixture();
        long session = leader.open();
        leader.run(leader.enqueue(session, "/q"));
        // Two thousand million real tickets would take too long.
        leader.setSequence("/q", Integer.MAX_VALUE - 1);
        for (int i = 0; i < 10; i++) {
            leader.run(leader.enqueue(session, "/q"));
        }
        List<Integer> sequences = leader.state.queue(key("/q"), Long.MAX_VALUE).stream()
                .map(place -> place.name().sequence())
                .toList();
        assertThat(sequences.subList(1, 11))
                .containsExactly(
                        Integer.MAX_VALUE - 1,
                        Integer.MAX_VALUE,
                        Integer.MIN_VALUE,
                        Integer.MIN_VALUE + 1,
                        Integer.MIN_VALUE + 2,
                        Integer.MIN_VALUE + 3,
                        Integer.MIN_VALUE + 4,
                        Integer.MIN_VALUE + 5,
                        Integer.MIN_VALUE + 6,
                        Integer.MIN_VALUE + 7);
        assertThat(leader.state.queue(key("/q"), Long.MAX_VALUE).subList(1, 11))
                .isSortedAccordingTo((a, b) -> TicketName.FIFO.compare(a.name(), b.name()));
    }

    @Test
    void ticketNamesThoseAheadAndHasTheHighestRevision() {
        Fixture leader = new Fixture();
        long session = leader.open();
        String first = path(leader.run(leader.enqueue(session, "/locks/one")));
        String second = path(leader.run(leader.enqueue(session, "/locks/one")));
        long revision = leader.state.appliedIndex();
        assertThat(leader.state.queue(key("/locks/one"), revision))
                .extracting(place -> place.key().toString())
                .containsExactly(first);
        assertThat(leader.state.get(key(second)).orElseThrow().createRevision()).isEqualTo(revision);
        leader.run(leader.dequeue(session, first));
        leader.run(leader.dequeue(session, second));
        assertThat(leader.run(leader.dequeue(session, second))).isEqualTo(new Result.Dequeued(false));
        reapUntilNothingIsLeft(leader);
        assertThat(leader.state.nodes()).isEqualTo(1);
        String anew = path(leader.run(leader.enqueue(session, "/locks/one")));
        assertThat(leader.state.get(key(anew)).orElseThrow().createRevision()).isGreaterThan(revision);
    }

    @Test
    void firstTicketIsFoundBesideOneThatHasLeft() {
        Fixture leader = new Fixture();
        long session = leader.open();
        leader.run(leader.write(
                session, commit().create(key("/locks"), Bytes.EMPTY).create(key("/locks/note"), Bytes.EMPTY)));
        String first = path(leader.run(leader.enqueue(session, "/locks")));
        String left = path(leader.run(leader.enqueue(session, "/locks")));
        leader.run(leader.dequeue(session, left));

        assertThat(leader.state.firstBeside(key(left)))
                .hasValueSatisfying(place -> assertThat(place.key()).isEqualTo(key(first)));
        assertThat(leader.state.firstBeside(key("/locks/note"))).isEmpty();
        leader.run(leader.dequeue(session, first));
        assertThat(leader.state.firstBeside(key(left))).isEmpty();
    }

    @Test
    void nodeWhosePathIsTooLongForAKeyIsNoTicket() {
        Fixture leader = new Fixture();
        long session = leader.open();
        String queue = ("/" + "q".repeat(193)).repeat(5);
        String first = path(leader.run(leader.enqueue(session, queue)));
        String foreign = queue + "/" + "z".repeat(16) + "-" + "f".repeat(32) + "-0000000000";
        leader.run(leader.create(session, foreign, CreateMode.EPHEMERAL, 0));
        String last = path(leader.run(leader.enqueue(session, queue)));

        assertThat(leader.state.queue(key(queue), Long.MAX_VALUE))
                .extracting(place -> place.key().toString())
                .containsExactly(first, last);
        leader.run(leader.dequeue(session, first));
        assertThat(leader.state.firstBeside(key(first)))
                .hasValueSatisfying(place -> assertThat(place.key()).isEqualTo(key(last)));
    }

    @Test
    void nestedQueuesCanBeJoinedTogetherInAnyOrder() {
        Fixture leader = new Fixture();
        long session = leader.open();
        leader.run(leader.enqueue(session, "/a/b/c", "/a/b", "/a"));
        leader.run(leader.enqueue(session, "/a", "/a/b", "/a/b/c"));
        for (String queue : List.of("/a", "/a/b", "/a/b/c")) {
            assertThat(leader.state.queue(key(queue), Long.MAX_VALUE)).hasSize(2);
        }
    }

    @Test
    void valueThatFitsOneTicketButNotAllIsRefused() {
        Fixture leader = new Fixture();
        long session = leader.open();
        List<Key> queues = IntStream.range(0, 9).mapToObj(i -> key("/q/" + i)).toList();
        Bytes value = Bytes.of(new byte[leader.limits.dataBytes()]);
        Result result = leader.run(new Request.Enqueue(session, 1, 0, queues, "w", Fixture.ID, value));
        assertThat(result)
                .isEqualTo(new Result.LimitExceeded(
                        LimitKind.TXN_BYTES, 0, leader.limits.txnBytes(), 9L * leader.limits.dataBytes()));
        assertThat(leader.state.nodes()).isEqualTo(1);
    }

    private static void reapUntilNothingIsLeft(Fixture leader) {
        List<String> paths = leader.state.reapable(Long.MAX_VALUE, leader.now, 10);
        while (!paths.isEmpty()) {
            leader.run(new Request.Reap(paths));
            paths = leader.state.reapable(Long.MAX_VALUE, leader.now, 10);
        }
    }

    @Test
    void containerIsReapedOnlyIfItWasEmptyBefore() {
        Fixture leader = new Fixture();
        long session = leader.open();
        for (String path : List.of("/first", "/first/child", "/second", "/second/child")) {
            leader.run(leader.create(
                    session, path, path.endsWith("child") ? CreateMode.PERSISTENT : CreateMode.CONTAINER, 0));
        }
        leader.run(leader.write(session, commit().delete(key("/first/child"))));
        long before = leader.state.appliedIndex();
        leader.run(leader.write(session, commit().delete(key("/second/child"))));

        assertThat(leader.state.reapable(before - 1, leader.now, 10)).isEmpty();
        assertThat(leader.state.reapable(before, leader.now, 10)).containsExactly("/first");
        assertThat(leader.state.reapable(before + 1, leader.now, 10)).containsExactly("/first", "/second");
    }

    @Test
    void deepContainersAreReapedInTransactionsOfLimitedSize() {
        Fixture leader = new Fixture();
        long session = leader.open();
        List<String> spent = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            Key deepest = key("/" + i + "/level".repeat(30));
            leader.run(new Request.Enqueue(session, i + 1L, i, List.of(deepest), "w", Fixture.ID, VALUE));
            spent.add(deepest.toString());
        }
        leader.run(new Request.CloseSession(session, false));

        assertThat(leader.state.reapable(Long.MAX_VALUE, leader.now, 256)).containsExactlyElementsOf(spent);
        ValidationResult reaped = leader.judge(new Request.Reap(spent));

        assertThat(((Txn) reaped).changes()).hasSizeBetween(2_000, 2_100);
    }

    @Test
    void unusedContainerIsReapedOnlyIfAllowedAndOld() {
        Fixture leader = new Fixture();
        long session = leader.open();
        List<String> paths = List.of("/unused", "/used", "/about-to-be-used");
        paths.forEach(path -> leader.run(leader.create(session, path, CreateMode.CONTAINER, 0)));
        leader.run(leader.create(session, "/used/child", CreateMode.PERSISTENT, 0));
        leader.judge(leader.create(session, "/about-to-be-used/child", CreateMode.PERSISTENT, 0));

        assertThat(leader.state.unusedContainers(leader.now, 10)).isEmpty();
        assertThat(leader.state.unusedContainers(leader.now + 1, 10)).containsExactly("/unused", "/about-to-be-used");
        assertThat(leader.judge(new Request.Reap(paths))).isEqualTo(new ValidationResult.Nothing());
        leader.validator.allowReapingUnusedBefore(leader.now);
        assertThat(leader.judge(new Request.Reap(paths))).isEqualTo(new ValidationResult.Nothing());
        leader.validator.allowReapingUnusedBefore(leader.now + 1);
        assertThat(((Txn) leader.judge(new Request.Reap(paths))).changes())
                .containsExactly(new NodeChange.Deleted("/unused"));
    }

    @Test
    void childlessNodeIsReapedAfterItsTimeToLive() {
        Fixture leader = new Fixture();
        long session = leader.open();
        leader.run(leader.create(session, "/t", CreateMode.TTL, 100));
        leader.now += 100;
        assertThat(leader.state.reapable(Long.MAX_VALUE, leader.now, 10)).isEmpty();
        leader.now++;
        assertThat(leader.state.reapable(Long.MAX_VALUE, leader.now, 10)).containsExactly("/t");
        leader.judge(leader.write(session, commit().update(key("/t"), VALUE)));
        assertThat(leader.judge(new Request.Reap(List.of("/t")))).isEqualTo(new ValidationResult.Nothing());
    }

    @Test
    void usedIndexIsRefused() {
        Fixture leader = new Fixture();
        leader.open();
        assertThatThrownBy(() -> leader.validator.validate(leader.openRequest(), 1, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("index 1");
    }

    @Test
    void sessionCanOnlyBeResumedWithItsPassword() {
        Fixture leader = new Fixture();
        Request.OpenSession request = leader.openRequest();
        long session = leader.nextIndex();
        leader.run(request);
        assertThat(leader.state.authenticates(session, request.password())).isTrue();
        assertThat(leader.state.authenticates(session, new byte[16])).isFalse();
        assertThat(leader.state.authenticates(session, new byte[15])).isFalse();
        assertThat(leader.state.authenticates(session + 1, request.password())).isFalse();
    }

    @Test
    void repeatedOpeningReturnsTheExistingSession() {
        Fixture leader = new Fixture();
        Request.OpenSession request = leader.openRequest();
        long session = leader.nextIndex();
        assertThat(leader.judge(request)).isInstanceOf(Txn.class);
        ValidationResult.Answer first = new ValidationResult.Answer(session, Result.Done.INSTANCE);
        assertThat(leader.judge(request)).isEqualTo(first);
        leader.applyAll();
        leader.validator = new Validator(leader.state, leader.limits);
        assertThat(leader.judge(request)).isEqualTo(first);
        leader.judge(new Request.CloseSession(session, false));
        assertThat(leader.judge(request)).isInstanceOf(Txn.class);
    }

    private static String path(Result result) {
        return ((Result.Created) result).paths().get(0);
    }
}
