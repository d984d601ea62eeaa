package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.internal.LabelCounts;
import io.quorate.lease.GrantRule;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import java.util.AbstractList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules of shared locks decide without a visit to each holder. */
final class RuleCostTest {

    private static final int HOLDERS = 10_000;

    private int visits;

    @Test
    void readerBehindReadersVisitsNone() {
        assertThat(behindHolders(new ReadWriteRule(), ReadWriteRule.READ)).isEqualTo(Decision.granted());
        assertThat(visits).isZero();
    }

    @Test
    void semaphoreWithRoomVisitsNone() {
        assertThat(behindHolders(new SemaphoreRule(), SemaphoreRule.label(1, HOLDERS + 1)))
                .isEqualTo(Decision.granted());
        assertThat(visits).isZero();
    }

    @Test
    void fullSemaphoreVisitsOnlyTheTicketsThatDoNotBlock() {
        assertThat(behindHolders(new SemaphoreRule(), SemaphoreRule.label(1, HOLDERS - 2)))
                .isInstanceOfSatisfying(
                        Decision.Blocked.class,
                        blocked -> assertThat(blocked.blockers()).hasSize(HOLDERS - 2));
        assertThat(visits).isEqualTo(3);
    }

    private Decision behindHolders(GrantRule rule, String label) {
        return rule.evaluate(new GrantRule.QueueState(label, new Holders(label), Set.of(), Optional.empty()));
    }

    private final class Holders extends AbstractList<QueueEntry> implements LabelCounts {

        private final String label;

        Holders(String label) {
            this.label = label;
        }

        @Override
        public QueueEntry get(int index) {
            visits++;
            TicketName name = new TicketName(label, "0".repeat(32), index);
            return new QueueEntry(Key.of("/queue").child(name.toString()), name);
        }

        @Override
        public int size() {
            return HOLDERS;
        }

        @Override
        public Map<String, Integer> labelCounts() {
            return Map.of(label, HOLDERS);
        }
    }
}
