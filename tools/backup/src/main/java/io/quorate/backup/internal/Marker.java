package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.internal.Printable;
import io.quorate.spi.Generation;
import io.quorate.spi.Snapshot;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A namespace's own generation, with the children that record how far a restore or a move has come. Each commit that
 * changes one of those children also changes the generation's entry, so its revision guards them all.
 */
record Marker(Snapshot snapshot) {

    /** Has the value that a cancellation gives back to the generation's entry. */
    static final Key BEFORE = Generation.KEY.child("before");

    /**
     * Exists once entries may have changed. Its value names the backup of the former ones; empty if there were none.
     */
    static final Key WRITTEN = Generation.KEY.child("written");

    /** Exists in the target of a move once the source may be closed for good. */
    static final Key COPIED = Generation.KEY.child("copied");

    /** Returns a revision of the backend at which this was true, and no earlier than the call that read it. */
    long revision() {
        return snapshot.revision();
    }

    /** Returns the generation. One that cannot be read counts as an unfinished restore, which a new one replaces. */
    Generation generation() {
        return Generation.parse(value()).orElse(Generation.FIRST.in(Generation.State.RESTORING, "", ""));
    }

    Bytes value() {
        return valueOf(Generation.KEY).orElse(Generation.FIRST.format());
    }

    boolean is(Generation.State state) {
        return generation().state() == state;
    }

    /** Returns the generation from before an unfinished restore or move, or else the present one. */
    Generation former() {
        return Generation.parse(formerValue()).orElse(Generation.FIRST);
    }

    Bytes formerValue() {
        return valueOf(BEFORE).orElse(value());
    }

    boolean has(Key child) {
        return snapshot.entry(child).isPresent();
    }

    /** Returns whether a restore or a move has closed this target, but has not changed its entries. */
    boolean isUntouched() {
        return is(Generation.State.RESTORING) && has(BEFORE) && !has(WRITTEN);
    }

    /** Returns the backup of the former entries, if their deletion has begun. */
    Optional<Path> replaced() {
        return valueOf(WRITTEN).filter(name -> name.size() > 0).map(name -> Path.of(Printable.printable(name.utf8())));
    }

    Stream<Key> children() {
        return snapshot.entries().stream().map(Entry::key).filter(key -> key.isChildOf(Generation.KEY));
    }

    private Optional<Bytes> valueOf(Key key) {
        return snapshot.entry(key).map(entry -> entry.optionalValue().orElse(Bytes.EMPTY));
    }

    /** Begins a commit that changes the generation, and that fails if the entry has changed meanwhile. */
    Commit.Builder changeTo(Bytes next) {
        Optional<Entry> entry = snapshot.entry(Generation.KEY);
        return entry.isPresent()
                ? Commit.builder().update(entry.get(), next)
                : Commit.builder().create(Generation.KEY, next);
    }

    /** Begins a commit that closes the namespace, and keeps the former generation for a cancellation. */
    Commit.Builder closeAs(Generation next) {
        Commit.Builder commit = changeTo(next.format());
        return has(BEFORE) ? commit : commit.create(BEFORE, value());
    }
}
