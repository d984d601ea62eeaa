package io.quorate.embedded.internal.tree;

import static io.quorate.embedded.internal.tree.Fixture.commit;
import static io.quorate.embedded.internal.tree.Fixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.spi.Listing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A snapshot contains the state at exactly one index, even if the state changes meanwhile. The loader refuses anything
 * else.
 */
public class SnapshotTest {

    /** A loop up to the largest number would never end. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void sessionWhoseNumbersWouldOverflowIsRefused() {
        BinaryOutput session = new BinaryOutput(16);
        session.octet(SnapshotWriter.SESSION);
        session.number(1);
        TxnCodec.writeOpenSession(session, new Txn.OpenSession(new byte[16], 10_000, "test", 1));
        session.number(Long.MAX_VALUE - TreeLimits.HARD_RESULTS);
        session.number(TreeLimits.HARD_RESULTS);
        for (int i = 0; i < TreeLimits.HARD_RESULTS; i++) {
            session.number(1);
            AnswerCodec.writeResult(session, Result.Done.INSTANCE);
        }
        byte[] header = new StateMachine().beginSnapshot().take().get(0);

        assertThatThrownBy(() -> load(List.of(header, session.toByteArray())))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("has acknowledged");
    }

    /** The log records that set these values are deleted one day. */
    @Test
    void snapshotContainsWhatTheLogSaidAboutTheEnsemble() {
        StateMachine state = new StateMachine();
        MembershipState membership =
                new MembershipState(MemberList.of("1 VOTER  \n"), Map.of(2, 77L), ZabConfig.NEWEST_FORMAT + 1);
        state.setMembership(membership);
        assertThat(load(write(state, 100)).membership()).isEqualTo(membership);
    }

    @Test
    void secondSnapshotIsRefusedWhileOneIsInProgress() {
        Fixture member = populated(3);
        SnapshotWriter writer = member.state.beginSnapshot();
        assertThatThrownBy(member.state::beginSnapshot).isInstanceOf(IllegalStateException.class);
        writer.close();
        writer.close();
        assertThat(writer.isEnded()).isTrue();
        assertThat(load(write(member.state, 10)).digest()).isEqualTo(member.state.digest());
    }

    @Test
    void chunkHasAboutTheRequestedSize() {
        Fixture member = populated(500);
        for (byte[] chunk : write(member.state, 1_000)) {
            assertThat(chunk.length).isLessThan(1_200);
        }
    }

    /** A longer chunk could not be read back. */
    @Test
    void chunksStayShortWhenManyLargeNodesAreDeletedAtOnce() {
        Fixture member = new Fixture();
        long session = member.open();
        for (int i = 0; i < 40; i++) {
            member.run(member.write(session, commit().create(key("/large-" + i), Bytes.of(new byte[100_000]))));
        }
        SnapshotWriter writer = member.state.beginSnapshot();
        Commit.Builder all = commit();
        for (int i = 0; i < 40; i++) {
            all.delete(key("/large-" + i));
        }
        member.run(member.write(session, all));
        int bytes = 0;
        while (!writer.isEnded()) {
            bytes = writer.advance(1_000);
        }
        List<byte[]> chunks = writer.take();
        assertThat(bytes).isPositive();
        assertThat(chunks)
                .hasSizeGreaterThan(3)
                .allSatisfy(chunk -> assertThat(chunk.length).isLessThan(1_200_000));
        assertThat(load(chunks).list(key("/"), Listing.Content.KEYS).keys()).hasSize(40);
    }

    @Test
    void everyTruncationIsRefused() {
        byte[] whole = whole(populated(5).state);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> load(List.of(cut))).isInstanceOf(MalformedDataException.class);
        }
        byte[] longer = Arrays.copyOf(whole, whole.length + 1);
        assertThatThrownBy(() -> load(List.of(longer))).isInstanceOf(MalformedDataException.class);
    }

    @Test
    void everyFlippedBitIsRefused() {
        byte[] whole = whole(populated(8).state);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            int at = bit;
            assertThatThrownBy(() -> load(List.of(flipped)))
                    .as("bit %s", at)
                    .isInstanceOf(MalformedDataException.class);
        }
    }

    @Test
    void severalMutationsAtOnceAreRefused() {
        byte[] whole = whole(populated(8).state);
        Random random = new Random(3);
        for (int i = 0; i < 20_000; i++) {
            byte[] mutated = whole.clone();
            for (int k = random.nextInt(4); k >= 0; k--) {
                mutated[random.nextInt(mutated.length)] ^= (byte) (1 + random.nextInt(255));
            }
            if (!Arrays.equals(mutated, whole)) {
                assertThatThrownBy(() -> load(List.of(mutated))).isInstanceOf(MalformedDataException.class);
            }
        }
    }

    @Test
    void missingOrRepeatedChunksAreRefused() {
        List<byte[]> chunks = write(populated(50).state, 200);
        for (int i = 0; i < chunks.size(); i++) {
            List<byte[]> missing = new ArrayList<>(chunks);
            missing.remove(i);
            assertThatThrownBy(() -> load(missing)).isInstanceOf(MalformedDataException.class);
            List<byte[]> doubled = new ArrayList<>(chunks);
            doubled.add(i, chunks.get(i));
            assertThatThrownBy(() -> load(doubled)).isInstanceOf(MalformedDataException.class);
        }
    }

    @Test
    void refusalNamesAnotherVersionOrFormat() {
        byte[] whole = whole(populated(2).state);
        for (int version : List.of(SnapshotWriter.VERSION - 1, SnapshotWriter.VERSION + 1)) {
            byte[] unknown = whole.clone();
            unknown[9] = (byte) version;
            assertThatThrownBy(() -> load(List.of(unknown)))
                    .isInstanceOf(MalformedDataException.class)
                    .hasMessageContaining("version " + version);
        }
        byte[] other = whole.clone();
        other[1] = 'x';
        assertThatThrownBy(() -> load(List.of(other)))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("not a snapshot");
    }

    @Test
    void emptyStateCanBeSavedAndLoaded() {
        StateMachine empty = new StateMachine();
        assertThat(load(write(empty, 10)).digest()).isEqualTo(empty.digest());
    }

    static Fixture populated(int nodes) {
        Fixture member = new Fixture();
        long session = member.open();
        for (int i = 0; i < nodes; i++) {
            member.run(member.write(session, commit().create(key("/n/" + i), Bytes.utf8("value " + i))));
        }
        member.run(member.write(session, commit().createOwned(key("/owned"), null)));
        member.run(member.enqueue(session, "/locks/one"));
        member.run(member.create(session, "/ttl", CreateMode.TTL_SEQUENTIAL, 500));
        return member;
    }

    public static List<byte[]> write(StateMachine state, int bytes) {
        List<byte[]> chunks = new ArrayList<>();
        SnapshotWriter writer = state.beginSnapshot();
        while (!writer.isEnded()) {
            writer.advance(bytes);
            chunks.addAll(writer.take());
        }
        return chunks;
    }

    private static byte[] whole(StateMachine state) {
        ByteBuffer whole = ByteBuffer.allocate(1 << 16);
        write(state, 1 << 12).forEach(whole::put);
        return Arrays.copyOf(whole.array(), whole.position());
    }

    public static StateMachine load(List<byte[]> chunks) {
        SnapshotLoader loader = new SnapshotLoader();
        chunks.forEach(chunk -> loader.accept(ByteBuffer.wrap(chunk)));
        return loader.finish();
    }
}
