package io.quorate.embedded.internal.tree.codec;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.zab.MemberList;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes all formats of this package and the messages between members.
 *
 * <p>It trusts no input. It compares each length with a bound and with the remaining bytes before it allocates memory,
 * and reports every violation by a {@link MalformedDataException}. Not thread-safe.
 */
public final class BinaryInput {

    private static final int MAX_MEMBER_LIST = 1 << 20;

    private final ByteBuffer buffer;

    /** Reads from the buffer's position to its limit, and advances the position. */
    public BinaryInput(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Returns whether all bytes were read. */
    public boolean isAtEnd() {
        return !buffer.hasRemaining();
    }

    /** Checks that all bytes were read. */
    public void end() {
        if (buffer.hasRemaining()) {
            throw new MalformedDataException(buffer.remaining() + " bytes follow the end");
        }
    }

    /** Reads a byte as a number from 0 to 255. */
    public int octet() {
        need(1);
        return buffer.get() & 0xFF;
    }

    /** Reads 1 or 0. */
    public boolean flag() {
        int value = octet();
        if (value > 1) {
            throw new MalformedDataException("a flag is 0 or 1, not " + value);
        }
        return value == 1;
    }

    /** Reads a constant, whose number in the formats is its position. */
    <E extends Enum<E>> E constant(E[] all, String what) {
        int number = octet();
        if (number >= all.length) {
            throw new MalformedDataException("no " + what + " has the number " + number);
        }
        return all[number];
    }

    /** Reads eight bytes in big-endian order. */
    public long fixed() {
        need(Long.BYTES);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << 8) | (buffer.get() & 0xFF);
        }
        return value;
    }

    /** Reads an unsigned number in the variable-length form of {@link BinaryOutput#number}. */
    public long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int octet = octet();
            value |= (octet & 0x7FL) << shift;
            if (octet < 0x80) {
                if ((octet == 0 && shift > 0) || (shift == 63 && octet > 1)) {
                    throw new MalformedDataException("a number is not in its shortest form");
                }
                return value;
            }
        }
        throw new MalformedDataException("a number has more than 64 bits");
    }

    /** Reads a positive number, such as a session id. */
    public long positive() {
        long value = number();
        if (value <= 0) {
            throw new MalformedDataException("a number must be positive, but is " + value);
        }
        return value;
    }

    /** Reads a number that is not negative, such as a log index. */
    public long index() {
        long value = number();
        if (value < 0) {
            throw new MalformedDataException("a number must not be negative, but is " + value);
        }
        return value;
    }

    /** Reads a number between 0 and the bound, inclusive. */
    public int count(int bound) {
        long value = number();
        if (value < 0 || value > bound) {
            throw new MalformedDataException("a number must be at most " + bound + ", but is " + value);
        }
        return (int) value;
    }

    /** Reads a list of at most {@code bound} elements, each of which takes at least one byte. */
    public <T> List<T> list(int bound, Function<BinaryInput, T> element) {
        int count = elements(bound);
        if (count <= 1) {
            return count == 0 ? List.of() : List.of(element.apply(this));
        }
        // Let the list grow: a message may claim more elements than it has.
        List<T> list = new ArrayList<>(Math.min(count, 64));
        for (int i = 0; i < count; i++) {
            list.add(element.apply(this));
        }
        return list;
    }

    /** Reads the length of a list, each of whose elements takes at least one byte. */
    public int elements(int bound) {
        int value = count(bound);
        need(value);
        return value;
    }

    /** Reads a signed number in zigzag encoding: the lowest bit is the sign. */
    public long signed() {
        long value = number();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads a signed number of 32 bits. */
    public int signedInt() {
        long value = signed();
        if (value != (int) value) {
            throw new MalformedDataException("a number must have 32 bits, but is " + value);
        }
        return (int) value;
    }

    /** Reads {@code length} bytes. */
    public byte[] raw(int length) {
        need(length);
        byte[] value = new byte[length];
        buffer.get(value);
        return value;
    }

    /** Reads the value of a node, or {@code null} if it has none. */
    public byte @Nullable [] data() {
        int length = count(TreeLimits.HARD_DATA_BYTES + 1);
        return length == 0 ? null : raw(length - 1);
    }

    /** Reads a text of at most {@code maxBytes} bytes in UTF-8. */
    public String text(int maxBytes) {
        int length = count(maxBytes);
        need(length);
        if (!buffer.hasArray()) {
            return text(raw(length), 0, length);
        }
        int start = buffer.arrayOffset() + buffer.position();
        buffer.position(buffer.position() + length);
        return text(buffer.array(), start, length);
    }

    private static String text(byte[] bytes, int start, int length) {
        for (int i = start; i < start + length; i++) {
            if (bytes[i] < 0) {
                return decode(bytes, start, length);
            }
        }
        return new String(bytes, start, length, StandardCharsets.ISO_8859_1);
    }

    /** Reads the text of a list of members. */
    public MemberList members() {
        String text = text(MAX_MEMBER_LIST);
        try {
            MemberList members = MemberList.of(text);
            if (members.text().equals(text)) {
                return members;
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException("invalid list of members: " + e.getMessage(), e);
        }
        throw new MalformedDataException("a list of members has another form");
    }

    /** Reads the path of a node other than the root. */
    public String path() {
        return path(false);
    }

    /** Reads the path of any node. */
    public String pathOrRoot() {
        return path(true);
    }

    private String path(boolean orRoot) {
        String path = text(TreeOp.MAX_PATH_BYTES);
        if (!Paths.isWalkable(path) && !(orRoot && path.equals(Paths.ROOT))) {
            throw new MalformedDataException("a path must begin with a slash and have 1 to " + TreeOp.MAX_DEPTH
                    + " segments, none of them empty");
        }
        return path;
    }

    private static String decode(byte[] bytes, int start, int length) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, start, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedDataException("a text is not UTF-8", e);
        }
    }

    private void need(int length) {
        if (buffer.remaining() < length) {
            throw new MalformedDataException(
                    "cut short: " + length + " bytes are needed, " + buffer.remaining() + " are left");
        }
    }
}
