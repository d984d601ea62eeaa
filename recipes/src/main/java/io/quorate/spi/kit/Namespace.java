package io.quorate.spi.kit;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Translates between the keys of an {@link ExchangeSession} and the absolute keys of its store, which begin with
 * {@code root}, the session's namespace.
 */
record Namespace(Key root) {

    Key absolute(Key key) {
        return key.isRoot() ? root : root.resolve(key.toString());
    }

    Commit absolute(Commit commit) {
        return new Commit(
                commit.guards().stream().map(this::absolute).toList(),
                commit.ops().stream().map(this::absolute).toList());
    }

    private Guard absolute(Guard guard) {
        Key key = absolute(guard.key());
        // A commit has no AllOf guards, and HeldBy only requires that its key exists.
        return guard instanceof Guard.Unchanged unchanged
                ? Guard.unchanged(key, unchanged.modRevision())
                : Guard.exists(key);
    }

    private Op absolute(Op op) {
        Key key = absolute(op.key());
        if (op instanceof Op.Create create) {
            return new Op.Create(key, create.value(), create.lifetime());
        }
        if (op instanceof Op.Update update) {
            return new Op.Update(key, update.value(), update.expectedRevision());
        }
        return new Op.Delete(key, ((Op.Delete) op).expectedRevision());
    }

    /**
     * Returns the session's key, or empty if it has none: its root is no entry, and some first segments are reserved.
     */
    Optional<Key> relative(Key key) {
        if (key.equals(root)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    root.isRoot()
                            ? key
                            : Key.of(key.toString().substring(root.toString().length())));
        } catch (InvalidKeyException reserved) {
            return Optional.empty();
        }
    }

    Optional<Entry> relative(Entry entry) {
        return relative(entry.key())
                .map(key -> new Entry(
                        key,
                        entry.value(),
                        entry.createRevision(),
                        entry.modRevision(),
                        entry.owner(),
                        entry.createdAt()));
    }

    /** Returns the entries that the session can see, ordered by key. */
    List<Entry> relative(List<Entry> entries) {
        return entries.stream()
                .flatMap(entry -> relative(entry).stream())
                .sorted(Comparator.comparing(Entry::key))
                .toList();
    }
}
