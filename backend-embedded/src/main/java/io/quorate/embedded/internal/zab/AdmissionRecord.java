package io.quorate.embedded.internal.zab;

import java.nio.ByteBuffer;

/**
 * The payload of an {@link RecordType#ADMISSION} record. A member that has lost its disk may have forgotten what it
 * acknowledged, so it counts in quorums again only after the leader has logged such a record for its new disk. From
 * this record on, only that disk of the member counts.
 *
 * @param disk the number of its disk, see {@link DurableState#disk}
 */
public record AdmissionRecord(int member, long disk) {

    private static final int BYTES = Integer.BYTES + Long.BYTES;

    /**
     * Reads the payload of a record.
     *
     * @throws IllegalArgumentException if it is not a valid admission
     */
    public static AdmissionRecord of(byte[] payload) {
        if (payload.length != BYTES) {
            throw new IllegalArgumentException("an admission has " + BYTES + " bytes, not " + payload.length);
        }
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        int member = bytes.getInt();
        if (member < 1) {
            throw new IllegalArgumentException("an admission of member " + member);
        }
        return new AdmissionRecord(member, bytes.getLong());
    }

    /** Returns the payload of the record. */
    public byte[] payload() {
        return ByteBuffer.allocate(BYTES).putInt(member).putLong(disk).array();
    }
}
