package io.quorate.lock;

import io.quorate.lock.testing.LockContract;
import io.quorate.lock.testing.MultiLockContract;
import io.quorate.lock.testing.ReadWriteLockContract;
import io.quorate.lock.testing.RevocationContract;
import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of locks and semaphores on the model backend. */
final class ModelLockContractTest {

    @Nested
    final class LockSuite extends LockContract implements OnModel {}

    @Nested
    final class MultiLockSuite extends MultiLockContract implements OnModel {}

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract implements OnModel {}

    @Nested
    final class RevocationSuite extends RevocationContract implements OnModel {}

    @Nested
    final class SemaphoreSuite extends SemaphoreContract implements OnModel {}
}
