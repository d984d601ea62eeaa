package io.quorate.samples.migration;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;

/** Replaces Curator's {@code deletingChildrenIfNeeded()}. Use it only for keys that your own code has created. */
final class DeleteTree {

    private DeleteTree() {}

    static void deleteTree(Quorate quorate, Key key) throws InterruptedException {
        for (Key child : quorate.children(key)) {
            deleteTree(quorate, child);
        }
        quorate.commit(Commit.builder().delete(key).build());
    }
}
