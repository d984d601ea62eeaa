package io.quorate.embedded.sim;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.member.RuntimeFlaw;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader serves clients that do not number their requests, such as those of ZooKeeper. */
class LeadershipTest {

    private static final int CONTAINERS = 1_000;

    private final Swarm swarm = new Swarm(1);
    private final EngineWorld world;
    private final List<Result> results = new ArrayList<>();
    private EngineNode leader;
    private long session;

    LeadershipTest() {
        swarm.calm();
        world = new EngineWorld(3, swarm.times, 100_000, swarm, swarm.random, 0, RuntimeFlaw.NONE);
        leader = world.nodes()[0];
    }

    @BeforeEach
    void openSession() {
        for (EngineNode node : world.nodes()) {
            node.start();
        }
        run(20 * swarm.times.election());
        leader = requireNonNull(world.leader());
        ask(new Request.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 10_000, "client"));
        assertThat(results).containsExactly(Result.Done.INSTANCE);
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            for (EngineNode node : world.nodes()) {
                node.tick();
            }
            world.timeline().runFor(ObservedEnsemble.TICK);
        }
    }

    private void ask(Request request) {
        submit(request);
        run(2);
    }

    private void submit(Request request) {
        leader.member().requireServing().control(request, (index, result) -> {
            session = session == 0 ? index : session;
            results.add(result);
        });
        leader.planRun();
    }

    private Request.Batch batch(List<TreeOp> ops) {
        return new Request.Batch(session, 1, List.of(), ops);
    }

    @Test
    void isolatedLeaderRefusesNothing() {
        Request deletion = batch(List.of(new TreeOp.Delete("/created-elsewhere", -1)));
        ask(deletion);
        assertThat(results).hasSize(2).last().isInstanceOf(Result.Failed.class);

        cutOffLeader();
        ask(deletion);

        assertThat(leader.isEstablishedLeader()).isTrue();
        assertThat(results).as("answers without a quorum").hasSize(2);
    }

    @Test
    void readWaitsForAWriteThatOnlyFollowersHaveApplied() {
        int position = leader.id() - 1;
        EngineNode follower = world.nodes()[(position + 1) % 3];
        world.network().block((position + 1) % 3, position);
        world.network().block((position + 2) % 3, position);
        ask(batch(List.of(new TreeOp.Create("/new", null, CreateMode.PERSISTENT, 0, AccessList.OPEN))));
        long written = follower.member().applied();
        assertThat(written).isGreaterThan(leader.peer().commitIndex());

        List<Long> readAt = new ArrayList<>();
        leader.member().requireServing().joinRound(0, readAt::add, () -> {});
        leader.planRun();
        run(1);

        assertThat(readAt).containsExactly(written);
    }

    @Test
    void writeJustBeforeTheExpiryCheckKeepsItsSession() {
        // The session has been silent for 2 of its 1,000 ticks. Its timeout ends while the leader does not tick.
        run(997);
        world.timeline().runFor(2 * ObservedEnsemble.TICK);
        Commit commit = Commit.builder().create(Key.of("/late"), null).build();
        leader.member().requireServing().submit(new Request.Write(session, 1, 0, commit));

        run(5);

        assertThat(leader.member().state().session(session)).isPresent();
    }

    @Test
    void renewalStartsTheTimeoutAgain() {
        run(500);
        assertThat(renew()).isTrue();

        run(990);

        assertThat(leader.member().state().session(session)).isPresent();
    }

    @Test
    void newLeaderStartsTheTimeoutAgain() {
        run(500);
        EngineNode old = leader;
        cutOffLeader();
        for (int ticks = 0; leader.id() == old.id(); ticks++) {
            assertThat(ticks).as("ticks without a new leader").isLessThan(1_000);
            run(1);
            leader = requireNonNullElse(world.leader(), old);
        }

        run(990);

        assertThat(leader.member().state().session(session)).isPresent();
    }

    @Test
    void isolatedLeaderConfirmsNoRenewal() {
        cutOffLeader();

        assertThat(renew()).isFalse();
    }

    @Test
    void writeDoesNotOvertakeTheExpiryOfItsSession() {
        Key key = Key.of("/late");
        Commit commit = Commit.builder().create(key, null).build();

        leader.member().requireServing().expire(session);
        leader.member().requireServing().submit(new Request.Write(session, 1, 0, commit));
        run(5);

        assertThat(leader.member().state().session(session)).isEmpty();
        assertThat(leader.member().state().get(key)).isEmpty();
    }

    private void cutOffLeader() {
        int position = leader.id() - 1;
        for (int other = 0; other < world.nodes().length; other++) {
            if (other != position) {
                world.network().block(position, other);
                world.network().block(other, position);
            }
        }
    }

    /** Sends a renewal, and returns whether the leader confirms it. */
    private boolean renew() {
        AtomicBoolean isConfirmed = new AtomicBoolean();
        leader.member().requireServing().joinRound(session, index -> {}, () -> isConfirmed.set(true));
        leader.planRun();
        run(2);
        return isConfirmed.get();
    }

    @Test
    void thousandsOfEmptyContainersDisappearTogether() {
        for (int i = 0; i < CONTAINERS; i++) {
            String path = "/" + i;
            submit(batch(List.of(
                    new TreeOp.Create(path, null, CreateMode.CONTAINER, 0, AccessList.OPEN),
                    new TreeOp.Create(path + "/child", null, CreateMode.PERSISTENT, 0, AccessList.OPEN),
                    new TreeOp.Delete(path + "/child", -1))));
        }
        run(10);
        long begun = nodes();
        assertThat(begun).isGreaterThan(CONTAINERS);

        while (nodes() == begun) {
            run(1);
        }
        run(2);

        assertThat(nodes()).isEqualTo(begun - CONTAINERS);
    }

    private long nodes() {
        return leader.member().state().nodes();
    }
}
