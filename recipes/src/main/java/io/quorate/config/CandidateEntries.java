package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.Capabilities;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Splits a candidate into entries, and joins them again. The name of an entry is {@code ID_INDEX_COUNT}, so that an
 * instance knows when it has all of them.
 */
final class CandidateEntries {

    private static final int PART_BYTES = 256 * 1024;
    private static final Pattern FIRST_PART = Pattern.compile("([\\w.-]{1,64})_0_([1-9]\\d{0,5})");

    private CandidateEntries() {}

    /** Returns the entries of a candidate, in order. */
    static Map<Key, Bytes> split(Key parent, String id, ConfigEntries candidate, Capabilities limits) {
        byte[] content = ContentForm.write(candidate);
        int size = Math.min(PART_BYTES, limits.maxValueBytes());
        int count = (content.length + size - 1) / size;
        Map<Key, Bytes> parts = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            parts.put(
                    key(parent, id, i, count),
                    Bytes.of(Arrays.copyOfRange(content, i * size, Math.min(content.length, (i + 1) * size))));
        }
        return parts;
    }

    /** Returns the parts of the complete candidates by their ids. */
    static Map<String, List<Bytes>> complete(Key parent, SortedMap<Key, Entry> entries) {
        Map<String, List<Bytes>> candidates = new TreeMap<>();
        for (Key key : entries.keySet()) {
            Matcher first = FIRST_PART.matcher(key.name());
            if (first.matches()) {
                int count = Integer.parseInt(first.group(2));
                List<Bytes> parts = IntStream.range(0, Math.min(count, entries.size()))
                        .mapToObj(i -> Optional.ofNullable(entries.get(key(parent, first.group(1), i, count))))
                        .flatMap(entry -> entry.flatMap(Entry::optionalValue).stream())
                        .toList();
                if (parts.size() == count) {
                    candidates.put(first.group(1), parts);
                }
            }
        }
        return candidates;
    }

    private static Key key(Key parent, String id, int index, int count) {
        return parent.child(id + "_" + index + "_" + count);
    }
}
