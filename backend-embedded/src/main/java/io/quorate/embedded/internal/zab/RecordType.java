package io.quorate.embedded.internal.zab;

import org.jspecify.annotations.Nullable;

/**
 * The type of a record in the log.
 *
 * <p>The codes are part of the chain hash and of the files on disk. Never change or reuse one.
 */
public enum RecordType {
    /** The first record of an epoch. Its leader writes it, and its payload names that leader. */
    NEWLEADER(1),
    /** A transaction of the state machine. Its payload is opaque to the protocol and to the storage. */
    TXN(2),
    /** A member returned with a new disk, which counts from now on. The payload is an {@link AdmissionRecord}. */
    ADMISSION(3),
    /**
     * The members of the ensemble have changed. The payload is the new {@link MemberList}, which counts from now on.
     */
    MEMBERS(4),
    /**
     * All members know a newer format, which counts from now on. The payload is its number, see
     * {@link MembershipState}.
     */
    FORMAT(5);

    private final int code;

    RecordType(int code) {
        this.code = code;
    }

    /** Returns the number of this type in files and in the chain hash. */
    public int code() {
        return code;
    }

    /** Returns the type with a code, or {@code null} if this release does not know it. */
    public static @Nullable RecordType of(int code) {
        for (RecordType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
