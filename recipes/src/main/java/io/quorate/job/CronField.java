package io.quorate.job;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads one field of a cron expression: {@code *}, values, ranges, steps, and lists of these.
 *
 * @param name what the field says, for messages
 * @param min the smallest value
 * @param max the largest value
 * @param first the value at which {@code *} begins
 * @param names the names of the values from the smallest on; empty if there are none
 */
record CronField(String name, int min, int max, int first, List<String> names) {

    private static final Pattern PART = Pattern.compile("([^-/]+)(?:-([^-/]+))?(?:/(\\d{1,9}))?");

    /** Creates a field that takes numbers only. */
    CronField(String name, int min, int max) {
        this(name, min, max, min, List.of());
    }

    /**
     * Returns the values.
     *
     * @throws IllegalArgumentException naming the field and what is wrong with it
     */
    BitSet parse(String field) {
        BitSet values = new BitSet();
        for (String part : field.split(",", -1)) {
            add(part, values);
        }
        return values;
    }

    private void add(String part, BitSet values) {
        Matcher matcher = PART.matcher(part.startsWith("/") ? "*" + part : part);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + part + "' is not a " + name);
        }
        boolean isAll = matcher.group(1).equals("*") || matcher.group(1).equals("?");
        int from = isAll ? first : value(matcher.group(1));
        String end = matcher.group(2);
        String steps = matcher.group(3);
        // A single value with steps, such as 5/15, stands for all up to the largest.
        int to = end != null ? value(end) : isAll || steps != null ? max : from;
        int step = steps == null ? 1 : Integer.parseInt(steps);
        if (step == 0) {
            throw new IllegalArgumentException("the steps of the " + name + " must be at least 1: '" + part + "'");
        }
        // A range such as FRI-MON continues at the smallest value. Sunday has one name, but may have two numbers.
        int size = names.isEmpty() ? max - min + 1 : names.size();
        int last = to >= from ? to : to + size;
        for (int value = from; value <= last; value += step) {
            values.set(value <= max ? value : value - size);
        }
    }

    /** Returns a single value, which may be a name or its first three or more letters. */
    int value(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        for (int i = 0; i < names.size(); i++) {
            if (upper.length() >= 3 && names.get(i).startsWith(upper)) {
                return min + i;
            }
        }
        int value;
        try {
            value = Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a " + name, e);
        }
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "the " + name + " must be between " + min + " and " + max + ", but is " + value);
        }
        return value;
    }
}
