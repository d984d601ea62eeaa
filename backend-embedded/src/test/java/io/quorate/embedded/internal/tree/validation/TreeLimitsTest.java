package io.quorate.embedded.internal.tree.validation;

import static io.quorate.embedded.internal.tree.Fixture.commit;
import static io.quorate.embedded.internal.tree.Fixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Bytes;
import io.quorate.embedded.internal.tree.Fixture;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import org.junit.jupiter.api.Test;

/** The leader refuses a request that would exceed a limit, and accepts it once there is room. */
class TreeLimitsTest {

    private static final int CHILDREN = 5;
    private static final long BYTES = 1_600;
    private static final int SESSIONS = 2;
    private static final int EPHEMERALS = 3;

    private static TreeLimits limits(int nodes, long bytes) {
        return new TreeLimits(1_000, 16, 4_000, CHILDREN, nodes, bytes, SESSIONS, EPHEMERALS, 1_000, 8);
    }

    private static void assertExceeded(Fixture at, Result result, LimitKind limit, long bound) {
        assertThat(result).isInstanceOfSatisfying(Result.LimitExceeded.class, exceeded -> {
            assertThat(exceeded.limit()).isEqualTo(limit);
            assertThat(exceeded.bound()).isEqualTo(bound);
            assertThat(exceeded.actual()).isGreaterThan(bound);
        });
        at.state.checkInvariants();
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void bytesOfAllEntriesAreLimitedUntilADeletionFreesSome() {
        Fixture small = new Fixture(limits(100, BYTES));
        long session = small.open();
        Bytes value = Bytes.of(new byte[600]);
        assertThat(small.run(small.write(session, commit().create(key("/a"), value))))
                .isEqualTo(Result.Done.INSTANCE);
        Result result = Result.Done.INSTANCE;
        for (int i = 0; i < 10 && result == Result.Done.INSTANCE; i++) {
            result = small.run(small.write(session, commit().create(key("/b" + i), value)));
        }
        assertExceeded(small, result, LimitKind.TOTAL_BYTES, BYTES);
        assertThat(small.run(small.write(session, commit().delete(key("/a"))))).isEqualTo(Result.Done.INSTANCE);
        assertThat(small.run(small.write(session, commit().create(key("/c"), value))))
                .isEqualTo(Result.Done.INSTANCE);
    }

    @Test
    void limitAboveItsUpperBoundIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new TreeLimits(TreeLimits.HARD_DATA_BYTES + 1, 16, 4_000, 5, 9, 1_000, 2, 3, 1_000, 8))
                .withMessageContaining("dataBytes must be between 1 and " + TreeLimits.HARD_DATA_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TreeLimits(1_000, 16, TreeLimits.HARD_TXN_BYTES + 1, 5, 9, 1_000, 2, 3, 1_000, 8))
                .withMessageContaining("txnBytes");
    }

    /**
     * Each session stores the results that its client has not acknowledged, so many sessions would fill a small heap.
     */
    @Test
    void smallestMemberLimitsTheNumberOfSessions() {
        assertThat(TreeLimits.DEFAULT.within(16 << 20).sessions()).isEqualTo(1024);
        assertThat(TreeLimits.DEFAULT.within(1).sessions()).isEqualTo(64);
        assertThat(TreeLimits.DEFAULT.within(Long.MAX_VALUE)).isEqualTo(TreeLimits.DEFAULT);
    }
}
