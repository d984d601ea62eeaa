package io.quorate.embedded.internal.transport.wire;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.codec.BinaryInput;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.zab.History;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.Vote;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the messages of the ZAB protocol as a type, an epoch and a body. The type numbers and the positions in
 * {@code ROLES} and {@code TYPES} are part of the wire format. Stateless.
 *
 * <p>The records of a proposal are consecutive. Therefore it contains only the index and the previous hash of the first
 * one, and the receiver computes the others. If the hash changes in transit, the receiver notices it when it appends
 * the records.
 */
final class ProtocolCodec {

    private static final int FOLLOWER_INFO = 17;
    private static final int LEADER_INFO = 18;
    private static final int ACK_EPOCH = 19;
    private static final int DIFF = 20;
    private static final int TRUNCATE = 21;
    private static final int SNAPSHOT = 22;
    private static final int PROPOSE = 23;
    private static final int NEW_LEADER = 24;
    private static final int ACK = 25;
    private static final int UP_TO_DATE = 26;
    private static final int COMMIT = 27;
    private static final int ADMIT = 30;
    private static final int ADMITTED = 31;
    private static final int HAND_OVER = 32;
    private static final int REPLACED = 33;
    private static final int EXCLUDED = 34;

    private static final int MAX_RECORDS = 1 << 20;

    /** The limit of epochs in a history. The length of the message is limited anyway. */
    private static final int MAX_EPOCHS = 1 << 20;

    private static final List<RoleName> ROLES = List.of(RoleName.LOOKING, RoleName.FOLLOWING, RoleName.LEADING);

    private static final List<RecordType> TYPES =
            List.of(RecordType.TXN, RecordType.NEWLEADER, RecordType.ADMISSION, RecordType.MEMBERS, RecordType.FORMAT);

    private ProtocolCodec() {}

    /** Writes the body of a message, and returns the type and the epoch for its frame. */
    static PeerMessageCodec.Envelope write(BinaryOutput output, Message message) {
        return switch (message) {
            case Message.Propose m -> {
                writePropose(output, m);
                yield new PeerMessageCodec.Envelope(PROPOSE, m.epoch());
            }
            case Message.Ack m -> write(output, ACK, m.epoch(), m.index());
            case Message.Commit m -> write(output, COMMIT, m.epoch(), m.index());
            case Message.Ping m -> write(output, PeerMessageCodec.PING, m.epoch(), m.round());
            case Message.Pong m -> write(output, PeerMessageCodec.PONG, m.epoch(), m.round());
            case Message.Diff m -> write(output, DIFF, m.epoch(), m.index());
            case Message.Truncate m -> write(output, TRUNCATE, m.epoch(), m.index());
            case Message.UpToDate m -> write(output, UP_TO_DATE, m.epoch(), m.commitIndex());
            case Message.HandOver m -> write(output, HAND_OVER, m.epoch(), m.successor());
            case Message.Admit m -> new PeerMessageCodec.Envelope(ADMIT, m.epoch());
            case Message.Admitted m -> new PeerMessageCodec.Envelope(ADMITTED, m.epoch());
            default -> writeConnecting(output, message);
        };
    }

    private static PeerMessageCodec.Envelope write(BinaryOutput output, int type, long epoch, long number) {
        output.number(number);
        return new PeerMessageCodec.Envelope(type, epoch);
    }

    /** Writes a message that a member sends before it follows its leader. */
    private static PeerMessageCodec.Envelope writeConnecting(BinaryOutput output, Message message) {
        if (message instanceof Message.Notification m) {
            writeNotification(output, m);
            // Its epoch is that of the sender's log, so the message itself has none.
            return new PeerMessageCodec.Envelope(PeerMessageCodec.NOTIFICATION, 0);
        } else if (message instanceof Message.FollowerInfo m) {
            output.number(m.acceptedEpoch());
            output.flag(m.voter());
            output.fixed(m.disk());
            output.number(m.format());
            return new PeerMessageCodec.Envelope(FOLLOWER_INFO, 0);
        } else if (message instanceof Message.Replaced m) {
            output.fixed(m.disk());
            writePoint(output, m.end());
            return new PeerMessageCodec.Envelope(REPLACED, 0);
        } else if (message instanceof Message.Excluded m) {
            output.text(m.reason());
            return new PeerMessageCodec.Envelope(EXCLUDED, 0);
        } else if (message instanceof Message.LeaderInfo m) {
            output.fixed(m.incarnation());
            return new PeerMessageCodec.Envelope(LEADER_INFO, m.epoch());
        } else if (message instanceof Message.AckEpoch m) {
            output.flag(m.counted());
            writePoint(output, m.history().base());
            output.number(m.history().epochStarts().size());
            m.history().epochStarts().forEach(start -> writePoint(output, start));
            writePoint(output, m.history().end());
            return new PeerMessageCodec.Envelope(ACK_EPOCH, m.epoch());
        } else if (message instanceof Message.Snapshot m) {
            writePoint(output, m.point());
            return new PeerMessageCodec.Envelope(SNAPSHOT, m.epoch());
        }
        Message.NewLeader m = (Message.NewLeader) message;
        output.number(m.lastIndex());
        output.fixed(m.hash());
        return new PeerMessageCodec.Envelope(NEW_LEADER, m.epoch());
    }

    private static void writeNotification(BinaryOutput output, Message.Notification m) {
        output.octet(ROLES.indexOf(m.role()));
        output.number(m.round());
        output.number(m.vote().epoch());
        output.number(m.vote().index());
        output.number(m.vote().member());
        output.number(m.epoch());
        output.number(m.index());
        output.fixed(m.heard());
        output.flag(m.voter());
        output.flag(m.candidate());
        output.flag(m.established());
    }

    private static void writePropose(BinaryOutput output, Message.Propose m) {
        output.number(m.commitIndex());
        output.number(m.round());
        output.number(m.records().size());
        output.number(m.records().get(0).index());
        output.fixed(m.records().get(0).prevHash());
        for (LogRecord record : m.records()) {
            output.octet(TYPES.indexOf(record.type()));
            output.number(record.epoch());
            output.number(record.payload().length);
            output.raw(record.payload());
        }
    }

    static void writePoint(BinaryOutput output, LogPoint point) {
        output.number(point.epoch());
        output.number(point.index());
        output.fixed(point.hash());
    }

    // ---- reading

    static Message read(int type, long epoch, BinaryInput input) {
        // The types from REPLACED on have no epoch. A new type that has one needs a change here.
        boolean belongsToEpoch = type != PeerMessageCodec.NOTIFICATION && type != FOLLOWER_INFO && type < REPLACED;
        if (epoch != 0 && !belongsToEpoch) {
            throw new MalformedDataException("a message of type " + type + " must not have epoch " + epoch);
        }
        // A leader also sends heartbeats before it has chosen an epoch.
        if (epoch == 0 && belongsToEpoch && type != PeerMessageCodec.PING && type != PeerMessageCodec.PONG) {
            throw new MalformedDataException("a message of type " + type + " needs an epoch");
        }
        return switch (type) {
            case PeerMessageCodec.NOTIFICATION -> readNotification(input);
            case FOLLOWER_INFO ->
                new Message.FollowerInfo(input.index(), input.flag(), input.fixed(), input.count(Integer.MAX_VALUE));
            case LEADER_INFO -> new Message.LeaderInfo(epoch, input.fixed());
            case ACK_EPOCH -> new Message.AckEpoch(epoch, input.flag(), readHistory(input));
            case DIFF -> new Message.Diff(epoch, input.index());
            case TRUNCATE -> new Message.Truncate(epoch, input.index());
            case SNAPSHOT -> new Message.Snapshot(epoch, readPoint(input));
            case PROPOSE -> readPropose(epoch, input);
            case NEW_LEADER -> new Message.NewLeader(epoch, input.positive(), input.fixed());
            case ACK -> new Message.Ack(epoch, input.index());
            case UP_TO_DATE -> new Message.UpToDate(epoch, input.index());
            case COMMIT -> new Message.Commit(epoch, input.index());
            case PeerMessageCodec.PING -> new Message.Ping(epoch, input.index());
            case PeerMessageCodec.PONG -> new Message.Pong(epoch, input.index());
            case ADMIT -> new Message.Admit(epoch);
            case ADMITTED -> new Message.Admitted(epoch);
            case HAND_OVER -> new Message.HandOver(epoch, input.count(ZabConfig.MAX_MEMBERS));
            case REPLACED -> new Message.Replaced(input.fixed(), readPoint(input));
            case EXCLUDED -> new Message.Excluded(input.text(PeerMessageCodec.MAX_TEXT));
            default -> throw new MalformedDataException("no message has the type " + type);
        };
    }

    private static Message readNotification(BinaryInput input) {
        RoleName role = PeerMessageCodec.choose(ROLES, input, "role");
        long round = input.index();
        Vote vote = new Vote(input.index(), input.index(), input.count(ZabConfig.MAX_MEMBERS));
        return new Message.Notification(
                role,
                round,
                vote,
                input.index(),
                input.index(),
                input.fixed(),
                input.flag(),
                input.flag(),
                input.flag());
    }

    private static History readHistory(BinaryInput input) {
        LogPoint base = readPoint(input);
        return new History(base, input.list(MAX_EPOCHS, ProtocolCodec::readPoint), readPoint(input));
    }

    static LogPoint readPoint(BinaryInput input) {
        return new LogPoint(input.index(), input.index(), input.fixed());
    }

    private static Message readPropose(long epoch, BinaryInput input) {
        long commitIndex = input.index();
        long round = input.index();
        int count = input.elements(MAX_RECORDS);
        if (count == 0) {
            throw new MalformedDataException("a proposal without records");
        }
        long index = input.positive();
        long hash = input.fixed();
        List<LogRecord> records = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            RecordType type = PeerMessageCodec.choose(TYPES, input, "type of a record");
            long recordEpoch = input.positive();
            byte[] payload = input.raw(input.count(TreeLimits.HARD_TXN_BYTES));
            LogRecord record = new LogRecord(recordEpoch, index + i, hash, type, payload);
            if (type != RecordType.TXN) {
                // Parse the payload only to refuse a malformed one before it reaches the log.
                MembershipState.EMPTY.after(record);
            }
            records.add(record);
            hash = record.hash();
        }
        return new Message.Propose(epoch, records, commitIndex, round);
    }

    // ---- size

    /**
     * Splits a proposal into parts of approximately the given size. So a follower that needs many records regularly
     * hears from its leader, and neither end has all of them in one message.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<Message.Propose> split(Message.Propose proposal, long bytes) {
        List<LogRecord> all = proposal.records();
        if (PeerMessage.weight(all) <= bytes) {
            return List.of(proposal);
        }
        List<Message.Propose> parts = new ArrayList<>();
        List<LogRecord> part = new ArrayList<>();
        long weight = 0;
        for (int i = 0; i < all.size(); i++) {
            LogRecord record = all.get(i);
            part.add(record);
            weight += PeerMessage.OVERHEAD_BYTES + record.payload().length;
            boolean last = i + 1 == all.size();
            if (last || weight >= bytes) {
                // Only the last part carries the commit index, which may name any of the records, and the heartbeat
                // round to answer. 0 stands for none.
                parts.add(new Message.Propose(
                        proposal.epoch(),
                        List.copyOf(part),
                        last ? proposal.commitIndex() : 0,
                        last ? proposal.round() : 0));
                part.clear();
                weight = 0;
            }
        }
        return parts;
    }
}
