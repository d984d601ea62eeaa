package io.quorate.suite.testing;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.opentest4j.TestAbortedException;

/**
 * Lends each test a service of its own, such as an ensemble. Tests that wait for timeouts can then run at the same
 * time, and each can stop its service and audit all that it keeps. The next test reuses the service, unless the test
 * failed.
 *
 * <p>Each service has a context class loader that only serves as a mark. A thread inherits the mark from the thread
 * that created it, so {@link #threadsOfThisTest()} can leave out the threads of other tests.
 *
 * <p>Register the pool in a static field. It closes its services when JUnit has run the test class.
 */
public final class ServicePool<S extends AutoCloseable> implements BeforeEachCallback, AfterEachCallback {

    private static final ClassLoader UNMARKED = ServicePool.class.getClassLoader();

    private final Callable<S> starter;
    private final Queue<Marked<S>> idle = new ConcurrentLinkedQueue<>();
    private final Map<Thread, Marked<S>> lent = new ConcurrentHashMap<>();

    private record Marked<S>(S service, ClassLoader mark) {}

    /** Creates a pool that starts a service whenever a test finds no idle one. */
    public ServicePool(Callable<S> starter) {
        this.starter = starter;
    }

    /** Returns the service of the running test. Call it on the test's thread. */
    public S service() {
        return requireNonNull(lent.get(Thread.currentThread()), "register the pool with @RegisterExtension")
                .service();
    }

    /** Returns the live threads that the running test, its service, or an earlier test on that service has started. */
    @SuppressWarnings("ReferenceEquality")
    public static Stream<Thread> threadsOfThisTest() {
        ClassLoader mark = Thread.currentThread().getContextClassLoader();
        Thread[] all = new Thread[Thread.activeCount() * 2];
        return Stream.of(all).limit(Thread.enumerate(all)).filter(thread -> thread.getContextClassLoader() == mark);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        context.getRoot().getStore(Namespace.GLOBAL).computeIfAbsent(this, pool -> (AutoCloseable) this::closeIdle);
        Marked<S> reused = idle.poll();
        ClassLoader mark = reused == null ? new ClassLoader(UNMARKED) {} : reused.mark();
        Thread.currentThread().setContextClassLoader(mark);
        lent.put(Thread.currentThread(), reused == null ? new Marked<>(starter.call(), mark) : reused);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        Thread.currentThread().setContextClassLoader(UNMARKED);
        Marked<S> used = lent.remove(Thread.currentThread());
        if (used == null) {
            return;
        }
        boolean hasFailed = context.getExecutionException()
                .filter(thrown -> !(thrown instanceof TestAbortedException))
                .isPresent();
        if (hasFailed) {
            used.service().close();
        } else {
            idle.add(used);
        }
    }

    private void closeIdle() throws Exception {
        for (Marked<S> next = idle.poll(); next != null; next = idle.poll()) {
            next.service().close();
        }
    }
}
