package io.quorate.embedded.internal.tree;

import io.quorate.Key;
import java.util.Objects;

/** Corrupts a member's state without updating the digest, as a memory fault would. */
public final class Corruption {

    private Corruption() {}

    /** Flips a bit of a node's value. The digest reveals it as soon as the node changes. */
    public static void flip(StateMachine state, Key key) {
        // The digest has to cover the old value first.
        state.digest();
        Znode node = Objects.requireNonNull(state.tree.find(key.toString()));
        byte[] data = Objects.requireNonNull(node.data()).clone();
        data[0] ^= 1;
        node.setData(data);
    }
}
