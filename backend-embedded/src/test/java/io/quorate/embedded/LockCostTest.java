package io.quorate.embedded;

import io.quorate.suite.testing.LockCostContract;
import io.quorate.support.Gate;
import java.util.List;

@Gate
final class LockCostTest extends LockCostContract implements OnThreeMembers {

    @Override
    protected List<String> requestsOfShortHold() {
        return List.of("enqueue", "watch", "dequeue");
    }

    @Override
    protected List<String> requestsOfHandover() {
        return List.of("enqueue", "watch", "watch", "dequeue");
    }
}
