package io.quorate.embedded.internal.tree.txn;

import org.jspecify.annotations.Nullable;

/**
 * IP addresses whose first bits are equal. A permission check parses up to a thousand of them, so the parser creates no
 * strings.
 *
 * @param width 32 for IPv4, 128 for IPv6
 * @param high the first 64 bits of an address; those of IPv4 are followed by zeros
 * @param bits the number of bits that count
 */
record AddressRange(int width, long high, long low, int bits) {

    private static final int MAX_DIGITS = 4;
    private static final int IPV6_GROUPS = 8;

    /** Parses an address with an optional {@code /bits}. Returns {@code null} if the text is not valid. */
    static @Nullable AddressRange parse(String text) {
        int slash = text.indexOf('/');
        int end = slash < 0 ? text.length() : slash;
        AddressRange address = text.indexOf(':') < 0 ? ipv4(text, end) : ipv6(text, end);
        if (address == null || slash < 0) {
            return address;
        }
        try {
            int bits = Integer.parseInt(text, slash + 1, text.length(), 10);
            return bits < 0 || bits > address.width
                    ? null
                    : new AddressRange(address.width, address.high, address.low, bits);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    boolean contains(AddressRange address) {
        int common = Long.numberOfLeadingZeros(high ^ address.high);
        if (common == Long.SIZE) {
            common += Long.numberOfLeadingZeros(low ^ address.low);
        }
        return width == address.width && common >= bits;
    }

    private static @Nullable AddressRange ipv4(String text, int end) {
        int[] numbers = new int[4];
        if (numbers(text, 0, end, '.', 10, numbers) != numbers.length) {
            return null;
        }
        long value = 0;
        for (int number : numbers) {
            if (number > 0xFF) {
                return null;
            }
            value = (value << Byte.SIZE) | number;
        }
        return new AddressRange(Integer.SIZE, value << Integer.SIZE, 0, Integer.SIZE);
    }

    private static @Nullable AddressRange ipv6(String text, int end) {
        int gap = text.indexOf("::");
        boolean shortened = gap >= 0 && gap < end;
        int[] groups = new int[IPV6_GROUPS];
        int[] last = new int[IPV6_GROUPS];
        int before = numbers(text, 0, shortened ? gap : end, ':', 16, groups);
        int after = shortened ? numbers(text, gap + 2, end, ':', 16, last) : 0;
        if (before < 0 || after < 0 || shortened != (before + after < IPV6_GROUPS)) {
            return null;
        }
        System.arraycopy(last, 0, groups, IPV6_GROUPS - after, after);
        long[] halves = new long[2];
        for (int i = 0; i < IPV6_GROUPS; i++) {
            halves[i / 4] = (halves[i / 4] << Short.SIZE) | groups[i];
        }
        return new AddressRange(2 * Long.SIZE, halves[0], halves[1], 2 * Long.SIZE);
    }

    /**
     * Reads the separated numbers in a part of a text. Returns their count, or -1 if they are malformed or too many.
     */
    private static int numbers(String text, int from, int to, char separator, int radix, int[] numbers) {
        int count = 0;
        int digits = 0;
        for (int i = from; i < to; i++) {
            int digit = Character.digit(text.charAt(i), radix);
            if (digit >= 0 && digits < MAX_DIGITS) {
                numbers[count] = numbers[count] * radix + digit;
                digits++;
            } else if (text.charAt(i) == separator && digits > 0 && count + 1 < numbers.length) {
                count++;
                digits = 0;
            } else {
                return -1;
            }
        }
        if (from == to) {
            return 0;
        }
        return digits == 0 ? -1 : count + 1;
    }
}
