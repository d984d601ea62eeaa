package io.quorate.spi.testing;

import io.quorate.Entry;
import io.quorate.Key;

/** Translates between the keys of a session and those of the service. */
record ModelNamespace(Key root) {

    Key absolute(Key key) {
        if (root.isRoot()) {
            return key;
        }
        return key.isRoot() ? root : root.resolve(key.toString());
    }

    Key relative(Key key) {
        if (root.isRoot()) {
            return key;
        }
        return key.equals(root)
                ? Key.ROOT
                : Key.of(key.toString().substring(root.toString().length()));
    }

    Entry relative(Entry entry) {
        return new Entry(
                relative(entry.key()),
                entry.value(),
                entry.createRevision(),
                entry.modRevision(),
                entry.owner(),
                entry.createdAt());
    }
}
