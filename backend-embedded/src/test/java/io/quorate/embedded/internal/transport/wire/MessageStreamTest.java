package io.quorate.embedded.internal.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Messages of any length arrive in order. A sender of endless parts is refused. */
class MessageStreamTest {

    private static final UUID CLUSTER = new UUID(7, 9);
    private static final LinkIdentity SENDER = new LinkIdentity(CLUSTER, 2, 1234, 99);
    private static final LogPoint POINT = new LogPoint(3, 77, -5);
    private static final PeerMessage PING = new PeerMessage.Protocol(new Message.Ping(5, 1));

    private final ByteArrayOutputStream wire = new ByteArrayOutputStream();
    private final FrameWriter frames = new FrameWriter(wire, SENDER);
    private final MessageWriter writer = new MessageWriter(frames, () -> 0);
    private final IncomingBudget budget = new IncomingBudget(1 << 20, 3 << 20);

    private void send(PeerMessage message) throws IOException {
        writer.write(message, () -> null);
    }

    private List<PeerMessage> receive(MessageReader reader) throws IOException {
        List<PeerMessage> received = new ArrayList<>();
        try {
            while (true) {
                PeerMessage message = reader.read();
                if (message != null) {
                    received.add(message);
                }
            }
        } catch (EOFException e) {
            return received;
        }
    }

    private MessageReader reader() {
        FrameReader reader = new FrameReader(new ByteArrayInputStream(wire.toByteArray()), CLUSTER);
        reader.expect(SENDER);
        return new MessageReader(reader, budget);
    }

    private void assertRefused(FrameException.Reason reason) {
        MessageReader reader = reader();
        assertThatThrownBy(() -> receive(reader))
                .isInstanceOfSatisfying(
                        FrameException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void messagesArriveInOrder() throws IOException {
        for (PeerMessage message : PeerMessages.all()) {
            send(message);
            writer.keepAlive();
        }
        List<PeerMessage> received = receive(reader());
        assertThat(received.stream().map(Object::toString))
                .containsExactlyElementsOf(
                        PeerMessages.all().stream().map(Object::toString).toList());
    }

    @Test
    void messageLongerThanAFrameArrivesCompletely() throws IOException {
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            ops.add(new Op.Create(Key.of("/k" + i), Bytes.of(new byte[300_000]), Op.Lifetime.PERSISTENT));
        }
        PeerMessage submit = new PeerMessage.Submit(new Request.Write(1, 2, 0, new Commit(List.of(), ops)));
        send(PING);
        send(submit);
        send(PING);
        assertThat(receive(reader())).containsExactly(PING, submit, PING);
    }

    @Test
    void longProposalArrivesAsSeveralMessages() throws IOException {
        send(new PeerMessage.Protocol(new Message.Propose(5, PeerMessages.records(3, 900_000), 9, 4)));
        List<PeerMessage> received = receive(reader());
        assertThat(received).hasSize(2);
        assertThat(received.get(1).toString()).contains("commitIndex=9").contains("round=4");
    }

    @Test
    void snapshotArrivesUnchangedAndHeartbeatsOvertakeIt() throws IOException {
        List<byte[]> chunks = List.of(new byte[700_000], new byte[] {1}, new byte[256 << 10]);
        ArrayDeque<PeerMessage> urgent = new ArrayDeque<>(List.of(PING, PING));
        for (byte[] chunk : chunks) {
            writer.write(new PeerMessage.SnapshotChunk(chunk), urgent::poll);
        }
        PeerMessage end = new PeerMessage.SnapshotEnd(POINT, 3, 700_001 + (256 << 10));
        send(end);
        send(new PeerMessage.Protocol(new Message.Snapshot(5, POINT)));
        List<PeerMessage> received = receive(reader());
        assertThat(received).hasSize(7);
        assertThat(received.subList(0, 2)).containsExactly(PING, PING);
        for (int i = 0; i < 3; i++) {
            assertThat(((PeerMessage.SnapshotChunk) received.get(2 + i)).bytes())
                    .isEqualTo(chunks.get(i));
        }
        assertThat(received.get(5)).isEqualTo(end);
    }

    @Test
    void emptySnapshotArrives() throws IOException {
        send(new PeerMessage.SnapshotEnd(POINT, 0, 0));
        assertThat(receive(reader())).hasSize(1);
    }

    @Test
    void endlessPartsOfAMessageAreRefused() throws IOException {
        for (int i = 0; i < 13; i++) {
            frames.write(FrameFormat.PART, new byte[FrameFormat.PART_BYTES]);
        }
        assertRefused(FrameException.Reason.MESSAGE_TOO_LONG);
    }

    @Test
    void connectionsShareOneLimitForIncompleteMessages() throws IOException {
        for (int i = 0; i < 12; i++) {
            frames.write(FrameFormat.PART, new byte[FrameFormat.PART_BYTES]);
        }
        MessageReader hoarder = reader();
        assertThat(receive(hoarder)).isEmpty();

        wire.reset();
        send(new PeerMessage.SnapshotChunk(new byte[IncomingBudget.ORDINARY_BYTES]));
        assertThat(receive(reader())).as("an ordinary message passes").hasSize(1);
        wire.reset();
        send(new PeerMessage.SnapshotChunk(new byte[2 << 20]));
        assertRefused(FrameException.Reason.MESSAGE_TOO_LONG);

        hoarder.dropParts();
        assertThat(receive(reader())).hasSize(1);
    }

    @Test
    void receivedDataOfManyConnectionsTakesTwoFullShares() {
        IncomingBudget budget = new IncomingBudget(600, 0);
        budget.connectionOpened();
        budget.connectionOpened();
        assertThat(budget.waitingShare()).isEqualTo(600);

        for (int connections = 2; connections < 60; connections++) {
            budget.connectionOpened();
        }

        assertThat(budget.waitingShare()).isEqualTo(20);
    }

    @Test
    void emptyPartsAndChunksAreRefused() throws IOException {
        frames.write(FrameFormat.PART, new byte[0]);
        assertRefused(FrameException.Reason.MALFORMED);
        wire.reset();
        frames.write(FrameFormat.SNAPSHOT_CHUNK, new byte[0]);
        assertRefused(FrameException.Reason.MALFORMED);
    }

    @Test
    void tooLongFrameIsRefused() throws IOException {
        frames.write(FrameFormat.PART, new byte[FrameFormat.PART_BYTES + 1]);
        assertRefused(FrameException.Reason.TOO_LONG);
    }

    @Test
    void snapshotWithoutOneOfItsChunksIsRefused() throws IOException {
        PeerMessage content = new PeerMessage.SnapshotEnd(POINT, 2, 20);
        frames.write(FrameFormat.SNAPSHOT_CHUNK, new byte[10]);
        frames.write(PeerMessageCodec.SNAPSHOT_END, PeerMessages.body(content));
        assertRefused(FrameException.Reason.MALFORMED);
    }

    @Test
    void messageInsideASnapshotIsRefused() throws IOException {
        frames.write(FrameFormat.SNAPSHOT_CHUNK, new byte[10]);
        send(new PeerMessage.Room(true, 1 << 24));
        assertRefused(FrameException.Reason.OUT_OF_PLACE);
    }

    @Test
    void unknownTypesAreRefused() throws IOException {
        for (int type : new int[] {0, 4, 15, 35, 47, 67, Handshake.HELLO, 255}) {
            wire.reset();
            frames.write(type, new byte[3]);
            assertRefused(FrameException.Reason.UNKNOWN_TYPE);
        }
    }

    @Test
    void partWithAnEpochIsRefused() throws IOException {
        frames.write(FrameFormat.PART, 5, new byte[3], 0, 3);
        assertRefused(FrameException.Reason.MALFORMED);
    }

    @Test
    void refusalOfAMalformedMessageNamesItsType() throws IOException {
        frames.write(PeerMessageCodec.READ_AT, new byte[] {0, 1});
        MessageReader reader = reader();
        assertThatThrownBy(() -> receive(reader))
                .isInstanceOf(FrameException.class)
                .hasMessageContaining("a message of type 52");
    }
}
