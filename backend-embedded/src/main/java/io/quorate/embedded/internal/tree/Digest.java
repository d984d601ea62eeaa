package io.quorate.embedded.internal.tree;

import static io.quorate.embedded.internal.tree.txn.Hashes.mix;
import static io.quorate.embedded.internal.tree.txn.Hashes.text;

import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Map;

/**
 * Computes the 64-bit hashes whose sum is the digest of the state.
 *
 * <p>A sum does not depend on the order, so a change only subtracts the old hash of a part and adds the new one. The
 * digest detects faults, not forgeries. A multilinear hash with a random odd factor for each field combines the fields
 * of a part, so a change of a single field always changes the hash. Snapshots store the digest and members compare it,
 * so changing a factor or a formula changes the format.
 */
final class Digest {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long K0 = 0x9E3779B97F4A7C15L;
    private static final long K1 = 0xD6E8FEB86659FD93L;
    private static final long K2 = 0xA0761D6478BD642FL;
    private static final long K3 = 0xE7037ED1A0B428DBL;
    private static final long K4 = 0x8EBC6AF09C88C6E3L;
    private static final long K5 = 0x589965CC75374CC3L;
    private static final long K6 = 0x1D8E4E27C47D124FL;
    private static final long K7 = 0xEB44ACCAB455D165L;
    private static final long K8 = 0xC2B2AE3D27D4EB4FL;
    private static final long K9 = 0x165667B19E3779F9L;
    private static final long K10 = 0x85EBCA77C2B2AE63L;
    private static final long K11 = 0x27D4EB2F165667C5L;
    private static final long K12 = 0x94D049BB133111EBL;
    private static final long K13 = 0xBF58476D1CE4E5B9L;

    private Digest() {}

    static long node(Znode node) {
        return metadata(node) + value(node);
    }

    /** Returns the hash of a node without its value. */
    static long metadata(Znode node) {
        Children children = node.children;
        long hash = node.pathHash * K0
                + node.czxid * K1
                + node.mzxid * K2
                + node.pzxid * K3
                + node.ctime * K4
                + node.mtime * K5
                + node.owner * K6
                + node.version * K7
                + node.aversion * K8
                + node.kind.number() * K9
                + (node.array == null ? -1 : node.dataLength()) * K10
                + node.access.digest;
        if (children != null) {
            hash += children.cversion * K11 + children.sequence * K12 + children.count * K13;
        }
        return mix(hash);
    }

    /**
     * Returns the hash of a node's value. It is 0 for both no value and an empty one, which {@link #metadata}
     * distinguishes.
     */
    static long value(Znode node) {
        byte[] array = node.array;
        return array == null || node.dataLength() == 0 ? 0 : bytes(node.pathHash, array, node.dataLength());
    }

    /** Returns the hash of a session and of its answers. */
    static long session(SessionRecord session) {
        long sum = withoutAnswers(session);
        for (long operation = session.acknowledged() + 1; operation <= session.lastOperation(); operation++) {
            sum += answer(session, operation);
        }
        return sum;
    }

    static long withoutAnswers(SessionRecord session) {
        return mix(session.id * K0
                + session.opening.timeoutMillis() * K1
                + session.opening.timeMillis() * K2
                + session.lastOperation() * K3
                + session.acknowledged() * K4
                + session.identityHash);
    }

    static long answer(SessionRecord session, long operation) {
        long result = AnswerCodec.hash(session.result(operation));
        return mix(session.id * K6 + operation * K7 + session.index(operation) * K8 + result * K9);
    }

    /** Returns the hash of what the log says about an ensemble, 0 if it has changed nothing. */
    static long membership(MembershipState membership) {
        String members = membership.members().text();
        long sum = members.isEmpty() ? 0 : text(K12, members);
        sum += membership.format() == ZabConfig.OLDEST_FORMAT ? 0 : mix(membership.format() * K12 + K11);
        for (Map.Entry<Integer, Long> disk : membership.disks().entrySet()) {
            sum += mix(disk.getKey() * K10 + disk.getValue() * K11);
        }
        return sum;
    }

    /** Returns the hash of a session's password and owner name, which never change. */
    static long identity(byte[] password, String ownerName) {
        return text(bytes(K5, password, password.length), ownerName);
    }

    /** Hashes the first bytes of an array in two independent chains, which a processor computes in parallel. */
    private static long bytes(long seed, byte[] bytes, int length) {
        long even = seed * K0 + length;
        long odd = K3;
        int i = 0;
        for (; i <= length - 2 * Long.BYTES; i += 2 * Long.BYTES) {
            even = (even ^ (long) LONGS.get(bytes, i)) * K1;
            odd = (odd ^ (long) LONGS.get(bytes, i + Long.BYTES)) * K2;
            even ^= even >>> 29;
            odd ^= odd >>> 31;
        }
        for (; i < length; i++) {
            even = (even ^ (bytes[i] & 0xFF)) * K2;
            even ^= even >>> 29;
        }
        return mix(even + mix(odd));
    }
}
