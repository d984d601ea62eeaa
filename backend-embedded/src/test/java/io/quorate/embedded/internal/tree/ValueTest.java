package io.quorate.embedded.internal.tree;

import static io.quorate.embedded.internal.tree.Fixture.commit;
import static io.quorate.embedded.internal.tree.Fixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A node reuses the array of its value. Readers and other members must not notice that. */
class ValueTest {

    private static final Key KEY = key("/a");
    private static final int NONE = -1;
    private static final int[] LENGTHS = {NONE, 0, 1, 31, 32, 33, 100, 131, 132, 133, 300};

    private final Random random = new Random(1);
    private final Fixture member = new Fixture();
    private final long session = member.open();

    @Test
    void valueAndDigestDoNotDependOnTheEarlierValue() {
        for (int before : LENGTHS) {
            for (int after : LENGTHS) {
                Bytes value = value(after);
                StateMachine updated = stateAfter(value(before), value);
                StateMachine fresh = stateAfter(null, value);

                assertThat(updated.get(KEY).orElseThrow().value()).isEqualTo(value);
                assertThat(new PathReader(updated).data("/a")).isEqualTo(NodeChange.dataOf(value));
                assertThat(new PathReader(updated).stat("/a")).isEqualTo(new PathReader(fresh).stat("/a"));
                assertThat(updated.totalBytes()).isEqualTo(fresh.totalBytes());
                assertThat(updated.digest()).isEqualTo(fresh.digest());
                assertThat(snapshot(updated)).containsExactlyElementsOf(snapshot(fresh));
            }
        }
    }

    /** The members of one process apply the same objects, and one of them may lag. */
    @Test
    void laterWritesDoNotChangeATransaction() {
        List<Bytes> values = List.of(Bytes.utf8("one"), Bytes.utf8("two"), Bytes.utf8("longer"), Bytes.utf8("latest"));
        List<Txn> applied = new ArrayList<>();
        for (Bytes value : values) {
            Commit.Builder change = applied.isEmpty() ? commit().create(KEY, value) : commit().update(KEY, value);
            Txn txn = (Txn) member.judge(member.write(session, change));
            member.state.apply(member.state.appliedIndex() + 1, member.proposals.remove());
            applied.add(txn);
        }

        Fixture lagging = new Fixture();
        lagging.open();
        for (int i = 0; i < values.size(); i++) {
            lagging.state.apply(lagging.state.appliedIndex() + 1, applied.get(i));
            assertThat(lagging.state.get(KEY).orElseThrow().value()).isEqualTo(values.get(i));
        }
    }

    @Test
    void laterWritesDoNotChangeWhatAClientHasRead() {
        member.run(member.write(session, commit().create(KEY, Bytes.utf8("one"))));
        byte[] read = new PathReader(member.state).data("/a");

        member.run(member.write(session, commit().update(KEY, Bytes.utf8("two"))));

        assertThat(read).isEqualTo(Bytes.utf8("one").toByteArray());
    }

    @Test
    void nodeKeepsItsArrayWhileItsValuesHaveSimilarLengths() {
        Znode node = new Znode(null, "", NodeKind.PERSISTENT);
        node.setData(new byte[99]);
        node.setData(new byte[100]);
        byte[] array = node.array;

        for (int length = 84; length <= 116; length++) {
            node.setData(new byte[length]);
            assertThat(node.array).isSameAs(array);
        }
    }

    @Test
    void arrayIsNeverMuchLongerThanTheValue() {
        Znode node = new Znode(null, "", NodeKind.PERSISTENT);
        for (int length = 300; length >= 0; length--) {
            node.setData(new byte[length]);
            assertThat(node.array).hasSizeBetween(length, length + 32);
        }
    }

    private @Nullable Bytes value(int length) {
        if (length == NONE) {
            return null;
        }
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.of(bytes);
    }

    private static StateMachine stateAfter(@Nullable Bytes first, @Nullable Bytes second) {
        Fixture fixture = new Fixture();
        long writer = fixture.open();
        fixture.run(fixture.write(writer, commit().create(KEY, first)));
        fixture.run(fixture.write(writer, commit().update(KEY, second)));
        return fixture.state;
    }

    private static List<byte[]> snapshot(StateMachine state) {
        try (SnapshotWriter writer = state.beginSnapshot()) {
            while (!writer.isEnded()) {
                writer.advance(1024);
            }
            return writer.take();
        }
    }
}
