package tickets;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.testing.junit.EveryFault;
import io.quorate.testing.junit.QuorateTest;
import io.quorate.testing.junit.Sweep;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

@QuorateTest(members = 3)
class BoxOfficeTest {
    @EveryFault
    void seatIsSoldOnce(Quorate ana, Quorate ben, Sweep sweep) throws Exception {
        new BoxOffice(ana).open();
        List<Boolean> sales = new CopyOnWriteArrayList<>();

        sweep.add("ana", ana, () -> sales.add(new BoxOffice(ana).sell("Carla")));
        sweep.add("ben", ben, () -> sales.add(new BoxOffice(ben).sell("David")));
        sweep.run();

        assertTrue(Collections.frequency(sales, true) <= 1, "The seat was sold twice");
        assertNotEquals("free", new BoxOffice(ana).buyer());
    }
}
