package tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.embedded.testing.Faults;
import io.quorate.embedded.testing.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest(members = 3)
class BoxOfficeTest {
    @Test
    void saleSurvivesTheDeathOfTheLeader(Quorate client, Faults faults) throws Exception {
        BoxOffice office = new BoxOffice(client);
        office.open();

        assertTrue(office.sell("Ana", () -> {
            faults.killLeader();
            return true;
        }));

        assertEquals("Ana", office.buyer());
    }

    @Test
    void staleHolderCannotSell(Quorate first, Quorate second, Faults faults) throws Exception {
        BoxOffice slow = new BoxOffice(first);
        BoxOffice other = new BoxOffice(second);
        slow.open();

        assertThrows(QuorateException.class, () -> slow.sell("Ana", () -> {
            // The first office loses its lock while Ana decides, and the other one sells the seat.
            faults.expire(first);
            return other.sell("Ben", () -> true);
        }), "The seat was sold twice");

        assertEquals("Ben", other.buyer());
    }
}
