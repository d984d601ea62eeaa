package io.quorate.shard;

import io.quorate.leader.ForwardingLeadership;
import io.quorate.leader.Leadership;

/** The term of an owner, as the task of its shard sees it. */
final class ShardTerm extends ForwardingLeadership implements Shard {

    private final int index;

    ShardTerm(Leadership term, int index) {
        super("shard " + index, term);
        this.index = index;
    }

    @Override
    public int index() {
        return index;
    }
}
