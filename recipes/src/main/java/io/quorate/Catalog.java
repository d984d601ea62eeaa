package io.quorate;

import static io.quorate.internal.Printable.printable;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names of all locks and other recipes, as {@link Quorate#catalog()} found them. The names of one kind may be from
 * a slightly later moment than those of another.
 *
 * <p>Locks and other recipes without lasting data are listed while a client uses them. Their names may remain for some
 * minutes after that, depending on the backend.
 *
 * @param names the names of each kind; every kind has an entry
 * @param isComplete false if there are more than 10,000 names of a kind, of which some are missing
 */
public record Catalog(Map<Kind, SortedSet<String>> names, boolean isComplete) {

    /** The kinds of recipes. */
    public enum Kind {
        /** See {@link Quorate#lock}. */
        LOCK,
        /** See {@link Quorate#readWriteLock}. */
        READ_WRITE_LOCK,
        /** See {@link Quorate#semaphore}. */
        SEMAPHORE,
        /** See {@link Quorate#leaderLatch} and {@link Quorate#leaderElection}. */
        LEADERSHIP,
        /** See {@link Quorate#joinGroup}. */
        GROUP,
        /** See {@link Quorate#scheduledJob}. */
        JOB,
        /** See {@link Quorate#shardOwner}. */
        SHARDS,
        /** See {@link Quorate#registerService}. */
        SERVICE,
        /** See {@link Quorate#taskQueue}. */
        TASK_QUEUE,
        /** See {@link Quorate#latch}. */
        LATCH,
        /** See {@link Quorate#barrier}. */
        BARRIER,
        /** See {@link Quorate#atomicLong}. */
        ATOMIC_LONG,
        /** See {@link Quorate#atomicValue}. */
        ATOMIC_VALUE,
        /** See {@link Quorate#idGenerator}. */
        ID_GENERATOR,
        /** See {@link Quorate#configPublisher}. */
        CONFIG,
        /** See {@link Quorate#circuitBreaker}. */
        CIRCUIT_BREAKER
    }

    /** Copies the names. */
    public Catalog {
        Map<Kind, SortedSet<String>> copy = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            copy.put(kind, Collections.unmodifiableSortedSet(new TreeSet<>(names.getOrDefault(kind, new TreeSet<>()))));
        }
        names = Collections.unmodifiableMap(copy);
    }

    /** Returns the names of a kind in alphabetical order, as they were given to {@link Quorate}. */
    public SortedSet<String> names(Kind kind) {
        return names.getOrDefault(kind, Collections.emptySortedSet());
    }

    @Override
    public String toString() {
        return printable("Catalog" + names + (isComplete ? "" : ", incomplete"));
    }
}
