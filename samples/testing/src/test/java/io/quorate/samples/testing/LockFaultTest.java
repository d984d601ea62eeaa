package io.quorate.samples.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest(members = 3)
class LockFaultTest {

    @Test
    void lockMovesWhenTheSessionOfItsHolderExpires(Quorate ana, Quorate ben, Faults faults) throws Exception {
        try (LockLease first = ana.lock("report").acquire()) {
            assertTrue(ben.lock("report").tryAcquire().isEmpty());

            faults.expire(ana);

            try (LockLease second = ben.lock("report").acquire()) {
                assertTrue(second.token() > first.token());
            }
        }
    }
}
