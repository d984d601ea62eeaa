package io.quorate.embedded.internal.zab;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The facts about the ensemble that its log contains: the members, the disk of each that counts in quorums, and the
 * format that all members know. A member that lost its disk counts again only with the new disk that an ADMISSION
 * record names. Immutable.
 *
 * <p>The format is the version of all that members log and keep on their disks. A leader raises it as soon as all
 * members run a release that knows a newer one. Until then, each of them can return to an earlier release.
 *
 * @param members the last list of members in the log
 * @param disks the number of the last admitted disk of each member that returned with a new one. Any other member has
 *     its first disk.
 * @param format at least {@link ZabConfig#OLDEST_FORMAT}
 */
public record MembershipState(MemberList members, Map<Integer, Long> disks, int format) {

    /** The members are those with which the ensemble began, and none has returned with a new disk. */
    public static final MembershipState EMPTY =
            new MembershipState(MemberList.UNCHANGED, Map.of(), ZabConfig.OLDEST_FORMAT);

    /** Copies the map. */
    public MembershipState {
        disks = Collections.unmodifiableMap(new TreeMap<>(disks));
    }

    /** Returns this state after a record of the log. */
    public MembershipState after(LogRecord record) {
        return switch (record.type()) {
            case NEWLEADER, TXN -> this;
            case ADMISSION -> {
                AdmissionRecord admission = AdmissionRecord.of(record.payload());
                Map<Integer, Long> changed = new TreeMap<>(disks);
                changed.put(admission.member(), admission.disk());
                yield new MembershipState(members, changed, format);
            }
            case MEMBERS -> new MembershipState(MemberList.of(record.payload()), disks, format);
            case FORMAT -> new MembershipState(members, disks, formatOf(record.payload()));
        };
    }

    /** Returns the payload of a {@link RecordType#FORMAT} record. */
    static byte[] payloadOf(int format) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(format).array();
    }

    /**
     * Reads the payload of a {@link RecordType#FORMAT} record.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    public static int formatOf(byte[] payload) {
        if (payload.length != Integer.BYTES || ByteBuffer.wrap(payload).getInt() <= ZabConfig.OLDEST_FORMAT) {
            throw new IllegalArgumentException("a record does not name a newer format");
        }
        return ByteBuffer.wrap(payload).getInt();
    }

    /**
     * Returns the members.
     *
     * @param initial the voters with which the ensemble began, which are the members unless the log has changed them
     */
    public MemberList members(List<Integer> initial) {
        return members.members().isEmpty() ? MemberList.of(initial) : members;
    }

    /**
     * Returns whether another disk of the member counts. That one has the member's later promises and acknowledgements,
     * so a vote from this disk could complete a quorum that does not know them.
     */
    public boolean isReplaced(int member, long disk) {
        Long admitted = disks.get(member);
        return admitted != null && admitted != disk;
    }
}
