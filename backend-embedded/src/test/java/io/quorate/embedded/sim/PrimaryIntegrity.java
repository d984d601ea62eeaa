package io.quorate.embedded.sim;

/** The log of an established leader has all records that were committed in earlier epochs. */
final class PrimaryIntegrity extends Property {

    private final CommittedHistory committed;

    PrimaryIntegrity(CommittedHistory committed) {
        this.committed = committed;
    }

    @Override
    void onEstablished(ObservedMember leader) {
        long last = committed.lastIndexBefore(leader.peer().epoch());
        require(
                leader.written().end().index() >= last,
                () -> "member " + leader.id() + " leads with a log up to "
                        + leader.written().end() + ", committed before its epoch is " + last);
        require(
                last <= leader.written().base().index()
                        || leader.written().record(last).hash() == committed.hashAt(last),
                () -> "member " + leader.id() + " leads with another record than was committed at " + last);
    }
}
