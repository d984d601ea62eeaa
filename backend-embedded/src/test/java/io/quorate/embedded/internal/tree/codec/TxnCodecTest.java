package io.quorate.embedded.internal.tree.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A decoded transaction equals the encoded one. Any other input causes one exception, and no allocation beyond its
 * length.
 */
class TxnCodecTest {

    private static final byte[] PASSWORD = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};

    @SuppressWarnings("NullAway") // It overlooks, in class files, that an array may be null.
    static final List<Txn> SAMPLES = List.of(
            new Txn.NoOp(),
            new Txn.OpenSession(PASSWORD, 15_000, "Zo\u00eb \ud83d\udd12", 1_700_000_000_000L),
            new Txn.OpenSession(PASSWORD, Integer.MAX_VALUE, "o".repeat(128), -1),
            new Txn.CloseSession(7, true, 5, List.of()),
            new Txn.CloseSession(
                    Long.MAX_VALUE,
                    false,
                    Long.MIN_VALUE,
                    List.of(new NodeChange.Deleted("/a"), new NodeChange.Deleted("/b/c"))),
            new Txn.Reap(12, List.of(new NodeChange.Deleted("/\u00e9t\u00e9/\u6f22"))),
            new Txn.Write(
                    3,
                    9,
                    8,
                    77,
                    List.of(
                            new NodeChange.Created("/p", null, NodeKind.PERSISTENT, 0, false),
                            new NodeChange.Created("/p/e", new byte[0], NodeKind.EPHEMERAL, 0, true),
                            new NodeChange.Created("/c", new byte[300], NodeKind.CONTAINER, 0, false),
                            new NodeChange.Created("/t", new byte[] {-1}, NodeKind.TTL, 60_000, true),
                            new NodeChange.Created("/r", null, NodeKind.EPHEMERAL, 0, true, AccessList.READ_ONLY),
                            new NodeChange.Permitted("/r", AccessList.OPEN),
                            new NodeChange.Updated("/u", null),
                            new NodeChange.Updated("/u/v", new byte[129]),
                            new NodeChange.Deleted("/d")),
                    Result.Done.INSTANCE),
            write(new Result.Created(List.of("/q/w-0"))),
            write(new Result.Created(List.of("/q/w-0", "/\u00e9t\u00e9/w-7", "/q"))),
            new Txn.Write(
                    1,
                    1,
                    0,
                    0,
                    List.of(
                            new NodeChange.Created("/q", null, NodeKind.CONTAINER, 0, true),
                            new NodeChange.Created("/q/w-0", null, NodeKind.EPHEMERAL, 0, true)),
                    new Result.Created(List.of("/q/w-0"))),
            write(new Result.Dequeued(true)),
            write(new Result.Failed(Result.Reason.NOT_EMPTY, 127)),
            write(new Result.LimitExceeded(LimitKind.TOTAL_BYTES, 3, 1L << 40, (1L << 40) + 1)));

    private static List<byte[]> samples() {
        return SAMPLES.stream().map(new TxnCodec()::encode).toList();
    }

    private static Txn write(Result result) {
        return new Txn.Write(1, 1, 0, 0, List.of(), result);
    }

    @Test
    void everyTransactionSurvivesARoundTrip() {
        TxnCodec codec = new TxnCodec();
        for (Txn txn : SAMPLES) {
            byte[] bytes = codec.encode(txn);
            assertThat(TxnCodec.decode(ByteBuffer.wrap(bytes)))
                    .usingRecursiveComparison()
                    .isEqualTo(txn);
            assertThat(codec.encode(TxnCodec.decode(ByteBuffer.wrap(bytes)))).isEqualTo(bytes);
        }
    }

    /** Each acquisition of a lock logs such a transaction. */
    @Test
    void newTicketIsNamedOnlyOnce() {
        String path = "/quorate/locks/orders/42/w-0123456789abcdef0123456789abcdef-0000000007";
        Txn ticket = new Txn.Write(
                1,
                1,
                0,
                0,
                List.of(new NodeChange.Created(path, null, NodeKind.EPHEMERAL, 0, true)),
                new Result.Created(List.of(path)));
        assertThat(new String(new TxnCodec().encode(ticket), StandardCharsets.ISO_8859_1))
                .containsOnlyOnce(path);
    }

    @Test
    void truncatedOrExtendedTransactionIsRefused() {
        for (byte[] bytes : samples()) {
            for (int length = 0; length < bytes.length; length++) {
                assertRefused(Arrays.copyOf(bytes, length));
            }
            assertRefused(Arrays.copyOf(bytes, bytes.length + 1));
        }
    }

    @Test
    void flippedBitIsRefusedOrGivesAnotherTransaction() {
        int refused = 0;
        int read = 0;
        for (byte[] bytes : samples()) {
            TxnCodec codec = new TxnCodec();
            for (int bit = 0; bit < bytes.length * 8; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                Txn other = decodeOrRefuse(flipped);
                if (other == null) {
                    refused++;
                } else {
                    read++;
                    assertThat(codec.encode(other)).isEqualTo(flipped);
                }
            }
        }
        assertThat(refused).isPositive();
        assertThat(read).isPositive();
    }

    @Test
    void claimedLengthIsNotAllocated() {
        BinaryOutput output = new BinaryOutput(64);
        output.octet(TxnCodec.VERSION);
        output.octet(3);
        output.number(1);
        output.number(1);
        output.number(0);
        output.signed(0);
        output.number(TreeLimits.HARD_TXN_BYTES);
        byte[] bytes = output.toByteArray();
        assertThatThrownBy(() -> TxnCodec.decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("cut short");
    }

    @ParameterizedTest
    @ValueSource(bytes = {TxnCodec.VERSION - 1, TxnCodec.VERSION + 1})
    void refusalNamesTheOtherVersion(byte version) {
        assertThatThrownBy(() -> TxnCodec.decode(ByteBuffer.wrap(new byte[] {version, 0})))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("version " + version);
    }

    @Test
    void tooLongTransactionIsRefusedUnread() {
        assertThatThrownBy(() -> TxnCodec.decode(ByteBuffer.allocate(TreeLimits.HARD_TXN_BYTES + 1)))
                .isInstanceOf(MalformedDataException.class);
    }

    private static void assertRefused(byte[] bytes) {
        assertThatThrownBy(() -> TxnCodec.decode(ByteBuffer.wrap(bytes))).isInstanceOf(MalformedDataException.class);
    }

    private static @Nullable Txn decodeOrRefuse(byte[] bytes) {
        try {
            return TxnCodec.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedDataException e) {
            return null;
        }
    }
}
