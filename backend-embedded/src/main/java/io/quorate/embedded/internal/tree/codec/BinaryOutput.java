package io.quorate.embedded.internal.tree.codec;

import io.quorate.embedded.internal.tree.txn.Paths;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes all formats of this package and the messages between members into a growing array.
 *
 * <p>A number takes one byte for each seven bits, the lowest first, in the shortest possible form. {@link BinaryInput}
 * reads each form. Not thread-safe.
 */
public final class BinaryOutput {

    private byte[] bytes;
    private int size;

    /** Creates an empty output with an initial capacity in bytes. */
    public BinaryOutput(int capacity) {
        bytes = new byte[capacity];
    }

    /** Returns the number of bytes written. */
    public int size() {
        return size;
    }

    /** Discards everything written. */
    public void clear() {
        size = 0;
    }

    /** Returns a copy of the bytes written. */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /**
     * Returns the internal array, whose first {@link #size} bytes were written. The next write may change or replace
     * it.
     */
    public byte[] array() {
        return bytes;
    }

    /** Writes the lowest eight bits. */
    public void octet(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    /** Writes 1 or 0. */
    public void flag(boolean value) {
        octet(value ? 1 : 0);
    }

    /** Writes eight bytes in big-endian order. */
    public void fixed(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    /** Writes an unsigned number. A negative one takes ten bytes. */
    public void number(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** Writes a signed number in zigzag encoding, so that a small negative one is short. */
    public void signed(long value) {
        number((value << 1) ^ (value >> 63));
    }

    /** Writes the bytes without their length. */
    public void raw(byte[] value) {
        raw(value, value.length);
    }

    private void raw(byte[] array, int length) {
        reserve(length);
        System.arraycopy(array, 0, bytes, size, length);
        size += length;
    }

    /** Writes a node's value: its length plus one and its bytes, or zero for {@code null}. */
    public void data(byte @Nullable [] value) {
        data(value, value == null ? 0 : value.length);
    }

    /** Writes the first bytes of an array as a node's value. */
    public void data(byte @Nullable [] array, int length) {
        if (array == null) {
            number(0);
        } else {
            number(length + 1L);
            raw(array, length);
        }
    }

    /** Writes the length of a text in UTF-8, and the text. */
    @SuppressWarnings("deprecation") // String.getBytes(int, int, byte[], int) copies ASCII without a temporary array.
    public void text(String value) {
        int length = value.length();
        if (Paths.utf8Length(value) == length) {
            number(length);
            reserve(length);
            value.getBytes(0, length, bytes, size);
            size += length;
        } else {
            byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
            number(encoded.length);
            raw(encoded);
        }
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
    }
}
