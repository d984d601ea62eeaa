package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts that a member stores in addition to its history. Immutable. A value from the storage is durable. It is kept
 * twice, in two files of one sector each, the <i>slots</i>.
 *
 * @param sequence the number of this value. The slot with the larger one is newer.
 * @param boots the number of starts in this incarnation, that is, since the disk's content was last lost or replaced
 * @param bootstrapped whether this member has taken part in the first start of its cluster
 * @param votingStatus whether the files allow the member to vote
 * @param mark an index up to which the log was durable when this was written
 * @param unfinished a change of several files that recovery must complete
 * @param format the format of all files of the member. It is the version of the meta slots, so that an earlier release
 *     refuses the directory
 */
public record Meta(
        long sequence,
        Identity identity,
        long boots,
        ListId memberList,
        Accepted accepted,
        boolean bootstrapped,
        VotingStatus votingStatus,
        long mark,
        UnfinishedFileChange unfinished,
        int format) {

    private static final long MAGIC = 0x515241544D455441L; // "QRATMETA"

    /** The position in each list is the code on disk. Never change it. */
    private static final List<VotingStatus> STATUSES =
            List.of(VotingStatus.VOTER, VotingStatus.AMNESIAC, VotingStatus.SALVAGED);

    private static final List<UnfinishedFileChange.Kind> CHANGES = List.of(
            UnfinishedFileChange.Kind.NONE,
            UnfinishedFileChange.Kind.TRUNCATION,
            UnfinishedFileChange.Kind.INSTALLATION);

    /**
     * The last epoch that the member promised to a leader (f.p in the paper). It never decreases.
     *
     * @param leader the member to which it was promised, 0 if unknown
     * @param incarnation the incarnation of that member
     */
    public record Accepted(long epoch, int leader, long incarnation) {}

    /** The version of a member list, 0 if there is none yet, and its hash. */
    public record ListId(long version, long hash) {}

    static Meta first(Identity identity, VotingStatus votingStatus) {
        ListId none = new ListId(0, 0);
        Accepted nothing = new Accepted(0, 0, 0);
        return new Meta(
                0,
                identity,
                0,
                none,
                nothing,
                false,
                votingStatus,
                0,
                UnfinishedFileChange.NOTHING,
                ZabConfig.OLDEST_FORMAT);
    }

    /** Returns the first value for a new disk of this member, which keeps its promises. */
    Meta onNewDisk(Identity owner, VotingStatus value) {
        Meta empty = first(owner, value).withMemberList(memberList).withAccepted(accepted);
        return bootstrapped ? empty.withBootstrapped() : empty;
    }

    /** Returns the last epoch that the member promised to a leader. */
    public long acceptedEpoch() {
        return accepted.epoch();
    }

    /** Returns the same facts with the next number. */
    Meta next() {
        return new Meta(
                sequence + 1,
                identity,
                boots,
                memberList,
                accepted,
                bootstrapped,
                votingStatus,
                mark,
                unfinished,
                format);
    }

    Meta withBoots(long value) {
        return new Meta(
                sequence, identity, value, memberList, accepted, bootstrapped, votingStatus, mark, unfinished, format);
    }

    Meta withMemberList(ListId value) {
        return new Meta(
                sequence, identity, boots, value, accepted, bootstrapped, votingStatus, mark, unfinished, format);
    }

    Meta withAccepted(Accepted value) {
        return new Meta(
                sequence, identity, boots, memberList, value, bootstrapped, votingStatus, mark, unfinished, format);
    }

    Meta withBootstrapped() {
        return new Meta(sequence, identity, boots, memberList, accepted, true, votingStatus, mark, unfinished, format);
    }

    Meta withVotingStatus(VotingStatus value) {
        return new Meta(sequence, identity, boots, memberList, accepted, bootstrapped, value, mark, unfinished, format);
    }

    Meta withFormat(int value) {
        return new Meta(
                sequence, identity, boots, memberList, accepted, bootstrapped, votingStatus, mark, unfinished, value);
    }

    /** Returns the same facts with another {@code mark} and another unfinished change. */
    Meta withLog(long index, UnfinishedFileChange change) {
        return new Meta(
                sequence, identity, boots, memberList, accepted, bootstrapped, votingStatus, index, change, format);
    }

    /** Returns a value for a complete log that ends at a point. A member has accepted the epochs of all its records. */
    Meta endingAt(LogPoint end) {
        Meta next = withLog(end.index(), UnfinishedFileChange.NOTHING);
        return end.epoch() <= acceptedEpoch() ? next : next.withAccepted(new Accepted(end.epoch(), 0, 0));
    }

    /** Returns the content of a slot: a single sector, which a disk writes atomically. */
    ByteBuffer encode() {
        ByteBuffer out = Sectors.header(MAGIC, format).putLong(sequence);
        identity.writeTo(out);
        out.putLong(boots).putLong(memberList.version()).putLong(memberList.hash());
        out.putLong(accepted.epoch()).put((byte) (accepted.leader() == 0 ? 0 : 1));
        out.putLong(accepted.leader()).putLong(accepted.incarnation());
        out.put((byte) (bootstrapped ? 1 : 0)).put((byte) STATUSES.indexOf(votingStatus));
        out.putLong(mark).put((byte) CHANGES.indexOf(unfinished.kind())).putLong(unfinished.index());
        return Sectors.seal(out);
    }

    /** Returns the content of a sector, or {@code null} if it is no valid slot. */
    static @Nullable Meta decode(String file, ByteBuffer in, int newestFormat) {
        if (!Sectors.isHeader(file, in, MAGIC, newestFormat)) {
            return null;
        }
        int format = in.getInt(Sectors.VERSION_AT);
        long sequence = in.getLong();
        Identity identity = Identity.readFrom(in);
        long boots = in.getLong();
        ListId memberList = new ListId(in.getLong(), in.getLong());
        long acceptedEpoch = in.getLong();
        in.get(); // Whether the leader is known. If not, its id is 0.
        Accepted accepted = new Accepted(acceptedEpoch, (int) in.getLong(), in.getLong());
        boolean bootstrapped = in.get() == 1;
        int statusCode = in.get();
        long mark = in.getLong();
        int changeCode = in.get();
        if (statusCode < 0 || statusCode >= STATUSES.size() || changeCode < 0 || changeCode >= CHANGES.size()) {
            return null;
        }
        VotingStatus votingStatus = STATUSES.get(statusCode);
        UnfinishedFileChange unfinished = new UnfinishedFileChange(CHANGES.get(changeCode), in.getLong());
        return new Meta(
                sequence, identity, boots, memberList, accepted, bootstrapped, votingStatus, mark, unfinished, format);
    }
}
