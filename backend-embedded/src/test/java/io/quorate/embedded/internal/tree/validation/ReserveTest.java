package io.quorate.embedded.internal.tree.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.Fixture;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a port cannot use up what the members' own clients need. */
final class ReserveTest {

    private static Fixture leader(int children, int nodes, long bytes) {
        return new Fixture(new TreeLimits(1_000, 16, 4_000, children, nodes, bytes, 64, 100, 10_000, 8));
    }

    /** Opens sessions of one owner until the leader refuses, and returns their number. */
    private static int openAll(Fixture leader, String owner) {
        int opened = 0;
        while (leader.run(new Request.OpenSession(leader.openRequest().password(), 1_000, owner))
                instanceof Result.Done) {
            opened++;
        }
        return opened;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionsRemainForOtherAddressesAndForOwnClients(boolean leaderChanges) {
        Fixture leader = leader(100, 100, 100_000);
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.1")).isEqualTo(48);
        if (leaderChanges) {
            leader.validator = new Validator(leader.state, leader.limits);
        }
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.1")).isZero();
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.2")).isEqualTo(4);
        leader.run(new Request.CloseSession(leader.state.appliedIndex(), false));
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.2")).isOne();
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.3")).isEqualTo(4);
        assertThat(openAll(leader, SessionView.PORT_OWNER + "10.0.0.4")).isZero();
        assertThat(openAll(leader, "application")).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"128, 1000000", "1000, 30000"})
    void portClientGetsATicketWhenItsDataIsRefused(int nodes, long bytes) {
        Fixture leader = leader(1_000, nodes, bytes);
        long port = leader.open();
        Result result = Result.Done.INSTANCE;
        while (result instanceof Result.Done) {
            result = leader.run(leader.create(port, "/n", CreateMode.PERSISTENT_SEQUENTIAL, 0));
        }

        assertThat(leader.run(leader.create(port, "/queue", CreateMode.CONTAINER, 0)))
                .isEqualTo(Result.Done.INSTANCE);
        assertThat(leader.run(leader.create(port, "/queue/t", CreateMode.EPHEMERAL_SEQUENTIAL, 0)))
                .isEqualTo(Result.Done.INSTANCE);
    }

    @ParameterizedTest
    @CsvSource({"CHILDREN, 16, 100, 100000", "NODES, 100, 16, 100000", "TOTAL_BYTES, 100, 100, 4000"})
    void ownClientWritesWhenPortClientsAreRefused(LimitKind limit, int children, int nodes, long bytes) {
        Fixture leader = leader(children, nodes, bytes);
        long port = leader.open();
        Request create = leader.create(port, "/n", CreateMode.PERSISTENT_SEQUENTIAL, 0);
        Result result = leader.run(create);
        while (result instanceof Result.Done) {
            result = leader.run(create);
        }
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.LimitExceeded.class,
                        refusal -> assertThat(refusal.limit()).isEqualTo(limit));

        assertThat(leader.run(leader.write(leader.open(), Fixture.commit().create(Key.of("/own"), Bytes.EMPTY))))
                .isEqualTo(Result.Done.INSTANCE);

        // A deletion is the way back, although the state is now above the limit of the port.
        for (String path : List.of("/n0000000000", "/n0000000001")) {
            TreeOp delete = new TreeOp.Delete(path, TreeOp.ANY_VERSION);
            assertThat(leader.run(new Request.Batch(port, 1, List.of(), List.of(delete))))
                    .isEqualTo(Result.Done.INSTANCE);
        }
        assertThat(leader.run(create)).isEqualTo(Result.Done.INSTANCE);
    }
}
