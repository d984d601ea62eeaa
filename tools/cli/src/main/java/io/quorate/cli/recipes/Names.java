package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.internal.SimilarNames;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Helps an operator who has mistyped the name of a job, a breaker or another recipe. */
public final class Names {

    private static final int SHOWN = 5;

    private Names() {}

    /** Returns the end of a message that lists the most similar names; empty if there is none. */
    public static String hint(String name, Collection<String> known) {
        return known.isEmpty() ? "" : "; this namespace has " + SimilarNames.list(name, known, SHOWN);
    }

    /** Returns whether the name is unknown, and differs from a known one by a character or two. */
    public static boolean looksMistyped(String name, Collection<String> known) {
        return !known.contains(name) && known.stream().anyMatch(other -> SimilarNames.resembles(name, other));
    }

    /** Reads the names of the configurations that are published, or that an instance waits for. */
    public static Set<String> ofConfigs(Quorate quorate) throws InterruptedException {
        Set<String> names =
                new TreeSet<>(Queues.read(quorate.admin().watchConfigs()).keySet());
        names.addAll(Queues.read(quorate.admin().watchConfigInstances()).keySet());
        return names;
    }

    /** Reads the names of the locks, semaphores and leaderships that have a holder. */
    static List<String> ofQueues(Quorate quorate) throws InterruptedException {
        return Queues.all(quorate).stream().map(Queues.Queue::name).distinct().toList();
    }
}
