package io.quorate.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Collects the mistakes in a file for one message, so that the user can correct them together. Not thread-safe. */
public final class MistakeList {

    private static final int MAX_NAMED = 20;

    private final StringJoiner named = new StringJoiner(". Also ");

    /** The first key with each mistake. The message gives each piece of advice only once. */
    private final Map<String, String> firstKeys = new HashMap<>();

    private int count;

    /**
     * Adds a mistake.
     *
     * @param place the words before the key, such as {@code "in line 2: "}; may be empty
     * @param mistake completes a sentence about the key
     */
    public void add(String place, String key, String mistake) {
        if (++count <= MAX_NAMED) {
            String name = Printable.printable(key);
            String first = firstKeys.putIfAbsent(mistake, name);
            named.add(place + name + " " + (first == null ? mistake : "has the same mistake as " + first));
        }
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Names the first {@value #MAX_NAMED} mistakes, and counts the others. */
    @Override
    public String toString() {
        return named + (count > MAX_NAMED ? ". The file has " + (count - MAX_NAMED) + " more" : "");
    }
}
