package io.quorate.postgres;

import io.quorate.suite.testing.LockCostContract;
import io.quorate.support.Gate;
import java.util.List;

@Gate
final class LockCostTest extends LockCostContract implements OnPostgres {

    @Override
    protected List<String> requestsOfShortHold() {
        return List.of("enqueue", "dequeue");
    }

    @Override
    protected List<String> requestsOfHandover() {
        return List.of("enqueue", "watch", "dequeue");
    }
}
