package io.quorate.embedded.sim;

/** Total order and agreement: all members apply the committed records once and in order. */
final class TotalOrder extends Property {

    private final CommittedHistory committed;

    TotalOrder(CommittedHistory committed) {
        this.committed = committed;
    }

    @Override
    void onApply(ObservedMember node, long from, long through) {
        require(
                node.applied() == from,
                () -> "member " + node.id() + " applies after " + from + ", not " + node.applied());
        require(
                through <= committed.lastIndex(),
                () -> "member " + node.id() + " applies " + through + ", committed is " + committed.lastIndex());
        require(
                through <= node.written().end().index()
                        && node.written().record(through).hash() == committed.hashAt(through),
                () -> "member " + node.id() + " applies another record than was committed at " + through);
    }
}
