package io.quorate.internal;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the names that an operator may have meant. */
public final class SimilarNames {

    private SimilarNames() {}

    /** Lists at most {@code limit} names for a message, the most similar one first. */
    public static String list(String given, Collection<String> names, int limit) {
        String shown = names.stream()
                .map(name -> Map.entry(name, distance(given, name)))
                .sorted(Map.Entry.comparingByValue())
                .limit(limit)
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
        return Printable.printable(shown) + (names.size() > limit ? " and " + (names.size() - limit) + " more" : "");
    }

    /** Returns whether two names differ only in case, or by a character or two. */
    public static boolean resembles(String given, String other) {
        int tolerance = Math.min(2, given.length() / 3);
        return other.equalsIgnoreCase(given)
                || (Math.abs(given.length() - other.length()) <= tolerance && distance(given, other) <= tolerance);
    }

    /** Returns how many characters must be added, removed, replaced or swapped to turn one name into the other. */
    public static int distance(String one, String other) {
        int[][] edits = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[one.length()][other.length()];
    }
}
