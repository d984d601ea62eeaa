package io.quorate.embedded.internal.log;

import java.util.ArrayList;
import java.util.List;

/** The offsets of every 64th record of a segment, so that a lookup reads few records. */
final class SparseIndex {
    private static final int STRIDE = 64;

    private final List<Long> offsets = new ArrayList<>();

    /** Notes the offset of a record, given its number in the segment, counted from 0 without gaps. */
    void add(long number, long offset) {
        if (number % STRIDE == 0) {
            offsets.add(offset);
        }
    }

    /** Returns the number of the last noted record that is not after the given one. */
    static long floor(long number) {
        return number - number % STRIDE;
    }

    long offsetOfFloor(long number) {
        return offsets.get((int) (number / STRIDE));
    }

    /** Removes all records from the given number on. */
    void truncate(long number) {
        int count = (int) ((number + STRIDE - 1) / STRIDE);
        offsets.subList(Math.min(count, offsets.size()), offsets.size()).clear();
    }
}
