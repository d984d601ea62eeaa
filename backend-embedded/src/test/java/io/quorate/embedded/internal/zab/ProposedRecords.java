package io.quorate.embedded.internal.zab;

/** Creates records as a leader does, for the tests of other packages. */
public final class ProposedRecords {

    private ProposedRecords() {}

    /** Returns the next record of the first epoch, with its decoded payload. */
    public static LogRecord after(LogPoint end, byte[] payload, Object content) {
        return new LogRecord(1, end.index() + 1, end.hash(), RecordType.TXN, payload, content);
    }
}
