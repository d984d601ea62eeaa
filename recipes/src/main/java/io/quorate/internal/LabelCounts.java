package io.quorate.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A list of tickets that knows how often each label occurs in it, so that a grant rule need not visit each ticket. */
public interface LabelCounts {

    /** Returns the number of tickets for each label that occurs. */
    Map<String, Integer> labelCounts();

    /** Returns the number of tickets for each label. Visits the tickets only if the list does not know the numbers. */
    static <T> Map<String, Integer> of(List<T> tickets, Function<T, String> label) {
        if (tickets instanceof LabelCounts counted) {
            return counted.labelCounts();
        }
        Map<String, Integer> counts = new HashMap<>();
        tickets.forEach(ticket -> counts.merge(label.apply(ticket), 1, Integer::sum));
        return counts;
    }
}
