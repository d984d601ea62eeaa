package io.quorate;

import io.quorate.internal.Printable;
import java.util.List;
import java.util.stream.Stream;

/**
 * A condition of a {@link Commit}. The backend applies a commit only if all its guards are met just before the commit.
 * Get a guard from {@link io.quorate.lease.Lease#guard()}, or from a static method of this interface.
 */
public sealed interface Guard {

    /** Returns the key that this guard checks. */
    Key key();

    /**
     * Holds while the key exists.
     *
     * @param key the key
     */
    @ForAuthors
    record Exists(Key key) implements Guard {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * Holds while the entry is exactly the one that was read, neither modified, nor deleted and created again.
     *
     * @param key the key
     * @param modRevision the {@link Entry#modRevision()} that was read
     */
    @ForAuthors
    record Unchanged(Key key, long modRevision) implements Guard {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * Holds while a ticket exists, which means for a lock or a leadership: while its holder is still the holder.
     *
     * @param key the ticket's key
     * @param revision the ticket's revision, for the error message; the key alone is unique for ever
     */
    @ForAuthors
    record HeldBy(Key key, long revision) implements Guard {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * Holds while all of some guards do. A {@link Commit} takes it apart: a backend never sees one, and a failure names
     * the part that does not hold by its position among all guards of the commit.
     *
     * @param parts the guards, at least one
     */
    @ForAuthors
    record AllOf(List<Guard> parts) implements Guard {

        /** Copies the list and refuses an empty one. */
        public AllOf {
            parts = List.copyOf(parts);
            if (parts.isEmpty()) {
                throw new IllegalArgumentException("a combined guard needs at least one guard");
            }
        }

        /** Returns the key of the first part. */
        @Override
        public Key key() {
            return parts.get(0).key();
        }
    }

    /** Returns the guards that this one consists of, which is itself unless it is an {@link AllOf}. */
    @ForAuthors
    default Stream<Guard> flattened() {
        return this instanceof AllOf all ? all.parts().stream().flatMap(Guard::flattened) : Stream.of(this);
    }

    /** Returns a guard that requires all the given guards to be met. The list must not be empty. */
    static Guard allOf(List<Guard> guards) {
        return guards.size() == 1 ? guards.get(0) : new AllOf(guards);
    }

    /** Returns a guard that requires the key to exist. */
    static Guard exists(Key key) {
        return new Exists(key);
    }

    /** Returns a guard that requires that the entry has been neither updated nor deleted since you read it. */
    static Guard unchanged(Entry entry) {
        return new Unchanged(entry.key(), entry.modRevision());
    }

    /**
     * Returns a guard that requires the entry to be still at the given revision.
     *
     * @param modRevision the {@link Entry#modRevision()} from an earlier read
     */
    static Guard unchanged(Key key, long modRevision) {
        return new Unchanged(key, modRevision);
    }
}
