package io.quorate.shard;

import java.util.ArrayList;
import java.util.List;

/** Writes and reads numbers of shards in the form {@code 0-25,77}. */
final class Ranges {

    private Ranges() {}

    /** Formats numbers that are in ascending order. */
    static String format(List<Integer> numbers) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < numbers.size(); i++) {
            int first = numbers.get(i);
            while (i + 1 < numbers.size() && numbers.get(i + 1) == numbers.get(i) + 1) {
                i++;
            }
            text.append(text.isEmpty() ? "" : ",").append(first);
            if (numbers.get(i) > first) {
                text.append('-').append(numbers.get(i));
            }
        }
        return text.toString();
    }

    /**
     * Reads the result of {@link #format}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static List<Integer> parse(String ranges) {
        List<Integer> numbers = new ArrayList<>();
        for (String range : ranges.isEmpty() ? new String[0] : ranges.split(",", -1)) {
            String[] ends = range.split("-", 2);
            int last = Integer.parseInt(ends[ends.length - 1]);
            if (last >= ShardOwner.MAX_SHARDS) {
                throw new IllegalArgumentException("no service has a shard " + last);
            }
            for (int shard = Integer.parseInt(ends[0]); shard <= last; shard++) {
                numbers.add(shard);
            }
        }
        return numbers;
    }
}
