package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.tree.codec.BinaryInput;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.codec.RequestCodec;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes messages between members as a type, an epoch and a body. Every message has exactly one form. The type numbers
 * and the positions in {@code KINDS} are part of the wire format. A new type also needs a larger range in
 * {@link #isKnown}. Stateless.
 *
 * <p>The chunks of a snapshot need no encoding: {@link MessageWriter} writes their bytes.
 */
final class PeerMessageCodec {

    /**
     * The first type of the protocol's own messages, see {@link ProtocolCodec}. The last one is {@link #LAST_PROTOCOL}.
     */
    static final int NOTIFICATION = 16;

    static final int PING = 28;
    static final int PONG = 29;
    static final int LAST_PROTOCOL = 34;

    static final int SNAPSHOT_END = 48;
    static final int SUBMIT = 49;
    static final int CONTROL = 50;
    static final int ASK_ROUND = 51;
    static final int READ_AT = 52;
    static final int ROUND_CONFIRMED = 53;
    static final int ANSWERED = 54;
    static final int CONTROL_PROPOSED = 55;
    static final int CONTROL_ANSWERED = 56;
    static final int ROOM = 57;
    static final int STAND_ASIDE = 58;
    static final int STORAGE_FULL = 59;
    static final int STATE_DIGEST = 60;
    static final int DIVERGED = 61;
    static final int STATE_ROOM = 62;
    static final int CHANGE_MEMBERS = 63;
    static final int CHANGE_REFUSED = 64;
    static final int KNOWN_MEMBERS = 65;
    static final int REPORT = 66;

    /** Far above the limit of sessions in an ensemble. */
    private static final int MAX_SESSIONS = 1 << 20;

    /** The longest address, name in a certificate, or reason of a refusal. */
    static final int MAX_TEXT = 4096;

    private static final int MAX_REPORT = 32 << 10;

    private static final List<MemberChange.Kind> KINDS = List.of(
            MemberChange.Kind.ADD,
            MemberChange.Kind.OBSERVE,
            MemberChange.Kind.REMOVE,
            MemberChange.Kind.BAN,
            MemberChange.Kind.JOIN);

    /** The parts of a message that are in the frame's header. */
    record Envelope(int type, long epoch) {}

    private PeerMessageCodec() {}

    // ---- writing

    /** Writes the body of a message, and returns the fields for the frame's header. */
    static Envelope write(BinaryOutput output, PeerMessage message) {
        if (message instanceof PeerMessage.Protocol protocol) {
            return ProtocolCodec.write(output, protocol.message());
        } else if (message instanceof PeerMessage.ToLeader request) {
            return new Envelope(writeRequest(output, request), 0);
        }
        return new Envelope(writeReply(output, message), 0);
    }

    private static int writeRequest(BinaryOutput output, PeerMessage.ToLeader message) {
        if (message instanceof PeerMessage.Submit submit) {
            RequestCodec.write(output, submit.operation());
            return SUBMIT;
        } else if (message instanceof PeerMessage.Control control) {
            output.number(control.id());
            RequestCodec.write(output, control.request());
            return CONTROL;
        } else if (message instanceof PeerMessage.AskRound ask) {
            output.number(ask.id());
            writeNumbers(output, ask.sessions());
            return ASK_ROUND;
        } else if (message instanceof PeerMessage.ChangeMembers change) {
            output.number(change.id());
            output.octet(KINDS.indexOf(change.change().kind()));
            output.number(change.change().member());
            output.text(change.change().address());
            output.text(change.change().identity());
            return CHANGE_MEMBERS;
        } else if (message instanceof PeerMessage.StateDigest digest) {
            output.number(digest.index());
            output.fixed(digest.digest());
            return STATE_DIGEST;
        } else if (message instanceof PeerMessage.Room room) {
            output.flag(room.diskLow());
            output.number(room.stateBytes());
        }
        // ToLeader is sealed, and Room is its last case.
        return ROOM;
    }

    /** Writes any message that is not for the leader, and returns its type. */
    private static int writeReply(BinaryOutput output, PeerMessage message) {
        return switch (message) {
            case PeerMessage.ReadAt at -> {
                output.number(at.id());
                output.number(at.index());
                yield READ_AT;
            }
            case PeerMessage.RoundConfirmed confirmed -> {
                output.number(confirmed.id());
                writeNumbers(output, confirmed.gone());
                yield ROUND_CONFIRMED;
            }
            case PeerMessage.Answered answered -> {
                output.number(answered.session());
                output.number(answered.operation());
                output.number(answered.index());
                AnswerCodec.write(output, answered.result());
                yield ANSWERED;
            }
            case PeerMessage.ControlProposed proposed -> {
                output.number(proposed.id());
                output.number(proposed.index());
                yield CONTROL_PROPOSED;
            }
            case PeerMessage.ControlAnswered answered -> {
                output.number(answered.id());
                output.number(answered.index());
                AnswerCodec.write(output, answered.result());
                yield CONTROL_ANSWERED;
            }
            case PeerMessage.Diverged diverged -> {
                output.number(diverged.index());
                output.fixed(diverged.digest());
                output.flag(diverged.certain());
                yield DIVERGED;
            }
            case PeerMessage.ChangeRefused refused -> {
                output.number(refused.id());
                output.text(refused.reason());
                yield CHANGE_REFUSED;
            }
            case PeerMessage.KnownMembers known -> {
                output.number(known.index());
                output.text(known.members().text());
                yield KNOWN_MEMBERS;
            }
            case PeerMessage.Report report -> {
                output.text(report.text());
                yield REPORT;
            }
            case PeerMessage.StateRoom room -> {
                output.number(room.member());
                output.number(room.bytes());
                yield STATE_ROOM;
            }
            case PeerMessage.SnapshotEnd end -> {
                ProtocolCodec.writePoint(output, end.point());
                output.number(end.chunks());
                output.number(end.bytes());
                yield SNAPSHOT_END;
            }
            case PeerMessage.StandAside _ -> STAND_ASIDE;
            case PeerMessage.StorageFull _ -> STORAGE_FULL;
            default -> throw new IllegalArgumentException("not a reply: " + message);
        };
    }

    private static void writeNumbers(BinaryOutput output, List<Long> numbers) {
        output.number(numbers.size());
        numbers.forEach(output::number);
    }

    // ---- reading

    static boolean isKnown(int type) {
        return (type >= NOTIFICATION && type <= LAST_PROTOCOL) || (type >= SNAPSHOT_END && type <= REPORT);
    }

    /** Reads a message that takes all remaining bytes of the body. */
    static PeerMessage read(int type, long epoch, ByteBuffer body) {
        BinaryInput input = new BinaryInput(body);
        PeerMessage message;
        try {
            message = type <= LAST_PROTOCOL
                    ? new PeerMessage.Protocol(ProtocolCodec.read(type, epoch, input))
                    : readOther(type, epoch, input);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException("invalid message: " + e.getMessage(), e);
        }
        input.end();
        return message;
    }

    private static PeerMessage readOther(int type, long epoch, BinaryInput input) {
        if (epoch != 0) {
            throw new MalformedDataException("a message of type " + type + " must not have epoch " + epoch);
        }
        return switch (type) {
            case SNAPSHOT_END ->
                new PeerMessage.SnapshotEnd(
                        ProtocolCodec.readPoint(input), input.count(Integer.MAX_VALUE), input.index());
            case SUBMIT -> new PeerMessage.Submit(readOperation(input));
            case CONTROL -> new PeerMessage.Control(input.positive(), readControl(input));
            case ASK_ROUND ->
                new PeerMessage.AskRound(input.positive(), input.list(MAX_SESSIONS, BinaryInput::positive));
            case READ_AT -> new PeerMessage.ReadAt(input.positive(), input.index());
            case ROUND_CONFIRMED ->
                new PeerMessage.RoundConfirmed(input.positive(), input.list(MAX_SESSIONS, BinaryInput::positive));
            case ANSWERED ->
                new PeerMessage.Answered(input.positive(), input.positive(), input.index(), AnswerCodec.read(input));
            case CONTROL_PROPOSED -> new PeerMessage.ControlProposed(input.positive(), input.positive());
            case CONTROL_ANSWERED ->
                new PeerMessage.ControlAnswered(input.positive(), input.index(), AnswerCodec.read(input));
            case ROOM -> new PeerMessage.Room(input.flag(), input.positive());
            case STAND_ASIDE -> new PeerMessage.StandAside();
            case STORAGE_FULL -> new PeerMessage.StorageFull();
            case STATE_DIGEST -> new PeerMessage.StateDigest(input.positive(), input.fixed());
            case DIVERGED -> new PeerMessage.Diverged(input.positive(), input.fixed(), input.flag());
            case STATE_ROOM -> new PeerMessage.StateRoom(input.count(Integer.MAX_VALUE), input.positive());
            case CHANGE_MEMBERS -> new PeerMessage.ChangeMembers(input.number(), readChange(input));
            case CHANGE_REFUSED -> new PeerMessage.ChangeRefused(input.number(), input.text(MAX_TEXT));
            case KNOWN_MEMBERS -> new PeerMessage.KnownMembers(input.positive(), readMembers(input));
            case REPORT -> new PeerMessage.Report(input.text(MAX_REPORT));
            default -> throw new MalformedDataException("no message has the type " + type);
        };
    }

    private static Request.Operation readOperation(BinaryInput input) {
        if (RequestCodec.read(input) instanceof Request.Operation operation) {
            return operation;
        }
        throw new MalformedDataException("only a numbered operation can be submitted");
    }

    private static Request readControl(BinaryInput input) {
        Request request = RequestCodec.read(input);
        if (request instanceof Request.Operation) {
            throw new MalformedDataException("a numbered operation must be submitted");
        }
        return request;
    }

    /** Reads the position of a value in a list. */
    static <T> T choose(List<T> values, BinaryInput input, String name) {
        int number = input.octet();
        if (number >= values.size()) {
            throw new MalformedDataException("no " + name + " has the number " + number);
        }
        return values.get(number);
    }

    private static MemberChange readChange(BinaryInput input) {
        MemberChange.Kind kind = choose(KINDS, input, "change of members");
        int member = input.count(ZabConfig.MAX_MEMBERS);
        String address = input.text(MAX_TEXT);
        checkAddress(address);
        return new MemberChange(kind, member, address, input.text(MAX_TEXT));
    }

    private static MemberList readMembers(BinaryInput input) {
        MemberList members = input.members();
        members.members().values().forEach(entry -> checkAddress(entry.address()));
        return members;
    }

    /** Checks an address before it gets into the log, where no member could use it. */
    private static void checkAddress(String address) {
        if (!address.isEmpty()) {
            PeerAddress.parse(address);
        }
    }
}
