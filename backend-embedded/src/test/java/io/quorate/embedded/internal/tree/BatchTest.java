package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.spi.Listing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Batches of sessions that do not number them. */
final class BatchTest {

    private static final int ANY = TreeOp.ANY_VERSION;

    private final Fixture leader = new Fixture();
    private final long session = leader.open();

    private Result run(long connection, TreeOp... ops) {
        return leader.run(new Request.Batch(session, connection, List.of(), List.of(ops)));
    }

    private Result runAs(AccessList.Identity client, TreeOp... ops) {
        return leader.run(new Request.Batch(session, 1, List.of(client), List.of(ops)));
    }

    private static TreeOp create(String path, CreateMode mode) {
        return new TreeOp.Create(path, null, mode, 0, AccessList.OPEN);
    }

    private static TreeOp update(String path, int version) {
        return new TreeOp.Update(path, Bytes.utf8("x"), version);
    }

    @Test
    void onlyTheConnectionThatWasClaimedLastIsHeard() {
        assertThat(run(1, create("/a", CreateMode.PERSISTENT))).isEqualTo(Result.Done.INSTANCE);
        assertThat(run(2, create("/b", CreateMode.PERSISTENT))).isEqualTo(new Result.Moved());
        leader.run(new Request.Claim(session, 2));
        assertThat(run(2, create("/b", CreateMode.PERSISTENT))).isEqualTo(Result.Done.INSTANCE);
        assertThat(run(1, new TreeOp.Delete("/b", ANY))).isEqualTo(new Result.Moved());
    }

    @Test
    void changedNodesAreThoseBehindEachChange() {
        leader.state.changedNodes();
        run(1, create("/a", CreateMode.PERSISTENT), update("/a", 0), create("/a/b", CreateMode.PERSISTENT));
        List<Stat> stats = leader.state.changedNodes().stream()
                .map(node -> node.stat().orElseThrow())
                .toList();
        assertThat(stats).extracting(Stat::version).containsExactly(0, 1, 0);
        assertThat(stats).extracting(Stat::children).containsExactly(0, 0, 0);
    }

    @Test
    void accessListsBindTheClientsOfAPort() {
        AccessList.Identity ann = new AccessList.Identity("digest", "ann:hash");
        AccessList.Identity bob = new AccessList.Identity("digest", "bob:hash");
        AccessList own =
                new AccessList(List.of(new AccessList.Grant(31, ann), new AccessList.Grant(AccessList.READ, bob)));
        runAs(ann, new TreeOp.Create("/a", null, CreateMode.PERSISTENT, 0, own), create("/a/b", CreateMode.PERSISTENT));
        Result forbidden = new Result.Failed(Result.Reason.NOT_PERMITTED, 0);
        for (TreeOp op : List.of(
                update("/a", ANY),
                create("/a/c", CreateMode.PERSISTENT),
                new TreeOp.Delete("/a/b", ANY),
                new TreeOp.Permit("/a", AccessList.OPEN, ANY))) {
            assertThat(runAs(bob, op)).as("%s", op).isEqualTo(forbidden);
        }
        assertThat(runAs(bob, new TreeOp.Check("/a", 0))).isEqualTo(Result.Done.INSTANCE);
        assertThat(run(1, new TreeOp.Check("/a", 0))).isEqualTo(forbidden);
        assertThat(runAs(ann, new TreeOp.Permit("/a", AccessList.OPEN, 1)))
                .isEqualTo(new Result.Failed(Result.Reason.UNEXPECTED_REVISION, 0));
        // Each operation sees the access list that those before it have left.
        assertThat(runAs(ann, new TreeOp.Permit("/a", AccessList.READ_ONLY, 0), update("/a", ANY)))
                .isEqualTo(new Result.Failed(Result.Reason.NOT_PERMITTED, 1));
        assertThat(runAs(ann, new TreeOp.Permit("/a", AccessList.OPEN, 0))).isEqualTo(Result.Done.INSTANCE);
        assertThat(run(1, update("/a", ANY))).isEqualTo(Result.Done.INSTANCE);
        leader.state.checkInvariants();
    }

    @Test
    void sessionsOfThisProcessIgnoreAccessLists() {
        run(1, new TreeOp.Create("/a", null, CreateMode.PERSISTENT, 0, AccessList.READ_ONLY));
        Commit.Builder commit = Fixture.commit().update(Key.of("/a"), Bytes.utf8("x"));
        assertThat(leader.run(leader.write(leader.open(), commit))).isEqualTo(Result.Done.INSTANCE);
    }

    @Test
    void versionNeverBecomesTheOneThatStandsForAny() {
        assertThat(Znode.nextVersion(Integer.MAX_VALUE)).isEqualTo(Integer.MIN_VALUE);
        assertThat(Znode.nextVersion(-2)).isZero();
    }

    @Test
    void sessionsOfThisProcessDoNotSeeNamesThatNoKeyHas() {
        run(1, create("/quorate", CreateMode.PERSISTENT), create("/quorate/x", CreateMode.PERSISTENT));
        String path = "";
        for (int depth = 1; depth <= TreeOp.MAX_DEPTH; depth++) {
            path += "/d";
            assertThat(run(1, create(path, CreateMode.PERSISTENT))).isEqualTo(Result.Done.INSTANCE);
        }
        assertThat(run(1, create(path + "/d", CreateMode.PERSISTENT))).isInstanceOf(Result.LimitExceeded.class);
        assertThat(leader.state.snapshot(Key.ROOT).entries()).hasSize(Key.MAX_DEPTH);
        assertThat(leader.state.list(Key.ROOT, Listing.Content.KEYS).keys()).containsExactly(Key.of("/d"));
    }

    @Test
    void childrenOfOneTransactionAreOrderedByName() {
        run(1, create("/z", CreateMode.PERSISTENT));
        run(
                1,
                create("/c", CreateMode.PERSISTENT),
                create("/a", CreateMode.PERSISTENT),
                create("/b", CreateMode.PERSISTENT));
        assertThat(new PathReader(leader.state).children("/")).containsExactly("z", "a", "b", "c");
        leader.state.checkInvariants();
    }
}
