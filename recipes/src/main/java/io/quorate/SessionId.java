package io.quorate;

/**
 * Identifies a client's session. The id is unique among all sessions of the same backend service.
 *
 * @param value the number that the backend gave the session
 */
public record SessionId(long value) {

    /** Returns the hexadecimal form, as ZooKeeper's own tools print it. */
    @Override
    public String toString() {
        return "0x" + Long.toHexString(value);
    }
}
