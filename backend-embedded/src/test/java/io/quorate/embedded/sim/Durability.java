package io.quorate.embedded.sim;

import java.util.Set;

/** Every quorum has a member with the committed history on its disk. */
final class Durability extends Property {

    private final CommittedHistory committed;
    private final Holders holders;

    Durability(CommittedHistory committed, Holders holders) {
        this.committed = committed;
        this.holders = holders;
    }

    @Override
    void onDiskChanged(ObservedMember node) {
        long last = committed.lastIndex();
        Set<Integer> voters = holders.voters();
        int needed = voters.size() - voters.size() / 2;
        int found = holders.of(last, voters);
        require(
                found >= needed,
                () -> "index " + last + " is committed, but on " + found + " disks of " + needed + " needed");
    }
}
