package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the fields of a ZooKeeper client's request, in the encoding of ZooKeeper's Jute library. It checks each
 * length against the remaining bytes before it allocates memory, and throws a {@link MalformedDataException} otherwise.
 * A length of -1 stands for {@code null}. Not thread-safe.
 */
final class RecordInput {

    private final ByteBuffer bytes;

    RecordInput(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    boolean isAtEnd() {
        return !bytes.hasRemaining();
    }

    int remaining() {
        return bytes.remaining();
    }

    int int32() {
        need(Integer.BYTES);
        return bytes.getInt();
    }

    long int64() {
        need(Long.BYTES);
        return bytes.getLong();
    }

    boolean flag() {
        need(1);
        return bytes.get() != 0;
    }

    /** Reads bytes, or {@code null}. */
    byte @Nullable [] buffer() {
        int length = int32();
        if (length == -1) {
            return null;
        }
        need(length);
        byte[] value = new byte[length];
        bytes.get(value);
        return value;
    }

    /** Reads a string; {@code null} counts as empty, because no record distinguishes the two. */
    String text() {
        byte[] value = buffer();
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }

    /** Reads how many elements follow, each of which has at least four bytes. */
    int count() {
        int count = int32();
        if (count == -1) {
            return 0;
        }
        need(count);
        need(count * 4L);
        return count;
    }

    List<String> texts() {
        int count = count();
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            texts.add(text());
        }
        return texts;
    }

    /** Reads the entries of an access list, of which there may be none. */
    List<AccessList.Grant> access() {
        int count = count();
        List<AccessList.Grant> grants = new ArrayList<>(Math.min(count, 64));
        for (int i = 0; i < count; i++) {
            grants.add(new AccessList.Grant(int32(), new AccessList.Identity(text(), text())));
        }
        return grants;
    }

    private void need(long length) {
        if (length < 0 || length > bytes.remaining()) {
            throw new MalformedDataException(length + " bytes are needed, but " + bytes.remaining() + " are left");
        }
    }
}
