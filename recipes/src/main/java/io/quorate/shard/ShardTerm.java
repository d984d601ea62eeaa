package io.quorate.shard;

import io.quorate.leader.Term;

/** The term of an owner, as the body of its shard sees it. */
final class ShardTerm extends Term implements Shard {

    private final int index;

    ShardTerm(Term term, int index) {
        super(term);
        this.index = index;
    }

    @Override
    public int index() {
        return index;
    }
}
