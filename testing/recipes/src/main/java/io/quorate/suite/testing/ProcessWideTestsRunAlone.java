package io.quorate.suite.testing;

import io.quorate.testing.GrowthContract;
import io.quorate.text.testing.ForeignTextContract;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Keeps other tests from running beside those that measure the whole process. JUnit's own isolation would also make all
 * suites of the enclosing class run one after the other.
 */
public final class ProcessWideTestsRunAlone implements BeforeEachCallback, AfterEachCallback {

    private static final ReadWriteLock PROCESS = new ReentrantReadWriteLock(true);

    private static Lock lockOf(ExtensionContext context) {
        Object test = context.getRequiredTestInstance();
        return test instanceof GrowthContract || test instanceof ForeignTextContract
                ? PROCESS.writeLock()
                : PROCESS.readLock();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lockOf(context).lock();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        lockOf(context).unlock();
    }
}
