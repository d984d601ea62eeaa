package io.quorate.embedded.internal.operator;

import static io.quorate.embedded.internal.operator.OperatorFile.SECRET_BYTES;

import io.quorate.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first bytes of a connection to the operator's port. They have the layout of ZooKeeper's request for a session:
 * the password is the secret, the protocol version is the kind, and the session id is the argument.
 */
record OperatorRequest(Kind kind, long argument) {

    enum Kind {
        /** The connection continues with ZooKeeper's protocol. */
        SESSION(0),
        DESCRIBE(1),
        LIST_SESSIONS(2),
        END_SESSION(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    private static final int KIND_AT = 4;
    private static final int ARGUMENT_AT = 20;
    private static final int SECRET_AT = 32;

    /** The length of a request. ZooKeeper's may have one more byte, which the gate leaves unread. */
    static final int BYTES = SECRET_AT + SECRET_BYTES;

    byte[] encode(Bytes secret) {
        return ByteBuffer.allocate(BYTES)
                .putInt(0, BYTES - Integer.BYTES)
                .putInt(KIND_AT, kind.code)
                .putLong(ARGUMENT_AT, argument)
                .putInt(SECRET_AT - Integer.BYTES, SECRET_BYTES)
                .put(SECRET_AT, secret.toByteArray())
                .array();
    }

    /** Returns empty unless the bytes have the secret and a known kind. Compares the secret in constant time. */
    static Optional<OperatorRequest> decode(ByteBuffer bytes, Bytes secret) {
        byte[] shown = new byte[SECRET_BYTES];
        bytes.get(SECRET_AT, shown);
        return Stream.of(Kind.values())
                .filter(kind ->
                        kind.code == bytes.getInt(KIND_AT) && MessageDigest.isEqual(secret.toByteArray(), shown))
                .map(kind -> new OperatorRequest(kind, bytes.getLong(ARGUMENT_AT)))
                .findFirst();
    }
}
