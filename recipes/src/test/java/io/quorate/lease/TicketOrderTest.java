package io.quorate.lease;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.internal.LabelCounts;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the order with a plain list. */
final class TicketOrderTest {

    @Test
    void viewsEqualThoseOfAPlainList() {
        Random random = new Random(1);
        TicketOrder order = new TicketOrder();
        List<QueueEntry> plain = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            if (random.nextInt(20) >= plain.size()) {
                TicketName name = new TicketName("l" + random.nextInt(3), "0".repeat(32), step);
                QueueEntry entry = new QueueEntry(Key.of("/queue").child(name.toString()), name);
                order.add(entry);
                plain.add(entry);
            } else {
                order.remove(plain.remove(random.nextInt(plain.size())));
            }
            int length = random.nextInt(plain.size() + 1);
            List<QueueEntry> expected = plain.subList(0, length);
            List<QueueEntry> view = length == plain.size() ? order.all() : order.ahead(plain.get(length));

            assertThat(List.copyOf(order)).isEqualTo(plain);
            assertThat(view).isEqualTo(expected);
            assertThat(plain.stream().filter(view::contains).toList()).isEqualTo(expected);
            assertThat(LabelCounts.of(view, QueueEntry::label))
                    .isEqualTo(expected.stream().collect(toMap(QueueEntry::label, entry -> 1, Integer::sum)));
            for (int i = 0; i < length; i++) {
                int index = random.nextInt(length);
                assertThat(view.get(index)).isEqualTo(expected.get(index));
            }
        }
    }
}
