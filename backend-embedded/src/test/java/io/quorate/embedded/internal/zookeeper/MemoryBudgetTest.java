package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {

    private final List<String> lines = new ArrayList<>();
    private final List<String> evicted = new ArrayList<>();
    private long nanos;
    private final MemoryBudget budget = new MemoryBudget(1000, () -> nanos, new LimitLog(lines::add, () -> nanos));

    private MemoryBudget.Account open(String address, String name) {
        return budget.open(address, () -> evicted.add(name));
    }

    @Test
    void addressWithManySmallConnectionsLosesThem() {
        open("10.0.0.1", "honest").hold(300);
        for (int i = 0; i < 80; i++) {
            open("10.0.0.2", "hostile").hold(10);
        }
        budget.enforce();
        assertThat(evicted).containsOnly("hostile").hasSize(23);
        assertThat(lines).singleElement().asString().contains("10.0.0.2", "the limit is 1000 bytes of memory");
    }

    @Test
    void stalledConnectionLeavesBeforeALargerPromptOne() {
        for (int i = 0; i < 7; i++) {
            open("10.0.0.1", "stalled").transit(100);
        }
        nanos += TimeUnit.SECONDS.toNanos(1);
        open("10.0.0.1", "prompt").transit(400);
        budget.enforce();
        assertThat(evicted).containsOnly("stalled");
        assertThat(budget.isExceeded()).isFalse();
    }

    @Test
    void closedAccountReleasesItsBytesOnce() {
        MemoryBudget.Account account = open("10.0.0.1", "closed");
        account.hold(100);
        account.transit(200);
        account.close();
        account.transit(-200);
        account.hold(50);
        account.close();
        assertThat(budget.used()).isZero();
    }
}
