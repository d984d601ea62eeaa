import static org.junit.jupiter.api.Assertions.*;

import io.quorate.*;
import io.quorate.testing.junit.*;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

@QuorateTest
class InvoiceTest {
    static final Key LAST = Key.of("/last-invoice");
    final List<Long> numbers = new CopyOnWriteArrayList<>();

    void createInvoice(Quorate quorate) throws InterruptedException {
        try (var lease = quorate.lock("invoices").acquire()) {
            long number = Long.parseLong(quorate.get(LAST).orElseThrow().value().utf8()) + 1;
            Commit.Builder commit = Commit.builder();
            quorate.commit(commit.update(LAST, Bytes.utf8("" + number)).build());
            numbers.add(number);
        }
    }

    @EveryFault
    void numbersAreUnique(Quorate ana, Quorate ben, Sweep sweep) throws InterruptedException {
        ana.commit(Commit.builder().create(LAST, Bytes.utf8("0")).build());
        sweep.add("ana", ana, () -> createInvoice(ana));
        sweep.add("ben", ben, () -> createInvoice(ben));
        sweep.run();

        assertFalse(numbers.isEmpty());
        assertEquals(numbers.size(), Set.copyOf(numbers).size(), "duplicates in " + numbers);
    }
}
